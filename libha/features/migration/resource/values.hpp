// Inside this layer: values that parameters and virsh's options have in common.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libha/core/base/number.hpp"

namespace wardom::resource {

inline constexpr std::uint64_t kMostBandwidthMib = std::uint64_t{1} << 20U;

inline std::optional<std::uint64_t> number_within(std::string_view text, std::uint64_t least,
                                                  std::uint64_t most) {
  const auto number = number_from<std::uint64_t>(text);
  return number >= least && number <= most ? number : std::nullopt;
}

inline std::string with_node(std::string text, const std::string& node) {
  for (auto at = text.find("%n"); at != std::string::npos; at = text.find("%n", at + node.size()))
    text.replace(at, 2, node);
  return text;
}

// libvirt also takes "tcp:HOST:PORT", with or without the port.
inline std::string data_uri_of(const std::string& pattern, const std::string& node) {
  constexpr std::string_view kScheme = "tcp:";
  auto uri = with_node(pattern, node);
  if (uri.starts_with(kScheme) && !uri.starts_with("tcp://")) uri.insert(kScheme.size(), "//");
  if (uri.ends_with(':') || uri.ends_with('/')) uri.pop_back();
  return uri;
}

}  // namespace wardom::resource
