#include "libha/core/health/part_facts.hpp"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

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

void evacuate_for(const Part& part, std::string_view rule, const std::string& what, Round& round) {
  round.say(part, rule, HealthState::evacuating, what).after(round.grave_readings()).latched();
}

void judge_failing_drive(const Part& part, Round& round) {
  const auto say = [&](HealthState state, const char* consequence) {
    const bool grave = state == HealthState::evacuating;
    Symptom& symptom = round.say(part, kDriveFails, state, complaint(part) + consequence);
    if (grave) symptom.after(round.grave_readings()).latched();
    if (round.from_drives) symptom.after(1);
  };
  if (part.need == Need::none)
    say(HealthState::watch, ", but nothing uses it");
  else if (part.need == Need::redundant)
    say(HealthState::quarantined, "; it is mirrored, so the host would survive its loss");
  else if (part.need == Need::essential)
    say(HealthState::evacuating, ", and the host depends on it");
  else  // in a running host it is mostly one of an array
    say(round.only ? HealthState::evacuating : HealthState::quarantined,
        ", and the host may depend on it");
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
    round.say(part, kLinkDown, HealthState::quarantined, what + ", and the host depends on it")
        .after(kLinkDownReadings)
        .shared();

  round
      .say(part, kLinkDown, HealthState::watch,
           what + (part.need == Need::redundant ? "; another link carries its traffic" : ""))
      .shared();
}

void judge_silent_service(const Part& part, Round& round) {
  const std::string what = subject(part) + " does not work" + evidence(part.says);
  round.say(part, kServiceDown, HealthState::watch, what).after(kServiceWatchReadings);
  if (!round.only)
    round.say(part, kServiceDown, HealthState::quarantined, what + ", and that lasts")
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
  for (const Supply& supply : supplies) {
    const Part* part = supply.part;
    const bool warns = part->condition == Condition::warning;
    maybe = maybe || warns;
    if (part->condition == Condition::ok || part->condition == Condition::predicts_failure ||
        (warns && supply.worked))
      ++sure;
  }
  return std::max(sure, maybe ? 1 : 0);
}

bool mentions(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view word) {
    return !std::ranges::search(text, word, [](char a, char b) { return (a | 0x20) == b; }).empty();
  });
}

void judge_failing_supply(const Part& supply, int delivering, Round& round) {
  const std::string what = complaint(supply);
  if (delivering > 1)
    round.say(supply, kSupplyFailing,
              delivering > 2 ? HealthState::watch : HealthState::quarantined,
              what + "; another supply would take over");
  else
    round
        .say(supply, kSupplyFailing, HealthState::evacuating,
             what + ", and no other would take over")
        .after(round.grave_readings());
}

void judge_lost_supply(const Supply& supply, int delivering, bool redundancy_lost, Round& round) {
  const Part& part = *supply.part;
  const bool no_feed = part.condition == Condition::no_feed;
  // At a single look, one without a feed is taken for one that never had a cord.
  const bool worked = supply.worked || (round.only && !no_feed);
  const std::string what =
      supply.removed ? subject(part) + " has worked, and is now absent" : complaint(part);
  const auto say = [&](HealthState state, const char* consequence) -> Symptom& {
    return round.say(part, worked ? kSupplyLost : kSupplyUnused, state, what + consequence)
        .shared(no_feed && worked);
  };
  if (delivering == 0) {
    say(HealthState::watch, ", and no supply says that it works, yet the host runs");
    return;
  }
  if (delivering > 1 && !redundancy_lost && part.need != Need::essential) {
    say(HealthState::watch, "; there is still a supply to spare");
    return;
  }
  say(HealthState::watch, "");
  const unsigned readings = no_feed ? kNoFeedReadings : round.grave_readings();
  if (!worked)
    say(HealthState::quarantined,
        ", and was never seen to work: connect or replace it, or accept that with `wardomctl host "
        "clear`")
        .after(readings);
  else if (supply.removed && !redundancy_lost)
    say(HealthState::quarantined, ", so none may be left to spare");
  else
    say(HealthState::evacuating, ", and none is left to spare: one more loss stops the host")
        .after(readings);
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

// BMCs report a redundancy group as a part of the host, such as "PS Redundancy".
bool is_lost_power_redundancy(const Part& part) {
  return part.component == Component::host && complains(part) &&
         (mentions(part.name, {"redund"}) || mentions(part.says, {"redund"})) &&
         mentions(part.name, {"power", "pwr", "ps", "suppl"}) &&
         !mentions(part.name, {"fan", "cool"});
}

void judge_supplies(std::span<const Supply> supplies, bool redundancy_lost, Round& round) {
  const int delivering = count_delivering(supplies);
  for (const Supply& supply : supplies) {
    const Part& part = *supply.part;
    if (part.condition == Condition::warning)
      round.say(part, "warning", HealthState::watch, complaint(part));
    else if (part.condition == Condition::predicts_failure)
      judge_failing_supply(part, delivering, round);
    else if (complains(part) || supply.removed)
      judge_lost_supply(supply, delivering, redundancy_lost, round);
  }
}

}  // namespace wardom::core::judging
