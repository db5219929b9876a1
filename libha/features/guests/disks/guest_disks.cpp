#include "libha/features/guests/disks/guest_disks.hpp"

#include <algorithm>
#include <pugixml.hpp>

#include "libha/adapters/libvirt/guestxml/rbd_disks.hpp"
#include "libha/features/guests/disks/disk_keys.hpp"

namespace wardom::guestdisks {
namespace {

// In a further key of an RBD image, before the route to its cluster.
constexpr std::string_view kVia = " via ";

std::string network_source(pugi::xml_node source) {
  const auto host = source.child("host");
  const std::string protocol = source.attribute("protocol").value();
  const std::string name = source.attribute("name").value();
  if (const auto socket = host.attribute("socket"))
    return protocol + "+unix:" + path_key(socket.value()) + "/" + name;
  return network_key(protocol, host.attribute("name").value(), host.attribute("port").value(),
                     name);
}

std::string source_of(pugi::xml_node source) {
  if (source.attribute("protocol")) return network_source(source);
  if (source.attribute("pool"))
    return std::string(kVolumePrefix) + source.attribute("pool").value() + "/" +
           source.attribute("volume").value();
  return source.attribute(source.attribute("file") ? "file" : "dev").value();
}

// `holder`: <disk>, <backingStore>, <mirror> or <dataStore>.
void add_source(pugi::xml_node holder, Access access, std::vector<Disk>& disks) {
  auto source = source_of(holder.child("source"));
  if (source.empty()) return;
  const auto format = holder.child(holder.child("format") ? "format" : "driver");
  disks.push_back(disk_at(std::move(source), access,
                          std::string_view(format.attribute("type").value()) == "qcow2"));
  auto& disk = disks.back();
  if (const auto node = holder.child("source");
      node.attribute("protocol").value() == std::string("rbd"))
    disk.keys.push_back(disk.source + std::string(kVia) + guestxml::rbd_source(node).route());
}

void add_chain(pugi::xml_node top, Access access, std::vector<Disk>& disks) {
  for (auto layer = top; layer; layer = layer.child("backingStore")) {
    add_source(layer, access, disks);
    add_source(layer.child("source").child("dataStore"), access, disks);
    access = Access::reads;
  }
}

Access access_of(pugi::xml_node disk) {
  if (disk.child("transient")) return Access::reads;
  if (disk.child("readonly") || std::string_view(disk.attribute("device").value()) == "cdrom")
    return Access::views;
  return disk.child("shareable") ? Access::shares : Access::writes;
}

bool same_disk(const Disk& a, const Disk& b, const Clusters& clusters) {
  if (!overlap(a, b)) return false;
  const auto first = cluster_of(a, clusters);
  const auto second = cluster_of(b, clusters);
  return first.empty() || second.empty() || first == second;
}

bool is_recorded_for(GuestId guest, const Disk& disk, std::span<const GuestDisks> owners,
                     const Clusters& clusters) {
  const auto own = std::ranges::find(owners, guest, &GuestDisks::guest);
  return own != owners.end() && std::ranges::any_of(own->disks, [&](const Disk& recorded) {
           return is_written(recorded) && same_disk(recorded, disk, clusters);
         });
}

}  // namespace

std::optional<GuestDisks> disks_of(std::string_view xml) {
  pugi::xml_document doc;
  if (!doc.load_buffer(xml.data(), xml.size(), pugi::parse_default | pugi::parse_trim_pcdata))
    return std::nullopt;
  const auto domain =
      doc.child("domain") ? doc.child("domain") : doc.child("domstatus").child("domain");
  if (!domain) return std::nullopt;
  GuestDisks guest{GuestId{parse_bits(domain.child_value("uuid")).value_or(Bits128{})},
                   domain.child_value("name"),
                   {}};
  for (const auto disk : domain.child("devices").children("disk")) {
    add_chain(disk, access_of(disk), guest.disks);
    add_chain(disk.child("mirror"), Access::writes, guest.disks);
  }
  // An iSCSI LUN may also be passed through as a SCSI device.
  for (const auto device : domain.child("devices").children("hostdev"))
    if (device.child("source").attribute("protocol"))
      add_source(device, access_of(device), guest.disks);
  return guest;
}

std::string cluster_of(const Disk& disk, const Clusters& clusters) {
  const auto prefix = disk.source + std::string(kVia);
  for (const auto& key : disk.keys)
    if (key.starts_with(prefix))
      if (const auto known = clusters.find(key.substr(prefix.size())); known != clusters.end())
        return known->second;
  return {};
}

bool overlap(const Disk& a, const Disk& b) {
  const bool by_sysfs = is_kernel_name(a.source) || !is_kernel_name(b.source);
  const auto match = [&](std::string_view first, std::string_view second) {
    if (!by_sysfs && first.starts_with(kBlockPrefix)) return false;
    if (first.starts_with(kWithinPrefix))
      first.remove_prefix(kWithinPrefix.size());
    else if (second.starts_with(kWithinPrefix))
      second.remove_prefix(kWithinPrefix.size());
    return first == second;
  };
  return std::ranges::find_first_of(a.keys, b.keys, match) != a.keys.end();
}

bool is_written(const Disk& disk) {
  return disk.access == Access::writes || disk.access == Access::shares;
}

bool writes_any(const GuestDisks& guest) { return std::ranges::any_of(guest.disks, is_written); }

std::optional<std::string> conflict(const GuestDisks& writer, std::span<const GuestDisks> owners,
                                    const Clusters& clusters) {
  for (const auto& written : writer.disks) {
    if (!is_written(written)) continue;
    for (const auto& owner : owners)
      for (const auto& used : owner.disks) {
        if (owner.guest == writer.guest || used.access == Access::shares ||
            !same_disk(written, used, clusters))
          continue;
        if (used.access == Access::views &&
            is_recorded_for(writer.guest, written, owners, clusters))
          continue;
        return written.source + ", " +
               (is_written(used) ? "a disk" : "a backing image or read-only disk") +
               " of protected guest " + owner.name +
               (owner.name == writer.name ? " with UUID " + to_uuid(owner.guest) : "") +
               (used.source == written.source ? "" : " (there " + used.source + ")");
      }
  }
  return std::nullopt;
}

}  // namespace wardom::guestdisks
