// Which hosts a guest may go to, and what it takes there: the filters that placement and balancing
// share. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>

#include "libha/core/model/needs.hpp"
#include "libha/core/placement/placement.hpp"

namespace wardom::core {

inline constexpr std::uint64_t kGuestOverheadMib = 64;

template <class List, class Value>
bool has(const List& list, const Value& value) {
  return std::find(list.begin(), list.end(), value) != list.end();
}

// What the rules of a guest, and what it needs, say about a host, whoever else is there.
std::optional<Rejection> barred(const Seeker& seeker, const Candidate& host);

// An order in which guests are equal if the same hosts are barred for them, and they are of the
// same groups.
struct SameKind {
  bool operator()(const Seeker* a, const Seeker* b) const {
    const auto fields = [](const Seeker& s) {
      return std::tie(s.rules.avoid, s.rules.apart, s.rules.labels, s.tried, s.needs, s.disks_on);
    };
    return fields(*a) < fields(*b);
  }
};

// What a guest takes of a host. On one that does not tell its huge pages, all is ordinary memory.
struct Footprint {
  std::uint64_t mib{0};
  need::HugePages huge{};
};
Footprint footprint_on(const Candidate& host, std::uint64_t memory_kib, const need::Needs& needs);

// The memory that is left for more guests.
std::uint64_t room_mib(const Candidate& host, const PlacementPolicy& policy);
// The huge pages that are free, and not promised.
need::HugePages huge_page_room(const Candidate& host);

}  // namespace wardom::core
