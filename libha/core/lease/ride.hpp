// What the keeper itself knows before it lets this host outlive its window by the grants of others
// (outage.hpp): which moments it has noted, and what its heartbeats have said about
// whom it asks. A state machine without I/O.
//
// The daemon collects the grants, and is believed about them; it can name no moment that the keeper
// has not handed out, and so gains no more than T_F beyond the newest of them.
#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::keeper {

// What a heartbeat says of ride-out without limit. Below format level 4 it cannot name a guardian,
// which would then never take the host for dead.
inline void state_ride_out(Slot& slot, bool wanted, DomainId guardian, Level level) {
  slot.rides_out = wanted && (guardian == DomainId{} || level >= kFourthLevel);
  slot.guardian = slot.rides_out ? guardian : DomainId{};
}

class Ride {
 public:
  // takes_part: wardom.toml lets its host do this without limit.
  Ride(bool takes_part, Duration t_f) : takes_part_(takes_part), every_(t_f / 16) {}

  // Whose grant ride-out without limit needs: 0 for nobody's. nullopt: there is no such ride-out.
  using Guardian = std::optional<DomainId>;

  // What all heartbeats say that may be read, for the next keeper of this boot.
  struct Kept {
    bool rides_out{false};
    std::vector<HostId> unasked;
    MajorityTerms majority;
    Instant granted_by_all;
    DomainId guardian{};
    friend bool operator==(const Kept&, const Kept&) = default;
  };
  // nullopt: none was acknowledged.
  std::optional<Kept> kept() const {
    if (!shown_) return std::nullopt;
    const auto guardian = common_guardian();
    Kept all{guardian.has_value(), shown_->unasked, shown_->majority, granted_by_all_,
             guardian.value_or(DomainId{})};
    for (const auto& words : newer_) {
      all.unasked = common(all.unasked, words.unasked);
      all.majority.timeout_ms = std::min(all.majority.timeout_ms, words.majority.timeout_ms);
      if (all.majority.directory != words.majority.directory) all.majority = {};
    }
    return all;
  }
  void resume(const Kept& kept) {
    shown_ = Words{{}, kept.unasked, kept.majority,
                   kept.rides_out ? Guardian(kept.guardian) : std::nullopt};
    granted_by_all_ = kept.granted_by_all;
  }

  // A heartbeat that names these is submitted at `at`. From now on it may land, whatever is heard
  // of it.
  void submitted_slot(Instant at, const Slot& slot) {
    submitted(at, slot.unasked, slot.majority,
              slot.rides_out ? Guardian(slot.guardian) : std::nullopt);
  }
  void submitted(Instant at, std::vector<HostId> unasked, MajorityTerms majority = {},
                 Guardian guardian = DomainId{}) {
    if (!takes_part_) guardian.reset();
    majority.machines = 0;  // for observers alone
    if (!newer_.empty() && newer_.size() >= kMost) {
      newer_.back().unasked = common(newer_.back().unasked, unasked);
      if (newer_.back().majority != majority) newer_.back().majority = {};
      if (newer_.back().guardian != guardian) newer_.back().guardian.reset();
      newer_.back().at = at;
    } else {
      newer_.push_back({at, std::move(unasked), majority, guardian});
    }
  }
  // The one submitted at `at` stands in the slot, or a newer one.
  void acknowledged(Instant at) {
    while (!newer_.empty() && newer_.front().at <= at) {
      shown_ = std::move(newer_.front());
      newer_.pop_front();
    }
  }

  // When the next moment is to be noted: at `from`, or some time after the last one.
  Instant due(Instant from) const {
    return stamps_.empty() ? from : std::max(from, stamps_.back() + every_);
  }
  bool takes_part() const { return shown_ && (takes_part_ || shown_->majority.timeout_ms != 0); }
  // Notes now, to be told to the daemon before it asks anybody.
  Instant stamp(Instant now) {
    if (stamps_.size() >= kMost) stamps_.pop_front();
    stamps_.push_back(now);
    return now;
  }
  // All that may judge this host have granted since `stamp`, apart from these.
  bool allows(Instant stamp, std::span<const HostId> unasked) const {
    if (!common_guardian() || !noted(stamp)) return false;
    return std::all_of(unasked.begin(), unasked.end(), [&](HostId host) {
      return has(shown_->unasked, host) &&
             std::all_of(newer_.begin(), newer_.end(),
                         [&](const Words& words) { return has(words.unasked, host); });
    });
  }
  // The moment from which these grants let the window count; nullopt: they do not count.
  // written: when the newest heartbeat that counts was submitted.
  std::optional<Instant> accept(const Grants& grants, Instant written) {
    if (grants.majority_of == 0) {
      if (!allows(grants.stamp, grants.unasked)) return std::nullopt;
      if (const auto needed = common_guardian(); needed != DomainId{} && needed != grants.guardian)
        return std::nullopt;
      if (grants.off_in != 0 && !all_name(grants.off_in)) return std::nullopt;
      granted_by_all_ = std::max(granted_by_all_, grants.stamp);
      return grants.stamp;
    }
    if (!shown_ || !noted(grants.stamp)) return std::nullopt;
    std::chrono::milliseconds timeout = allowed_by(*shown_, grants);
    for (const auto& words : newer_) timeout = std::min(timeout, allowed_by(words, grants));
    if (timeout.count() == 0) return std::nullopt;
    return std::min(grants.stamp, std::max(written, granted_by_all_) + timeout);
  }

 private:
  static constexpr std::size_t kMost = 32;
  struct Words {
    Instant at;
    std::vector<HostId> unasked;
    MajorityTerms majority;
    Guardian guardian;
  };
  // Of all heartbeats that may be read.
  Guardian common_guardian() const {
    const auto agrees = [&](const Words& words) { return words.guardian == shown_->guardian; };
    return takes_part_ && shown_ && std::ranges::all_of(newer_, agrees) ? shown_->guardian
                                                                        : std::nullopt;
  }
  static std::chrono::milliseconds allowed_by(const Words& words, const Grants& grants) {
    const bool named = words.majority.directory == grants.majority_of;
    return std::chrono::milliseconds{named ? words.majority.timeout_ms : 0};
  }
  bool all_name(std::uint64_t directory) const {
    const auto names = [&](const Words& words) { return words.majority.directory == directory; };
    return shown_ && names(*shown_) && std::ranges::all_of(newer_, names);
  }
  bool noted(Instant stamp) const { return std::ranges::find(stamps_, stamp) != stamps_.end(); }
  static bool has(const std::vector<HostId>& hosts, HostId host) {
    return std::find(hosts.begin(), hosts.end(), host) != hosts.end();
  }
  static std::vector<HostId> common(std::vector<HostId> a, const std::vector<HostId>& b) {
    std::erase_if(a, [&](HostId host) { return !has(b, host); });
    return a;
  }

  bool takes_part_;
  Duration every_;
  std::deque<Instant> stamps_;
  std::optional<Words> shown_;  // by the newest acknowledged heartbeat
  std::deque<Words> newer_;     // by those submitted since, in their order
  Instant granted_by_all_;
};

}  // namespace wardom::keeper
