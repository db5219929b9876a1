// What the source of a migration and the decider of another domain tell each other by datagram
// (decision 0094). Safety rests on none of it. Plain data, of format level 4.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom {

inline constexpr std::size_t kMaxArrivalTextBytes = 700;
inline constexpr std::size_t kMaxOtherArrivalTargets = 8;

// From the guest's host to each host of the other domain. It has that domain's decider read the
// volume, which says whether the migration has begun.
struct ArrivalRequest {
  enum class Kind : std::uint8_t {
    named,      // would `target` take the guest?
    preferred,  // or else any other host?
    sent        // all of it is there, and it stands still; no reply follows
  };
  HostId from;
  HostId to;
  Incarnation incarnation;  // the sender's
  Instant at;               // on the sender's clock; it grows with each request
  GuestId guest;
  HostId target;
  Kind kind{Kind::named};
  friend bool operator==(const ArrivalRequest&, const ArrivalRequest&) = default;
};

struct ArrivalReply {
  HostId from;
  HostId to;
  ArrivalRequest request;
  HostId target;                        // kNoHost: the guest is refused
  bool waits{false};                    // for a budget of that domain
  std::string text{};                   // why it is refused, or which rules a named target breaks
  std::vector<HostId> other_targets{};  // for `preferred`: the next best
  friend bool operator==(const ArrivalReply&, const ArrivalReply&) = default;
};

}  // namespace wardom
