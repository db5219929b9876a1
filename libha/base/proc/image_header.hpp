// What a qcow2 image refers to, by its header (QEMU's docs/interop/qcow2).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace wardom::proc {

inline constexpr std::size_t kImageHeaderBytes = 64 * 1024;

struct ImageHeader {
  std::string backing;         // as it is written there; empty: none
  std::string backing_format;  // empty: not recorded
  std::string data_file;       // an external one; empty: none
  bool has_snapshots{false};   // internal ones
};

// Of an image's first bytes. What is no qcow2 refers to nothing. nullopt: the header is damaged, or
// longer than `head`.
std::optional<ImageHeader> read_image_header(std::string_view head);

// The backing file's name, as it is written there. It reads no more of the image than that, and may
// hang with its storage. Empty: it has none, or is no qcow2. nullopt: it cannot be opened.
std::optional<std::string> read_backing_name(const std::string& image);

// The file that such a reference in the image at `image` means; empty: it is on the network.
std::string referred_path(const std::string& image, const std::string& reference);

}  // namespace wardom::proc
