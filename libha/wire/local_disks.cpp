#include "libha/wire/local_disks.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace wardom::wire {
namespace {

constexpr std::size_t kImageLeast = 1 + 2 + 1 + 8 + 8 + 4 + 4 + 2;
constexpr std::size_t kStaleCopyBytes = 2 + 8;

void write_image(Writer& out, const DiskImage& image) {
  out.text8(image.target);
  out.text16(image.path);
  out.u8(static_cast<std::uint8_t>(image.format));
  out.u64(image.capacity);
  out.u64(image.space);
  out.u32(image.uid);
  out.u32(image.gid);
  out.u16(image.mode);
}

DiskImage read_image(Reader& in) {
  DiskImage image;
  image.target = in.text8(kMaxWordBytes);
  image.path = in.text16(kMaxDiskPathBytes);
  image.format = in.enumeration(DiskImage::Format::qcow2);
  image.capacity = in.u64();
  image.space = in.u64();
  image.uid = in.u32();
  image.gid = in.u32();
  image.mode = in.u16();
  return image;
}

}  // namespace

bool fits(const LocalDisks& disks) {
  return disks.images.size() <= kMaxCopiedDisks && disks.stale.size() <= kMaxDomainHosts &&
         std::ranges::all_of(disks.images, [](const DiskImage& image) {
           return image.target.size() <= kMaxWordBytes && image.path.size() <= kMaxDiskPathBytes;
         });
}

void write_local_disks(Writer& out, const LocalDisks& disks) {
  out.u16(disks.host.value);
  if (disks.host == kNoHost) return;
  out.u64(disks.since.value);
  out.u64(disks.offered.value);
  out.u16(static_cast<std::uint16_t>(disks.images.size()));
  for (const auto& image : disks.images) write_image(out, image);
  out.u16(static_cast<std::uint16_t>(disks.stale.size()));
  for (const auto& copy : disks.stale) {
    out.u16(copy.host.value);
    out.u64(copy.generation.value);
  }
}

LocalDisks read_local_disks(Reader& in) {
  LocalDisks disks;
  disks.host = HostId{in.u16()};
  if (disks.host == kNoHost) return disks;
  disks.since = Generation{in.u64()};
  disks.offered = Generation{in.u64()};
  disks.images.resize(in.count16(kMaxCopiedDisks, kImageLeast));
  for (auto& image : disks.images) image = read_image(in);
  disks.stale.resize(in.count16(kMaxDomainHosts, kStaleCopyBytes));
  for (auto& copy : disks.stale) {
    copy.host = HostId{in.u16()};
    copy.generation = Generation{in.u64()};
  }
  return disks;
}

}  // namespace wardom::wire
