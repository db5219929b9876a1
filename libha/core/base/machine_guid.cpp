#include "libha/core/base/machine_guid.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace wardom::core {
namespace {

constexpr std::array<std::string_view, 2> kFirmwareDefaults{
    "03000200-0400-0500-0006-000700080009",
    "12345678-1234-5678-90ab-cddeefaabbcc",
};

}  // namespace

Bits128 smbios_order(const Bits128& guid) {
  constexpr std::array<std::size_t, 8> kFrom{3, 2, 1, 0, 5, 4, 7, 6};
  Bits128 other = guid;
  for (std::size_t i = 0; i < kFrom.size(); ++i) other.bytes.at(i) = guid.bytes.at(kFrom.at(i));
  return other;
}

// The two reorderings, applied in turn, lead through eight spellings and back to the first.
Bits128 canonical_guid(const Bits128& guid) {
  constexpr int kRounds = 4;
  Bits128 least = guid;
  Bits128 spelling = guid;
  for (int round = 0; round < kRounds; ++round) {
    spelling = smbios_order(spelling);
    least = std::min(least, spelling);
    std::ranges::reverse(spelling.bytes);
    least = std::min(least, spelling);
  }
  return least;
}

bool is_placeholder_guid(const Bits128& guid) {
  if (std::ranges::all_of(guid.bytes, [&](auto byte) { return byte == guid.bytes[0]; }))
    return true;
  return std::ranges::any_of(kFirmwareDefaults, [one = canonical_guid(guid)](auto text) {
    return canonical_guid(parse_bits(text).value_or(Bits128{})) == one;
  });
}

}  // namespace wardom::core
