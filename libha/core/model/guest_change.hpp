// What an operator changes of what is said of a guest: the parts that were named alone, so that of
// two changes at a time both come to stand. Pure.
#pragma once

#include <bitset>
#include <cstddef>
#include <set>
#include <utility>

#include "libha/core/model/records.hpp"

namespace wardom::core {

struct GuestChange {
  enum Part : std::size_t {
    kPriority,
    kIsolation,
    kOnFailure,  // by Failure, so that this and the next ones are its responses
    kPrefer = kOnFailure + kFailures,
    kAvoid,
    kApart,
    kLabels,
    kAfter,
    kUpWhen,
    kMaxPause,  // this and the next ones need format level 2
    kPostCopy,
    kPinned,
    kApartSoft,  // this and the next ones need format level 3
    kApartBy,
    kTogether,
    kAliveWhen,
    kOnHang,
    kStorageFence,
    kParts,
  };
  GuestWishes to;
  std::bitset<kParts> named;
  std::set<std::uint8_t> named_tags{};  // of GuestWishes::tagged; they need format level 4

  // All parts, and no tag.
  static GuestChange whole(GuestWishes to) { return {std::move(to), std::bitset<kParts>().set()}; }
  bool needs_second_level() const { return (named >> kMaxPause).any(); }
  bool needs_third_level() const { return (named >> kApartSoft).any(); }
  void make(GuestWishes& wishes) const;
};

}  // namespace wardom::core
