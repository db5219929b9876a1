#include "libha/core/health/part_watch.hpp"

#include <algorithm>

#include "libha/core/health/part_facts.hpp"

namespace wardom::core::judging {
namespace {

constexpr unsigned kReadingsToBeKnown = 3;
constexpr unsigned kMissesToVanish = 10;
constexpr unsigned kMissesToForget = 60;

bool is_fixed(const Part& part) {
  return part.component == Component::power || part.component == Component::fan ||
         part.component == Component::temperature || part.component == Component::voltage ||
         part.component == Component::memory ||
         (part.component == Component::disk && part.condition != Condition::unknown &&
          part.need != Need::none);
}

}  // namespace

bool is_readable(const Part& part) {
  if (part.condition != Condition::unknown) return part.condition != Condition::absent;
  return std::ranges::any_of(part.measures, [&](const Measure& measure) {
    if (measure.metric == metric::kTemperature)
      return part.component != Component::disk && is_a_temperature(measure.value);
    return measure.metric != metric::kPowerOnHours && measure.metric != metric::kSmart12;
  });
}

PartWatch::PartWatch(const Part& part, bool ignored)
    : component_(part.component), name_(part.name), serial_(part.serial), ignored_(ignored) {
  switch (component_) {
    case Component::fan:
      rules_.emplace<FanRules>();
      break;
    case Component::temperature:
      rules_ = std::make_unique<HeatRules>();
      break;
    case Component::memory:
    case Component::pcie:
    case Component::cpu:
    case Component::host:
      rules_.emplace<ErrorRules>();
      break;
    case Component::network:
      rules_.emplace<LinkRules>();
      break;
    case Component::service:
    case Component::storage:
      rules_.emplace<ServiceRules>();
      break;
    case Component::power:
    case Component::voltage:
    case Component::disk:
    case Component::filesystem:
    case Component::load:
    case Component::bmc:
      break;
  }
}

bool PartWatch::replaced_by(const Part& part) const {
  return !serial_.empty() && !part.serial.empty() && serial_ != part.serial;
}

bool PartWatch::known() const { return readings_ >= kReadingsToBeKnown; }

bool PartWatch::worked() const {
  const auto* fan = std::get_if<FanRules>(&rules_);
  return fan != nullptr ? fan->exists() : worked_;
}

bool PartWatch::removed() const {
  return absences_ > kMissesToVanish && !vanished_with_most_ && is_supply_or_fan(component_) &&
         worked();
}

void PartWatch::recall_working() {
  worked_ = true;
  if (auto* fan = std::get_if<FanRules>(&rules_)) fan->recall_turning();
}

void PartWatch::recall_failure() {
  recall_working();
  absences_ = kMissesToVanish;
}

void PartWatch::note_presence(const Part& part, bool most_vanished) {
  if (part.condition == Condition::absent) {
    absences_ = std::min(absences_, kMissesToVanish) + 1;
    vanished_with_most_ = vanished_with_most_ || most_vanished;
    return;
  }
  // One that is pulled after its failure has not recovered in between.
  const bool failed = part.condition == Condition::failed || part.condition == Condition::no_feed;
  absences_ = failed ? kMissesToVanish : 0;
  vanished_with_most_ = false;
}

void PartWatch::judge(const Part& part, Cooling& cooling, DriveRules& drives, Round& round) {
  if (serial_.empty() && !part.serial.empty()) serial_ = part.serial;
  need_ = part.need;
  if (removed()) {
    if (auto* fan = std::get_if<FanRules>(&rules_))
      fan->judge({.component = component_,
                  .name = name_,
                  .condition = Condition::failed,
                  .says = "it is now absent"},
                 cooling, round);
    return;
  }
  if (is_readable(part)) {
    misses_ = 0;
    readings_ = std::min(readings_ + 1, kReadingsToBeKnown);
    // Some sensors are reported only while they tell of a fault.
    fixed_ =
        is_fixed(part) && (worked_ || part.condition == Condition::ok || !part.measures.empty());
  } else if (part.measures.empty() || part.condition == Condition::absent) {
    miss(round);
    return;
  }
  if (auto* fan = std::get_if<FanRules>(&rules_))
    fan->judge(part, cooling, round);
  else if (component_ != Component::power && component_ != Component::temperature)
    judge_condition(part, worked_, round);
  worked_ = worked_ || part.condition == Condition::ok ||
            (component_ == Component::power && part.condition == Condition::predicts_failure);
  if (part.measures.empty()) return;
  if (auto* errors = std::get_if<ErrorRules>(&rules_))
    errors->judge(part, cooling, round);
  else if (auto* link = std::get_if<LinkRules>(&rules_))
    link->judge(part, round);
  else if (auto* service = std::get_if<ServiceRules>(&rules_))
    service->judge(part, round);
  else if (component_ == Component::disk)
    drives.judge(part, round);
  change_.judge(part, round);
}

HeatRules* PartWatch::heat() {
  auto* heat = std::get_if<std::unique_ptr<HeatRules>>(&rules_);
  return heat == nullptr ? nullptr : heat->get();
}

bool PartWatch::miss(Round& round) {
  if (misses_ >= kMissesToForget) return false;
  if (++misses_ >= kMissesToVanish && fixed_ && known())
    round
        .say(component_, name_, "vanished", HealthState::watch,
             subject(component_, name_) + " is no longer reported, so its state is unknown")
        .after(1);
  return true;
}

void PartWatch::clear() {
  if (removed()) {  // its slot is meant to be empty
    worked_ = false;
    readings_ = 0;
    if (auto* fan = std::get_if<FanRules>(&rules_)) *fan = {};
  }
  if (auto* errors = std::get_if<ErrorRules>(&rules_)) errors->clear();
  if (auto* link = std::get_if<LinkRules>(&rules_)) link->clear();
  if (auto* service = std::get_if<ServiceRules>(&rules_)) service->clear();
  if (misses_ >= kMissesToVanish) readings_ = 0;
}

}  // namespace wardom::core::judging
