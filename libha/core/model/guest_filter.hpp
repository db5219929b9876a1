// A set of guests in 32 bytes: a Bloom filter. It may contain a guest that was not added: one in
// 750 beside ten guests, one in eleven beside fifty. Stored, so the hashing must not change.
#pragma once

#include <array>
#include <cstdint>

#include "libha/core/base/ids.hpp"

namespace wardom {

struct GuestFilter {
  std::array<std::uint64_t, 4> words{};

  void add(const GuestId& guest) {
    std::uint64_t hash = 0;
    for (const auto byte : guest.bytes) {
      hash = (hash + byte + 1) * 0x9e3779b97f4a7c15;
      hash ^= hash >> 32;
    }
    for (int bit = 0; bit < 3; ++bit, hash >>= 8)
      words.at((hash >> 6) % words.size()) |= std::uint64_t{1} << (hash % 64);
  }
  bool contains(const GuestId& guest) const {
    auto with = *this;
    with.add(guest);
    return with == *this;
  }
  bool empty() const { return *this == GuestFilter{}; }
  friend bool operator==(const GuestFilter&, const GuestFilter&) = default;
};

}  // namespace wardom
