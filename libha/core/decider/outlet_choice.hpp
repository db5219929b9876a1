// Which outlet set of a host is to be switched off next. The BMC comes first, then the sets in
// their order, and each gives way to the next within a bounded time. Pure functions.
#pragma once

#include <cstddef>
#include <optional>

#include "libha/core/decider/inquiry.hpp"
#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// From the start of an inquiry, for a BMC's first answer: much less than its timeout.
inline constexpr Duration kBmcFirstAnswer = std::chrono::seconds{1};
// For an agent's first answer; and for any device, from its power-off to the proof.
inline constexpr Duration kDeviceTurn = std::chrono::seconds{5};
// Between the first few power-offs of one set. A PDU may have been busy with another host's poll.
inline constexpr Duration kOutletRetryPause = std::chrono::seconds{2};

// nullopt: none now. bmc_usable: nothing suggests that the BMC is another machine's.
std::optional<std::size_t> outlets_to_switch(const MemberEvidence& member, const Inquiry& inquiry,
                                             bool bmc_usable, const Timing& timing, Instant now);

}  // namespace wardom::core
