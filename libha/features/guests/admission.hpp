// Whether an operator's command would take the room that placement.tolerate keeps for the guests of
// hosts that die, and what is said if it does.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "libha/control/control_server.hpp"
#include "libha/core/placement/tolerance.hpp"
#include "libha/features/migration/migration_plan.hpp"
#include "libha/features/migration/preflight/findings.hpp"
#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// Made on the loop's thread; from then on it may be used on any.
class Admission {
 public:
  explicit Admission(const Sight& sight);

  // For a guest that comes to `to`; `from` as for core::relocate(). nullopt: it makes nothing
  // worse.
  std::optional<preflight::Finding> of_guest(const GuestEntry& guest, HostId from, HostId to) const;
  std::optional<preflight::Finding> of_maintenance(HostId host) const;
  // Keeps the first targets of the plan that leave the room. Without any, it warns or refuses.
  void judge_migration(const GuestEntry& guest, HostId from, MigrationPlan& plan) const;

 private:
  std::string name_of(HostId host) const;
  std::string shortfall_text(const std::vector<HostId>& lost) const;

  const Config& config_;
  core::Occupancy occupancy_;  // empty without placement.tolerate
};

// As Admission::of_guest(). false: `answer` has the refusal. Otherwise it will carry any warning.
bool admit_guest(const Sight& sight, const GuestEntry& guest, HostId from, HostId to,
                 control::Answer& answer);
// The hosts that stay in service, and the guests that need them.
core::Occupancy occupancy_of(const core::Member& member, Instant now);
// For the key "admission" of a result.
boost::json::value admission_warning(const preflight::Finding& finding);

}  // namespace wardom::daemon
