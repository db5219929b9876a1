// Which BMCs this host polls, so that at most two hosts hold a session with any one BMC and whoever
// takes over from a dead decider has read its BMC on (docs/internals/decisions/0046). The pollers
// of a BMC are the first two hosts in the line for the domain lock, other than the BMC's own host.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/lock/lock.hpp"

namespace wardom::core {

inline constexpr std::size_t kPollersPerBmc = 2;
// A BMC ends a session after 60 s without a packet (IPMI 2.0, section 6.12.15).
inline constexpr Duration kSessionLingers = std::chrono::seconds{60};

class BmcRoster {
 public:
  struct Standing {
    Level level{kFirstLevel};  // the domain's
    bool stopping{false};      // this daemon's beats say so
    bool needs_grants{false};  // for which off readings can stand
  };

  explicit BmcRoster(const Evidence& evidence);

  void update(const LockView& lock, const Standing& standing, Instant now);
  Instant next_deadline() const { return next_; }

  // All sets are by the BMC's host, and include hosts without a BMC.
  const MemberSet& polled() const { return polled_; }
  // BMCs where, as seen from here, two lost pollers have left their sessions open.
  const MemberSet& crowded() const { return crowded_; }
  // This host is to poll a BMC and does not yet.
  bool waits() const { return next_ != Instant::never(); }

 private:
  // What the other hosts that are heard say in their beats.
  struct Others {
    MemberSet full;          // BMCs with two sessions
    MemberSet polled_ahead;  // BMCs with a session of a host that is ahead in the line
    MemberSet crowded;
    MemberSet heard;
    bool able{false};  // one of them can use the volume
  };
  struct Sessions {
    std::size_t member{0};
    std::uint64_t run{0};
    MemberSet bmcs;
    Instant until{};  // of lost ones
  };
  struct Wait {
    std::optional<Instant> wanted_since;
    std::optional<Instant> free_since;
  };

  Others listen(const LockView& lock, Instant now) const;
  void track_lost_sessions(const MemberSet& heard, Instant now);
  bool keeps_polling(const Others& others, Instant now);
  bool stands_in(const LockView& lock, const MemberSet& ahead, const Others& others) const;
  bool has_handed_owner_over(const LockView& lock, const Others& others, Instant now);
  void follow_line(const LockView& lock, const MemberSet& ahead, const Others& others, Level level,
                   Instant now);
  Instant may_open_at(std::size_t bmc, bool first, const Others& others, Level level, Instant now);

  const Evidence& evidence_;
  MemberSet polled_;
  MemberSet crowded_;
  std::vector<Wait> waits_;     // by member
  std::vector<Sessions> open_;  // by member, as its last beat said
  std::vector<Sessions> lost_;
  std::optional<Instant> replaceable_since_;
  std::optional<Instant> owner_polled_ahead_since_;
  Instant next_{Instant::never()};
};

}  // namespace wardom::core
