#include "libha/core/health/drive_rules.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <string_view>
#include <utility>

namespace wardom::core::judging {
namespace {

// Within the model's horizon.
constexpr double kWatchRisk = 0.02;
constexpr double kQuarantineRisk = 0.15;
constexpr double kEvacuationRisk = 0.5;
constexpr double kWornOut = 100;  // percent
constexpr double kManyReplacedSectors = 100;
constexpr double kNewDriveHours = 7 * 24;

struct Damage {
  Metric metric;
  std::string_view thing;
};
constexpr std::array kDamages{
    Damage{metric::kSmart5, "reallocated sector"},
    Damage{metric::kSmart187, "uncorrectable error"},
    Damage{metric::kSmart197, "pending sector"},
    Damage{metric::kSmart198, "offline uncorrectable sector"},
    Damage{metric::kMediaErrors, "media error"},
    Damage{metric::kGrownDefects, "grown defect"},
};

std::optional<double> damage_of(const Part& part) {
  std::optional<double> sum;
  for (const Damage& damage : kDamages)
    if (const Measure* measure = measure_of(part, damage.metric))
      sum = sum.value_or(0) + measure->value;
  return sum;
}

std::string damage_text(const Part& part) {
  std::string text;
  for (const Damage& damage : kDamages) {
    const Measure* measure = measure_of(part, damage.metric);
    if (measure != nullptr && measure->value > 0)
      text += (text.empty() ? "" : ", ") + counted(measure->value, damage.thing);
  }
  return text;
}

// However long ago it grew.
bool has_bad_sectors(const Part& part) {
  const auto above = [&](const Metric& metric, double most) {
    const Measure* measure = measure_of(part, metric);
    return measure != nullptr && measure->value > most;
  };
  return above(metric::kSmart197, 0) || above(metric::kSmart198, 0) ||
         above(metric::kSmart5, kManyReplacedSectors) ||
         above(metric::kGrownDefects, kManyReplacedSectors);
}

void judge_wear(const Part& part, Round& round) {
  if (const Measure* life = measure_of(part, metric::kLifeUsed); life && life->value >= kWornOut)
    round.say(part, "worn-out", HealthState::watch,
              subject(part) + " has used " + number(life->value) + " % of its rated life");
  if (const Measure* spare = measure_of(part, metric::kSpare);
      spare && spare->value < spare->limits.lower_critical.value_or(0))
    round.say(part, "spare-low", HealthState::watch,
              subject(part) + " has only " + number(spare->value) + " % of its spare blocks left");
  if (const Measure* heat = measure_of(part, metric::kTemperature);
      heat && heat->value < 127 && heat->limits.upper_critical.value_or(0) > 0 &&
      heat->value >= *heat->limits.upper_critical)
    round
        .say(part, "drive-hot", HealthState::watch,
             subject(part) + " is at " + number(heat->value) + " C with a limit of " +
                 number(*heat->limits.upper_critical) + " C")
        .shared();
}

HealthState weighed(double risk, Need need) {
  if (risk >= kEvacuationRisk && need == Need::essential) return HealthState::evacuating;
  if (risk >= kQuarantineRisk && (need == Need::essential || need == Need::unknown))
    return HealthState::quarantined;
  return HealthState::watch;
}

}  // namespace

void DriveRules::set_model(std::shared_ptr<const DiskModel> model) { model_ = std::move(model); }

void DriveRules::recall(const Part& part) {
  if (const auto reading = disk_reading_of(part)) drive_of(part).track.add(*reading);
}

void DriveRules::judge(const Part& part, Round& round) {
  judge_wear(part, round);
  const auto damage = damage_of(part);
  if (!damage) return;
  Drive& drive = drive_of(part);
  const bool first = !drive.damage.started();
  const bool grew = drive.damage.add(*damage) > 0;
  const auto reading = disk_reading_of(part);
  if (reading) drive.track.add(*reading);
  const bool modelled = reading && model_;
  if (modelled && judge_risk(part, drive.track, round)) return;
  // Of a drive that is new here nobody knows whether its damage is old.
  const bool unknown = first && drive.track.hours_watched() < kNewDriveHours;
  if (has_bad_sectors(part) || (unknown && *damage > 0))
    round.say(part, "damage", HealthState::watch, subject(part) + " counts " + damage_text(part))
        .after(1);
  else if (grew && !modelled)
    round
        .say(part, "damage", HealthState::watch,
             subject(part) + " has new damage, and now counts " + damage_text(part))
        .after(1)
        .by(Basis::trend);
}

bool DriveRules::judge_risk(const Part& part, const DiskTrack& track, Round& round) const {
  if (disk_risk(*model_, track.features()) < kWatchRisk) return false;
  const DiskRisk risk = assess_disk(*model_, track);
  std::string what = subject(part) + " has a risk of " + number(std::round(100 * risk.risk)) +
                     " % to fail within " + span_text(risk.within);
  if (part.need == Need::redundant) what += ", but is mirrored";
  if (part.need == Need::none) what += ", but is not used";
  for (std::size_t i = 0; i < risk.reasons.size(); ++i)
    what += (i == 0 ? ": " : "; ") + risk.reasons[i];
  Finding& finding =
      round.say(part, "drive-risk", weighed(risk.risk, part.need), what).by(Basis::model).finding;
  finding.risk = std::round(1000 * risk.risk) / 1000;
  finding.within = risk.within;
  return true;
}

DriveRules::Drive& DriveRules::drive_of(const Part& part) {
  const std::string& key = part.serial.empty() ? part.name : part.serial;
  if (drives_.size() >= kMaxDrives && !drives_.contains(key))
    drives_.erase(
        std::ranges::min_element(drives_, {}, [](const auto& pair) { return pair.second.used; }));
  Drive& drive = drives_[key];
  drive.used = ++uses_;
  return drive;
}

}  // namespace wardom::core::judging
