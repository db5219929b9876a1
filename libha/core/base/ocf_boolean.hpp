// A boolean parameter of a Pacemaker resource, as OCF's shell functions read it. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

namespace wardom {

inline std::optional<bool> ocf_boolean(std::string_view text) {
  constexpr auto kYes =
      std::to_array<std::string_view>({"1", "true", "yes", "y", "on", "True", "TRUE", "YES", "ON"});
  constexpr auto kNo = std::to_array<std::string_view>(
      {"0", "false", "no", "n", "off", "False", "FALSE", "NO", "OFF"});
  if (std::ranges::contains(kYes, text)) return true;
  if (std::ranges::contains(kNo, text)) return false;
  return std::nullopt;
}

}  // namespace wardom
