#include "libha/features/guests/disks/resolve.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <condition_variable>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <pugixml.hpp>
#include <sstream>
#include <thread>
#include <utility>

#include "libha/base/proc/child.hpp"
#include "libha/base/proc/image_header.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/features/guests/disks/block_identity.hpp"
#include "libha/features/guests/disks/disk_keys.hpp"
#include "libha/features/guests/disks/shared_images.hpp"

namespace wardom::guestdisks {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxChain = 201;  // an image, and the backing images that libvirt allows
constexpr std::size_t kMaxLookupThreads = 64;
constexpr std::size_t kMountDepth = 4;  // "/", and three directories

void add_key(Disk& disk, const std::string& key) {
  if (!std::ranges::contains(disk.keys, key)) disk.keys.push_back(key);
}

void add_name(Disk& disk, const std::string& source) {
  for (const auto& key : disk_at(source, disk.access, disk.qcow2).keys) add_key(disk, key);
}

std::string volume_in(pugi::xml_node pool, const std::string& volume) {
  const std::string type = pool.attribute("type").value();
  const auto source = pool.child("source");
  if (type == "rbd") return network_key(type, "", "", source.child_value("name") + ("/" + volume));
  if (type.starts_with("iscsi"))  // the volume is "unit:0:0:LUN"
    return network_key("iscsi", "", "",
                       source.child("device").attribute("path").value() +
                           ("/" + volume.substr(volume.rfind(':') + 1)));
  const std::string target = pool.child("target").child_value("path");
  return target.empty() ? target : target + "/" + volume;
}

// Empty: the pool is unknown here.
std::string volume_source(const std::string& source, const Lookup& lookup) {
  const auto name = source.substr(kVolumePrefix.size());
  const auto slash = name.find('/');
  for (const auto& dir : lookup.pool_dirs) {
    const auto xml = proc::read_file(dir + "/" + name.substr(0, slash) + ".xml");
    pugi::xml_document doc;
    if (!xml || !doc.load_string(xml->c_str())) continue;
    return volume_in(doc.child("pool") ? doc.child("pool") : doc.child("poolstate").child("pool"),
                     name.substr(slash + 1));
  }
  return {};
}

// As the keys of one disk; empty: none is found. The hook is linked statically,
// and so cannot use the system's resolver itself.
std::vector<Disk> addresses_of(const std::string& server) {
  constexpr std::chrono::seconds kResolverTimeout{30};
  const auto found = proc::run_child({"getent", "ahosts", "--", server}, kResolverTimeout);
  if (found.code != 0) return {};
  Disk disk;
  std::istringstream lines(found.said);
  for (std::string line; std::getline(lines, line);) add_key(disk, line.substr(0, line.find(' ')));
  return {disk};
}

// The image at `path` and those behind it; empty: there is none. May hang.
std::vector<Disk> chain_at(std::string path, bool qcow2) {
  std::vector<Disk> chain;
  while (chain.size() < kMaxChain) {
    auto disk = disk_at(path, Access::reads, false);
    struct stat file{};
    if (::stat(path.c_str(), &file) != 0) {
      if (!chain.empty()) chain.push_back(std::move(disk));
      break;
    }
    std::error_code failed;
    if (const auto real = fs::canonical(path, failed); !failed) add_name(disk, real);
    add_key(disk, std::string(kInodePrefix) +
                      (S_ISBLK(file.st_mode)
                           ? std::to_string(file.st_rdev)
                           : std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino)));
    if (S_ISBLK(file.st_mode))
      for (const auto& key : block_keys(sysfs_folder(file.st_rdev))) add_key(disk, key);
    chain.push_back(std::move(disk));
    const auto backing = qcow2 ? proc::read_backing_name(path).value_or("") : "";
    // "nbd:…", "json:{…}" and the like are no paths.
    if (backing.empty() || backing.find(':') < backing.find('/')) break;
    path = fs::path(path).parent_path() / backing;
  }
  return chain;
}

// Paths of one group are taken to be on one mount.
std::string group_of(const std::string& path) {
  if (!path.starts_with('/')) return path;
  fs::path group;
  std::size_t depth = 0;
  for (const auto& part : fs::path(path_key(path)).parent_path())
    if (++depth <= kMountDepth) group /= part;
  return group;
}

using Image = std::pair<std::string, bool>;  // its path or server, and whether it is a qcow2

struct Lookups {
  std::map<Image, std::vector<Disk>> chains;
  std::set<std::string> open;  // groups
  bool given_up{false};
};

// Of all calls. Threads may outlive main(), so it is never destroyed.
struct LookupThreads {
  std::mutex mutex;  // guards this, and every Lookups
  std::condition_variable ended;
  std::multiset<std::string> hung;  // groups
};
LookupThreads& lookup_threads() {
  static auto* const threads = new LookupThreads;
  return *threads;
}

void look_up(const std::string& group, const std::set<Image>& images, Lookups& lookups) {
  auto& threads = lookup_threads();
  for (const auto& image : images) {
    auto chain = image.first.starts_with('/') ? chain_at(image.first, image.second)
                                              : addresses_of(image.first);
    const std::lock_guard lock(threads.mutex);
    if (lookups.given_up) break;
    lookups.chains[image] = std::move(chain);
  }
  const std::lock_guard lock(threads.mutex);
  if (lookups.given_up) threads.hung.erase(threads.hung.find(group));
  lookups.open.erase(group);
  threads.ended.notify_all();
}

std::map<Image, std::vector<Disk>> chains_of(const std::set<Image>& images,
                                             std::chrono::milliseconds timeout) {
  std::map<std::string, std::set<Image>> groups;
  for (const auto& image : images) {
    const auto group = group_of(image.first);
    groups[groups.size() < kMaxLookupThreads || groups.contains(group) ? group : ""].insert(image);
  }
  auto& threads = lookup_threads();
  const auto lookups = std::make_shared<Lookups>();
  std::unique_lock lock(threads.mutex);
  for (auto& group : groups) {
    if (threads.hung.contains(group.first)) continue;
    lookups->open.insert(group.first);
    std::thread([group, lookups] { look_up(group.first, group.second, *lookups); }).detach();
  }
  threads.ended.wait_for(lock, timeout, [&] { return lookups->open.empty(); });
  lookups->given_up = true;
  threads.hung.insert(lookups->open.begin(), lookups->open.end());
  return std::move(lookups->chains);
}

void add_export_keys(std::map<Image, std::vector<Disk>>& chains) {
  if (chains.empty()) return;
  const proc::Mounts mounts(proc::read_file("/proc/self/mountinfo").value_or(""));
  for (auto& [image, chain] : chains)
    for (auto& disk : chain)
      if (const auto key = export_key(disk, mounts)) add_key(disk, *key);
}

}  // namespace

std::set<GuestId> resolve(std::span<GuestDisks> guests, std::chrono::milliseconds timeout,
                          const Lookup& lookup) {
  std::set<GuestId> incomplete;
  std::map<std::string, std::string> paths;  // by source
  std::set<Image> images;
  for (auto& guest : guests)
    for (auto& disk : guest.disks) {
      const auto source =
          disk.source.starts_with(kVolumePrefix) ? volume_source(disk.source, lookup) : disk.source;
      if (source.empty()) {
        incomplete.insert(guest.guest);
        continue;
      }
      add_name(disk, source);
      const auto place = source.starts_with('/') ? source : server_of(source);
      if (place.empty() || is_address(place)) continue;
      paths[disk.source] = place;
      images.emplace(place, disk.qcow2);
    }
  auto chains = chains_of(images, timeout);
  add_export_keys(chains);
  for (auto& guest : guests) {
    std::vector<Disk> backing;
    for (auto& disk : guest.disks) {
      if (!paths.contains(disk.source)) continue;
      const auto& chain = chains[{paths[disk.source], disk.qcow2}];
      if (chain.empty()) {
        incomplete.insert(guest.guest);
        continue;
      }
      const bool is_path = paths[disk.source].starts_with('/');
      for (const auto& key : chain.front().keys)
        add_key(disk, is_path ? key : with_server(disk.source, key));
      backing.insert(backing.end(), chain.begin() + 1, chain.end());
    }
    guest.disks.insert(guest.disks.end(), backing.begin(), backing.end());
  }
  return incomplete;
}

}  // namespace wardom::guestdisks
