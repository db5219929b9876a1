#include "libha/features/guests/probes/guest_stores.hpp"

#include <netdb.h>

#include <array>
#include <cstdlib>
#include <utility>

#include "libha/adapters/ceph/messages.hpp"
#include "libha/adapters/libvirt/guestxml/disk_sources.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/features/guests/needs/libvirt_facts.hpp"
#include "libha/features/guests/needs/path_probe.hpp"

namespace wardom::daemon {
namespace {

// 0: none is known.
unsigned usual_port(const std::string& protocol) {
  static const std::map<std::string, unsigned> kPorts{
      {"nbd", 10809}, {"iscsi", 3260}, {"gluster", 24007}, {"nfs", 2049},
      {"nfs4", 2049}, {"cifs", 445},   {"smb3", 445}};
  const auto found = kPorts.find(protocol);
  return found == kPorts.end() ? 0 : found->second;
}

std::set<std::string> numeric_addresses(const std::string& host) {
  addrinfo* first = nullptr;
  if (::getaddrinfo(host.c_str(), nullptr, nullptr, &first) != 0) return {};
  std::set<std::string> addresses;
  std::array<char, NI_MAXHOST> text{};
  for (const auto* one = first; one != nullptr; one = one->ai_next)
    if (::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0,
                      NI_NUMERICHOST) == 0)
      addresses.insert(text.data());
  ::freeaddrinfo(first);
  return addresses;
}

class StoreFinder {
 public:
  explicit StoreFinder(const needs::Site& site) : site_(site), paths_(site) {}

  void add_guest(GuestId guest, const std::string& xml) {
    const auto disks = guestxml::disk_sources(xml);
    if (!disks) return;
    guest_ = guest;
    for (const auto& disk : disks.value()) {
      if (!disk.writable) continue;
      // Another guest's SCSI reservation may forbid reads of a shareable disk.
      if (disk.shareable)
        add_without_probe();
      else if (disk.type == "network")
        add_network(disk, need::make(need::kStore, disk.store));
      else if (disk.type == "volume")
        add_volume(disk);
      else if (disk.source.starts_with('/'))
        add_path(disk.source, need::make(need::kDisk, disk.source));
    }
  }
  GuestStores take() { return std::move(found_); }

 private:
  using Kind = GuestStore::Kind;

  GuestStore& add(Kind kind, const std::string& name, const std::string& need) {
    auto& store = found_.by_name[name];
    if (!store.in_kernel()) store.kind = kind;
    store.guests.insert(guest_);
    store.needs.insert(need);
    return store;
  }

  void add_without_probe() { found_.without_probe.insert(guest_); }

  std::set<std::string> addresses_of(const std::vector<std::string>& hosts) {
    std::set<std::string> all;
    for (const auto& host : hosts) {
      if (!addresses_.contains(host)) addresses_[host] = numeric_addresses(host);
      all.insert(addresses_[host].begin(), addresses_[host].end());
    }
    return all;
  }

  void add_network(const guestxml::DiskSource& disk, const std::string& need,
                   Kind kind = Kind::server) {
    if (disk.protocol == "rbd") {
      const auto route = disk.rbd.monitors.empty() ? disk.rbd.config_file : disk.rbd.monitors[0];
      const auto name = "rbd://" + disk.rbd.user + "@" + route + "/" + ceph::pool_of(disk.name);
      auto& store = add(Kind::ceph, name, need);
      store.rbd = disk.rbd;
      store.port = disk.port;
      store.addresses = addresses_of(disk.hosts);
      return;
    }
    const auto port = disk.port != 0 ? disk.port : usual_port(disk.protocol);
    if (disk.hosts.empty() || port == 0) return add_without_probe();
    auto addresses = addresses_of(disk.hosts);
    if (addresses.empty()) {
      found_.incomplete.insert(guest_);
      return;
    }
    auto& store = add(disk.protocol == "nbd" ? Kind::nbd : kind,
                      disk.protocol + "://" + disk.hosts[0] + ":" + std::to_string(port), need);
    store.addresses = std::move(addresses);
    store.port = port;
    store.paths.insert(disk.name);
  }

  void add_volume(guestxml::DiskSource disk) {
    const auto name = disk.source.substr(0, disk.source.find('/'));
    if (!pools_.contains(name)) pools_[name] = needs::ask_pool(site_, name);
    if (!pools_[name].answered) found_.incomplete.insert(guest_);
    const auto pool = pools_[name].pool.value_or(guestxml::Pool{});
    const auto need = need::make(need::kPool, name);
    if (!pool.folder.empty()) return add_path(pool.folder + disk.source.substr(name.size()), need);
    // A portal still answers when it has lost the LUN, so the device itself is better.
    const auto volume = disk.source.substr(disk.source.find('/') + 1);
    const auto path = needs::ask_volume_path(site_, name, volume);
    if (path.starts_with("/dev/")) return add_path(path, need);
    if (!pool.type.starts_with("iscsi")) return add_without_probe();
    disk.protocol = "iscsi";
    disk.hosts = {pool.host};
    disk.port = pool.port;
    add_network(disk, need, pool.type == "iscsi" ? Kind::portal : Kind::server);
  }

  // A read of an image would take its cached pages, locks or delegation from the host that runs it.
  void add_path(const std::string& path, const std::string& need) {
    const auto facts = paths_.look(path);
    const auto& mount = facts.mount;
    if (mount.type.starts_with("fuse")) {
      add(Kind::file, path, need).paths = {path};
    } else if (mount.is_network()) {
      auto& store = add(Kind::mount, mount.source + " on " + mount.point, need);
      store.paths = {mount.point};
      store.addresses = {mount.option("addr")};
      const auto port = std::strtoul(mount.option("port").c_str(), nullptr, 10);
      store.port = port != 0 ? static_cast<unsigned>(port) : usual_port(mount.type);
    } else if (mount.is_shared()) {
      add(Kind::device, mount.point, need).paths = {mount.source};
    } else if (facts.resolved.starts_with("/dev/")) {
      add(Kind::device, path, need).paths = {facts.resolved};
    }
  }

  const needs::Site& site_;
  needs::PathProbe paths_;
  std::map<std::string, std::set<std::string>> addresses_;  // by host name
  std::map<std::string, needs::PoolAnswer> pools_;
  GuestId guest_;  // that is being added
  GuestStores found_;
};

}  // namespace

GuestStores find_stores(const needs::Site& site, const std::map<GuestId, std::string>& xml) {
  StoreFinder finder(site);
  for (const auto& [guest, definition] : xml) finder.add_guest(guest, definition);
  return finder.take();
}

}  // namespace wardom::daemon
