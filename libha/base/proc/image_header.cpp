#include "libha/base/proc/image_header.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>

#include "libha/base/proc/descriptor.hpp"

namespace wardom::proc {
namespace {

constexpr std::string_view kQcowMagic = "QFI\xfb";
constexpr std::size_t kVersionAt = 4;
constexpr std::size_t kBackingOffsetAt = 8;
constexpr std::size_t kBackingSizeAt = 16;
constexpr std::size_t kSnapshotCountAt = 60;
constexpr std::size_t kHeaderLengthAt = 100;  // from version 3
constexpr std::size_t kVersion2Length = 72;
constexpr std::uint64_t kBackingFormatExtension = 0xe2792aca;
constexpr std::uint64_t kDataFileExtension = 0x44415441;

// Zero beyond the end.
std::uint64_t big_endian(std::string_view bytes, std::uint64_t at, std::size_t size) {
  if (at > bytes.size() || size > bytes.size() - at) return 0;
  std::uint64_t value = 0;
  for (const char byte : bytes.substr(at, size))
    value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

}  // namespace

std::optional<ImageHeader> read_image_header(std::string_view head) {
  ImageHeader header;
  if (!head.starts_with(kQcowMagic)) return header;
  const auto version = big_endian(head, kVersionAt, 4);
  const auto offset = big_endian(head, kBackingOffsetAt, 8);
  const auto size = big_endian(head, kBackingSizeAt, 4);
  if (head.size() < kVersion2Length || offset > head.size() || size > head.size() - offset)
    return std::nullopt;
  if (offset != 0) header.backing = head.substr(offset, size);
  if (version < 2) return header;
  header.has_snapshots = big_endian(head, kSnapshotCountAt, 4) != 0;
  const auto end = offset == 0 ? head.size() : offset;
  for (auto at = version == 2 ? kVersion2Length : big_endian(head, kHeaderLengthAt, 4);
       at + 8 <= end;) {
    const auto type = big_endian(head, at, 4);
    const auto length = big_endian(head, at + 4, 4);
    if (type == 0) break;
    if (length > end - at - 8) return std::nullopt;
    if (type == kBackingFormatExtension) header.backing_format = head.substr(at + 8, length);
    if (type == kDataFileExtension) header.data_file = head.substr(at + 8, length);
    at += 8 + (length + 7) / 8 * 8;
  }
  return header;
}

std::optional<std::string> read_backing_name(const std::string& image) {
  constexpr std::size_t kMaxNameBytes = 1023;
  const Descriptor file(::open(image.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (file.get() < 0) return std::nullopt;
  const auto read_at = [&](std::uint64_t offset, std::size_t size) {
    std::string bytes(size, '\0');
    const auto got = ::pread(file.get(), bytes.data(), size, static_cast<off_t>(offset));
    return got == static_cast<ssize_t>(size) ? bytes : std::string();
  };
  const auto head = read_at(0, kBackingSizeAt + 4);
  const auto offset = big_endian(head, kBackingOffsetAt, 8);
  const auto size = big_endian(head, kBackingSizeAt, 4);
  if (!head.starts_with(kQcowMagic) || offset == 0 || size > kMaxNameBytes) return "";
  return read_at(offset, size);
}

std::string referred_path(const std::string& image, const std::string& reference) {
  std::string name = reference;
  if (name.starts_with("json:")) {
    constexpr std::string_view kKey = "filename\"";
    const auto key = name.find(kKey);
    const auto first = key == std::string::npos ? key : name.find('"', key + kKey.size());
    if (first == std::string::npos) return {};
    name = name.substr(first + 1, name.find('"', first + 1) - first - 1);
  }
  if (name.starts_with("file:")) name.erase(0, name.find(':') + 1);
  if (name.empty() || name.find(':') < name.find('/')) return {};
  return std::filesystem::path(image).parent_path() / name;
}

}  // namespace wardom::proc
