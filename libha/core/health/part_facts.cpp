#include "libha/core/health/part_facts.hpp"

#include <algorithm>
#include <string>

namespace wardom::core::judging {
namespace {

constexpr unsigned kNoFeedReadings = 10;  // a cable is replugged, a generator starts
constexpr unsigned kLinkDownReadings = 15;
constexpr unsigned kServiceWatchReadings = 3;
constexpr unsigned kServiceQuarantineReadings = 30;
constexpr double kNearlyFull = 98;
constexpr double kFull = 99.9;

std::string complaint(const Part& part) {
  const char* words = part.condition == Condition::warning            ? " warns"
                      : part.condition == Condition::predicts_failure ? " predicts its failure"
                      : part.condition == Condition::no_feed          ? " has no feed"
                                                                      : " has failed";
  return subject(part) + words + evidence(part.says);
}

bool complains(const Part& part) {
  return part.condition != Condition::unknown && part.condition != Condition::ok &&
         part.condition != Condition::absent;
}

void evacuate_for(const Part& part, std::string_view rule, const std::string& what, Round& round) {
  round.say(part, rule, HealthState::evacuating, what).after(round.grave_readings()).latched();
}

void judge_failing_drive(const Part& part, Round& round) {
  const std::string what = complaint(part);
  if (part.need == Need::none)
    round.say(part, kDriveFails, HealthState::watch, what + ", but nothing uses it");
  else if (part.need == Need::redundant)
    round.say(part, kDriveFails, HealthState::quarantined,
              what + "; it is mirrored, so the host would survive its loss");
  else
    evacuate_for(part, kDriveFails,
                 what + (part.need == Need::essential ? ", and the host depends on it"
                                                      : ", and the host may depend on it"),
                 round);
}

void judge_read_only(const Part& part, Round& round) {
  const std::string what = subject(part) + " cannot be written" + evidence(part.says);
  if (part.need == Need::essential)
    evacuate_for(part, kReadOnly, what + ", and the host depends on it", round);
  else
    round.say(part, kReadOnly,
              part.need == Need::unknown ? HealthState::quarantined : HealthState::watch, what);
}

void judge_link_down(const Part& part, bool worked, Round& round) {
  if (part.need == Need::none && !worked && !round.only) return;  // a port without a cable
  const std::string what = subject(part) + " is down" + evidence(part.says);
  if (part.need == Need::essential)
    round.say(part, "link-down", HealthState::quarantined, what + ", and the host depends on it")
        .after(kLinkDownReadings)
        .shared();

  round
      .say(part, "link-down", HealthState::watch,
           what + (part.need == Need::redundant ? "; another link carries its traffic" : ""))
      .shared();
}

void judge_silent_service(const Part& part, Round& round) {
  const std::string what = subject(part) + " does not work" + evidence(part.says);
  round.say(part, "service-down", HealthState::watch, what).after(kServiceWatchReadings);
  if (!round.only)
    round.say(part, "service-down", HealthState::quarantined, what + ", and that lasts")
        .after(kServiceQuarantineReadings);
}

// A BMC keeps such a flag until someone resets it, so one that was set from the start may be old.
void judge_failing_chip(const Part& part, bool worked, Round& round) {
  if (worked && part.condition == Condition::failed)
    evacuate_for(part, kPartFails, complaint(part) + ", so the host may crash at any time", round);
  else
    round.say(part, kPartFails, HealthState::quarantined, complaint(part));
}

void judge_fill(const Part& part, Round& round) {
  const Measure* used = measure_of(part, metric::kUsed);
  if (used == nullptr || used->value < kNearlyFull || used->value > 100) return;
  if (used->value >= kFull && part.need == Need::essential)
    round.say(part, "full", HealthState::quarantined,
              subject(part) + " is full, and the host depends on it");
  else
    round.say(part, "full", HealthState::watch,
              subject(part) + " is " + number(used->value) + " % full");
}

void judge_voltage_limits(const Part& part, Round& round) {
  const Measure* volts = measure_of(part, metric::kVolts);
  if (volts == nullptr || volts->value == 0) return;
  const Limits& limits = volts->limits;
  if (!limits.lower_critical || !limits.upper_critical ||
      *limits.lower_critical >= *limits.upper_critical)
    return;
  if (volts->value < *limits.lower_critical || volts->value > *limits.upper_critical)
    round.say(part, "out-of-range", HealthState::watch,
              subject(part) + " is at " + number(volts->value) + " V, outside its limits");
}

// What has only ever warned may be no supply, but the sensor that says "redundancy lost".
int count_delivering(std::span<const Supply> supplies) {
  int sure = 0;
  bool maybe = false;
  for (const auto& [part, worked] : supplies) {
    const bool warns = part->condition == Condition::warning;
    maybe = maybe || warns;
    if (part->condition == Condition::ok || part->condition == Condition::predicts_failure ||
        (warns && worked))
      ++sure;
  }
  return std::max(sure, maybe ? 1 : 0);
}

}  // namespace

void judge_condition(const Part& part, bool worked, Round& round) {
  if (part.component == Component::filesystem) judge_fill(part, round);
  if (!complains(part)) {
    if (part.component == Component::voltage && part.condition == Condition::unknown)
      judge_voltage_limits(part, round);
    return;
  }
  if (part.condition == Condition::warning) {
    round.say(part, "warning", HealthState::watch, complaint(part))
        .shared(part.component == Component::network || part.component == Component::storage);
    return;
  }
  switch (part.component) {
    case Component::disk:
      return judge_failing_drive(part, round);
    case Component::filesystem:
      return judge_read_only(part, round);
    case Component::network:
      return judge_link_down(part, worked, round);
    case Component::service:
      return judge_silent_service(part, round);
    case Component::memory:
    case Component::cpu:
      return judge_failing_chip(part, worked, round);
    case Component::voltage:
    case Component::pcie:
      round
          .say(part, kPartFails,
               part.need == Need::none ? HealthState::watch : HealthState::quarantined,
               complaint(part))
          .after(round.grave_readings());
      return;
    // A host's own state is the worst of its parts', which are weighed one by one.
    case Component::host:
    case Component::power:
    case Component::fan:
    case Component::temperature:
    case Component::storage:
    case Component::load:
    case Component::bmc:
      round.say(part, kPartFails, HealthState::watch, complaint(part))
          .shared(part.component == Component::storage);
  }
}

void judge_supplies(std::span<const Supply> supplies, Round& round) {
  const int delivering = count_delivering(supplies);
  for (const Supply& each : supplies) {
    const Part* supply = each.part;
    if (!complains(*supply)) continue;
    const std::string what = complaint(*supply);
    if (supply->condition == Condition::warning) {
      round.say(*supply, "warning", HealthState::watch, what);
      continue;
    }
    const bool no_feed = supply->condition == Condition::no_feed;
    const auto say = [&](HealthState state, const char* consequence) -> Symptom& {
      return round.say(*supply, "supply-lost", state, what + consequence).shared(no_feed);
    };
    if (supply->condition == Condition::predicts_failure) {
      if (delivering > 1)
        say(delivering > 2 ? HealthState::watch : HealthState::quarantined,
            "; another supply would take over");
      else
        say(HealthState::evacuating, ", and no other would take over")
            .after(round.grave_readings());
    } else if (delivering == 0) {
      say(HealthState::watch, ", and no supply says that it works, yet the host runs");
    } else if (delivering > 1) {
      say(HealthState::watch, "; there is still a supply to spare");
    } else {
      say(HealthState::watch, "");
      say(HealthState::evacuating, ", and none is left to spare: one more loss stops the host")
          .after(no_feed ? kNoFeedReadings : round.grave_readings());
    }
  }
}

}  // namespace wardom::core::judging
