#include "libha/core/detect/outlet_rules.hpp"

#include <algorithm>

namespace wardom::core {

bool read_on_before(const MemberEvidence& member, const OutletEvidence& set, const Timing& timing) {
  const auto on = set.readings.on_answered;
  if (!on) return false;
  auto lasts = std::min(set.settings.poll, kOutletPollCounted) + timing.bmc_timeout / 2;
  // A host that is fenced alive lives on while the agent switches, and nothing is read meanwhile.
  if (set.switched >= on) lasts += 2 * set.settings.timeout;
  return *on + lasts >= member.last_activity();
}

bool is_contradicted(const MemberEvidence& member, const OutletEvidence& set,
                     const Timing& timing) {
  const auto off = set.readings.off_since;
  // A BMC may read on for a moment after the power has gone.
  const auto says_on = [&](const PowerEvidence& other) {
    return other.last == Power::on || (off && other.on_asked > *off + timing.bmc_timeout);
  };
  return says_on(member.power) || std::ranges::any_of(member.outlets, [&](const auto& other) {
           return &other != &set && other.readings.last != Power::off &&
                  (other.state == OutletState::partly_on || says_on(other.readings));
         });
}

}  // namespace wardom::core
