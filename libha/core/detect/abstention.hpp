// A period in which a member has certainly given no grant, as this host has observed it. Each beat
// counts its sender's grants, so none was given between two beats with the same count. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "libha/core/base/third_level.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

class Abstention {
 public:
  // A beat may arrive late, so its arrival can begin the period but not prolong it.
  // sent_after: the beat left no earlier than that; nullopt: unknown.
  void on_beat(const Beat& beat, std::optional<Instant> sent_after, Instant now) {
    if (beat.level < kThirdLevel) return;
    if (beat.run == run_ && beat.grants_given < count_) return;  // overtaken on the other link
    if (beat.run != run_ || beat.grants_given != count_) {
      run_ = beat.run;
      count_ = beat.grants_given;
      from_ = now;
      until_.reset();
    }
    until_ = std::max(until_, sent_after);
  }
  // What this host's clock shows of its own stall is no part of the period.
  void on_stall(Instant now, Duration length) { from_ = std::min(from_ + length, now); }

  // The period's start, if it is known to last until `end`.
  std::optional<Instant> start_if_lasts(Instant end) const {
    return until_ >= end ? std::optional(from_) : std::nullopt;
  }

 private:
  std::uint64_t run_{0};
  std::uint64_t count_{0};
  Instant from_;
  std::optional<Instant> until_;
};

}  // namespace wardom::core
