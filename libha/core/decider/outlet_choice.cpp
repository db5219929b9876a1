#include "libha/core/decider/outlet_choice.hpp"

#include "libha/core/decider/power_off_policy.hpp"
#include "libha/core/detect/outlet_rules.hpp"

namespace wardom::core {
namespace {

// For a device that is not known to read on since the inquiry began.
bool has_had_its_time(const PowerEvidence& device, Instant since, Duration first_answer,
                      Instant now) {
  if (device.last_answered < since) return now - since >= first_answer;
  return device.last != Power::off || now - device.off_since.value_or(since) >= kDeviceTurn;
}

bool bmc_gives_way(const PowerEvidence& bmc, const Inquiry& inquiry, Instant now) {
  if (inquiry.off_tries > 1) return true;
  if (inquiry.off_tries == 1 && now - inquiry.off_asked_at >= kDeviceTurn) return true;
  if (bmc.last == Power::on && bmc.on_answered >= inquiry.since) return false;
  return has_had_its_time(bmc, inquiry.since, kBmcFirstAnswer, now);
}

// It has power, and reading off would prove something.
bool is_worth_switching(const MemberEvidence& member, const OutletEvidence& set, Instant since,
                        const Timing& timing) {
  if (set.readings.silenced != kNoHost) return false;
  return (set.state == OutletState::on || set.state == OutletState::partly_on) &&
         set.readings.last_answered >= since && read_on_before(member, set, timing);
}

// One order at a time: the set has been read since the last one.
bool retry_is_due(const OutletEvidence& set, const Inquiry::OutletTries& tries, Instant now) {
  const auto pause = tries.count < kPowerOffTries ? kOutletRetryPause : kPowerOffLongPause;
  return tries.count < kPowerOffTriesAtMost && set.readings.asked > tries.last &&
         now - tries.last >= pause;
}

}  // namespace

std::optional<std::size_t> outlets_to_switch(const MemberEvidence& member, const Inquiry& inquiry,
                                             bool bmc_usable, const Timing& timing, Instant now) {
  if (bmc_usable && !bmc_gives_way(member.power, inquiry, now)) return std::nullopt;
  for (std::size_t i = 0; i < member.outlets.size(); ++i) {
    const auto& set = member.outlets[i];
    const auto tried = inquiry.outlet_tries.find(i);
    const bool fresh = tried == inquiry.outlet_tries.end();
    if (is_worth_switching(member, set, inquiry.since, timing) &&
        (fresh || retry_is_due(set, tried->second, now)))
      return i;
    const bool gives_way = fresh ? has_had_its_time(set.readings, inquiry.since, kDeviceTurn, now)
                                 : now - tried->second.first >= kDeviceTurn;
    if (!gives_way) break;
  }
  return std::nullopt;
}

}  // namespace wardom::core
