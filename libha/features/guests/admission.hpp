// Whether an operator's command would take the room that placement.tolerate keeps for the guests of
// hosts that die, and what is said if it does.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/problems.hpp"
#include "libha/control/control_server.hpp"
#include "libha/core/placement/tolerance.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

// The id of the finding that placement.tolerate would no longer hold.
inline constexpr const char* kToleranceFinding = "tolerate";

// Made on the loop's thread; from then on it may be used on any.
class Admission {
 public:
  explicit Admission(const Sight& sight);

  // For a guest that comes to `to`; `from` as for core::relocate(). nullopt: it makes nothing
  // worse.
  std::optional<api::Warning> of_guest(const GuestEntry& guest, HostId from, HostId to) const;
  std::optional<api::Warning> of_maintenance(HostId host) const;
  // Else it only warns.
  bool refuses() const { return config_.placement.policy.refuses; }

 private:
  std::string name_of(HostId host) const;
  std::string shortfall_text(const std::vector<HostId>& lost) const;

  const Config& config_;
  core::Occupancy occupancy_;  // empty without placement.tolerate
};

// As Admission::of_guest(). false: `answer` has the refusal. Otherwise it will carry any warning.
bool admit_guest(const Sight& sight, const GuestEntry& guest, HostId from, HostId to,
                 control::Answer& answer);
// Adds the warning to a success.
control::Answer with_admission(control::Answer answer, const api::Warning& warning);
// The hosts that stay in service, and the guests that need them.
core::Occupancy occupancy_of(const core::Member& member, Instant now);

}  // namespace wardom::daemon
