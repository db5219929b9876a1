#include "libha/features/guests/disk_copy/survey.hpp"

#include <libvirt/libvirt.h>
#include <sys/stat.h>

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/base/proc/image_header.hpp"
#include "libha/base/proc/within.hpp"
#include "libha/features/guests/needs/path_probe.hpp"

namespace wardom::disk_copy {
namespace {

// libvirt rounds the size of a new qcow2 image up to this, and QEMU mirrors only to an equal size.
constexpr std::uint64_t kQcow2SizeUnit = 1024;
constexpr unsigned kPermissionBits = 0777;

// Such a path is spelled the same in XML, in messages and on the volume.
bool is_plain_path(const std::string& path) {
  const auto plain = [](char c) {
    return static_cast<unsigned char>(c) >= ' ' && c != '&' && c != '<' && c != '>' && c != '"' &&
           c != '\'';
  };
  return path.starts_with('/') && path.size() <= kMaxDiskPathBytes &&
         std::ranges::all_of(path, plain) &&
         std::filesystem::path(path).lexically_normal().native() == path;
}

// Completes "disk vdb is not shared, and ..."; empty: its XML allows a copy.
std::string xml_objection(const guestxml::DiskSource& disk) {
  if (disk.type == "volume")
    return "is a pool's volume, whose path may differ between hosts; define it as type='file'";
  if (disk.type != "file")
    return "is not a file; if it is the same on every host, list it under guests.shared_paths, "
           "otherwise make it a file with `virsh blockcopy --pivot`";
  if (disk.shareable)
    return "is <shareable/>, so another guest may write it; move it to shared storage";
  if (disk.special) return "is encrypted, transient or part of a file; move it to shared storage";
  if (disk.format != "raw" && disk.format != "qcow2")
    return "has the format " + disk.format +
           "; make it raw or qcow2 with `virsh blockcopy --pivot`";
  if (!is_plain_path(disk.source))
    return "its path is too long, is not canonical, or has one of & < > \" '; rename it";
  return {};
}

Result<void> measure(virDomainPtr guest, DiskImage& image) {
  virDomainBlockInfo info{};
  if (virDomainGetBlockInfo(guest, image.target.c_str(), &info, 0) != 0)
    return failure("the size of disk " + image.target + ": " + libvirt::last_fault().text);
  image.capacity = info.capacity;
  // The copy of a raw image has no holes.
  if (image.format == DiskImage::Format::raw) image.space = image.capacity;
  if (image.format == DiskImage::Format::qcow2 && image.capacity % kQcow2SizeUnit != 0)
    return failure("libvirt cannot create an image of the size of disk " + image.target +
                   "; round it up to whole KiB with `virsh blockresize`");
  return success();
}

Result<std::vector<DiskImage>> read_images(const needs::Site& site, GuestId guest,
                                           const std::vector<std::string>& targets) {
  const libvirt::Connect connection(virConnectOpen(site.libvirt_uri.c_str()));
  const libvirt::Domain domain(
      connection ? virDomainLookupByUUID(connection.get(), guest.bytes.data()) : nullptr);
  const libvirt::CText xml(domain ? virDomainGetXMLDesc(domain.get(), 0) : nullptr);
  if (!xml) return failure("libvirt does not tell its disks: " + libvirt::last_fault().text);
  BOOST_OUTCOME_TRY(auto disks, guestxml::disk_sources(xml.get()));
  std::vector<DiskImage> images;
  for (const auto& target : targets) {
    const auto disk = std::ranges::find(disks, target, &guestxml::DiskSource::target);
    if (disk == disks.end()) return failure("disk " + target + " was detached; try again");
    BOOST_OUTCOME_TRY(auto image, describe_image(site, *disk));
    BOOST_OUTCOME_TRY(measure(domain.get(), image));
    images.push_back(std::move(image));
  }
  return images;
}

}  // namespace

Result<DiskImage> describe_image(const needs::Site& site, const guestxml::DiskSource& disk) {
  const auto refusal = [&](const std::string& why) {
    return failure("disk " + disk.target + " (" + disk.source + ") is not shared, and " + why);
  };
  if (const auto why = xml_objection(disk); !why.empty()) return refusal(why);
  const auto facts = needs::PathProbe(site).look(disk.source, proc::kImageHeaderBytes);
  struct stat file{};
  if (facts.presence != needs::Presence::present || ::stat(disk.source.c_str(), &file) != 0 ||
      !S_ISREG(file.st_mode))
    return refusal("wardomd finds no regular file there; it does not see /tmp and /var/tmp");
  const bool qcow2 = disk.format == "qcow2";
  const auto header = qcow2 ? proc::read_image_header(facts.head) : proc::ImageHeader{};
  if (!header || (qcow2 && facts.head.empty())) return refusal("its header cannot be read");
  if (disk.has_backing || !header->backing.empty())
    return refusal("has a backing file; merge that into it with `virsh blockpull`");
  if (!header->data_file.empty())
    return refusal("has an external data file; make it one file with `virsh blockcopy --pivot`");
  if (header->has_snapshots)
    return refusal("has internal snapshots, which a copy would lose; delete them first");
  return DiskImage{.target = disk.target,
                   .path = disk.source,
                   .format = qcow2 ? DiskImage::Format::qcow2 : DiskImage::Format::raw,
                   .space = static_cast<std::uint64_t>(file.st_size),
                   .uid = file.st_uid,
                   .gid = file.st_gid,
                   .mode = static_cast<std::uint16_t>(file.st_mode & kPermissionBits)};
}

Result<std::vector<DiskImage>> survey(const needs::Site& site, GuestId guest,
                                      const std::vector<std::string>& targets) {
  if (targets.empty()) return std::vector<DiskImage>{};
  if (targets.size() > kMaxCopiedDisks)
    return failure("more than " + std::to_string(kMaxCopiedDisks) +
                   " of its disks are not shared; move some to shared storage");
  auto images = proc::within(2 * site.timeout, [=] { return read_images(site, guest, targets); });
  if (!images) return failure("libvirtd or its storage does not answer about its disks");
  return std::move(*images);
}

bool is_plain_image(const DiskImage& image) {
  return is_plain_path(image.path) && image.mode <= kPermissionBits;
}

Result<void> check_defined(const std::string& xml, const std::vector<DiskImage>& images) {
  BOOST_OUTCOME_TRY(auto disks, guestxml::disk_sources(xml));
  for (const auto& image : images) {
    const auto same = [&](const guestxml::DiskSource& disk) {
      return disk.target == image.target && disk.source == image.path && disk.writable &&
             xml_objection(disk).empty();
    };
    if (std::ranges::none_of(disks, same))
      return failure(
          "an image to copy is not a writable disk of the guest's recorded definition; "
          "attach its disks with --persistent");
  }
  return success();
}

}  // namespace wardom::disk_copy
