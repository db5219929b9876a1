#include "libha/adapters/libvirt/migration_overrides.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "libha/adapters/libvirt/guestxml/disk_sources.hpp"

namespace wardom::libvirt {

MigrationWay overridden(MigrationWay way, const core::MigrationOverrides& overrides) {
  if (!overrides.uri.empty()) way.uri = overrides.uri;
  if (!overrides.data_uri.empty())
    way.data_uri = overrides.data_uri;
  else if (overrides.data_port != 0)
    way.data_uri += ":" + std::to_string(overrides.data_port);
  if (!overrides.tls_name.empty()) way.name = overrides.tls_name;
  return way;
}

core::MigrationPolicy overridden(core::MigrationPolicy policy,
                                 const core::MigrationOverrides& overrides) {
  policy.auto_converge = policy.auto_converge || overrides.auto_converge;
  if (overrides.streams > 0) policy.streams = overrides.streams;
  policy.compression = overrides.compression.value_or(policy.compression);
  return policy;
}

bool weakens_encryption(const MigrationWay& configured, const core::MigrationOverrides& overrides) {
  return overrides.uri.starts_with("qemu+tcp:") && !configured.uri.starts_with("qemu+tcp:");
}

std::string images_changed(const std::string& running_xml, const std::vector<DiskImage>& images) {
  const auto disks = guestxml::disk_sources(running_xml);
  if (!disks) return "its disks cannot be read: " + disks.error().message;
  for (const auto& image : images) {
    const auto same = [&](const guestxml::DiskSource& disk) {
      return disk.target == image.target && disk.type == "file" && disk.source == image.path &&
             disk.writable && !disk.has_backing;
    };
    if (std::ranges::none_of(disks.value(), same))
      return "disk " + image.target + " is no longer " + image.path + "; migrate it again";
  }
  return {};
}

}  // namespace wardom::libvirt
