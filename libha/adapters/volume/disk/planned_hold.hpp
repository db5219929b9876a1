// A hold of the state volume for planned work (`wardomctl volume hold`, decision 0038), as the
// superblocks record it.
//
// It is a hold without a second volume whose VolumeState::by reads "HOST SECONDSs until TIME". A
// keeper of the first release holds for it as for a change of the lease times.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "libha/core/model/records.hpp"

namespace wardom::disk {

inline constexpr std::chrono::hours kLongestHold{24};

struct PlannedHold {
  std::string host;               // where the command ran; a long name is cut
  std::chrono::seconds length{};  // each keeper counts it on its own clock
  std::string until;              // UTC, by the command's clock; for people only
};

PlannedHold plan_hold(const std::string& host, std::chrono::seconds length, WallTime now);
VolumeState to_state(const PlannedHold& hold, std::uint64_t change, const Bits128& boot_id);
// nullopt: the volume is not held, or held for another purpose.
std::optional<PlannedHold> planned_hold(const VolumeState& state);

// "held for planned work by n1 until ...", and what that means for guests.
std::string describe(const PlannedHold& hold);

}  // namespace wardom::disk
