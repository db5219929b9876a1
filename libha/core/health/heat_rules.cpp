#include "libha/core/health/heat_rules.hpp"

#include <algorithm>
#include <chrono>

namespace wardom::core::judging {
namespace {

// Degrees.
constexpr double kUnusualRise = 8;
constexpr double kRoomRise = 5;
constexpr double kHotBelowCritical = 10;  // without a warning limit
constexpr double kInletBelowCritical = 5;
constexpr double kWarmBelowHot = 10;
constexpr double kNearCritical = 3;
constexpr double kCoolRoom = 25;
constexpr double kRoomShare = 0.6;  // of a sensor's rise

// For each reading. With readings every 30 s the usual level follows a rise within an hour and
// falls by a degree a day; an inlet's follows a rise within a week and a fall within a day.
constexpr double kUsualRise = 1.0 / 120;
constexpr double kUsualFall = 1.0 / 2880;
constexpr double kInletRise = 1.0 / 20160;
constexpr double kInletFall = 1.0 / 2880;

constexpr Duration kFanHorizon = std::chrono::hours{1};
constexpr Duration kHotHorizon = std::chrono::minutes{15};
constexpr unsigned kImpossibleReadings = 10;
// A sensor that has been stuck for long is not confirmed by what happens later.
constexpr unsigned kReadingsToAgree = 20;

// Firmware writes 0 or 255 for a limit that it does not have.
std::optional<double> real_limit(std::optional<double> limit) {
  return limit && *limit >= 25 && *limit < 150 ? limit : std::nullopt;
}

std::string forecast(Duration left) { return " will reach it in about " + span_text(left); }

}  // namespace

void HeatRules::read(const Part& sensor, Cooling& cooling, const Round& round) {
  const Measure* measure = measure_of(sensor, metric::kTemperature);
  celsius_.reset();
  if (measure == nullptr || !thermometer_.add(measure->value)) return;
  celsius_ = measure->value;
  const auto warning = real_limit(measure->limits.upper_warning);
  critical_ = real_limit(measure->limits.upper_critical);
  hot_ = warning;
  has_warning_limit_ = warning.has_value();
  if (critical_)
    hot_ = warning ? std::min(*warning, *critical_)
                   : *critical_ - (sensor.inlet ? kInletBelowCritical : kHotBelowCritical);
  if (sensor.inlet) return read_inlet(cooling, round);

  own_ = *celsius_ - cooling.inlet_rise(round.now.at).value_or(0);
  climb_.add(own_, round.now.at);
  const bool hot = hot_ && own_ >= *hot_;
  if (!usual_) usual_ = hot ? *hot_ - kWarmBelowHot : own_;
  if (!hot && cooling.failed_fan(round.now.at) == nullptr)
    *usual_ += own_ > *usual_ ? (own_ - *usual_) * kUsualRise : -kUsualFall;
  if (!hot) cool_at_ = round.now.at;
  hot_readings_ = hot ? std::min(hot_readings_ + 1, kReadingsToAgree) : 0;
  agreed_ = hot && (agreed_ || hot_readings_ < kReadingsToAgree) && !thermometer_.erratic() &&
            cooling.other_signs_of_heat(sensor.name, round.now.at);
  if (hot && thermometer_.climbed_above(*hot_)) cooling.note_warm(sensor.name, round.now.at);
}

void HeatRules::read_inlet(Cooling& cooling, const Round& round) {
  if (!usual_) usual_ = hot_ && *celsius_ >= *hot_ ? kCoolRoom : *celsius_;
  const double rise = *celsius_ - *usual_;
  *usual_ += rise * (rise > 0 ? kInletRise : kInletFall);
  cooling.note_inlet(rise, round.now.at);
}

void HeatRules::judge(const Part& sensor, const Cooling& cooling, Round& round) {
  const std::size_t before = round.symptoms.size();
  if (!celsius_) {
    if (const Measure* measure = measure_of(sensor, metric::kTemperature); measure && usual_)
      round
          .say(sensor, "sensor-suspect", HealthState::watch,
               subject(sensor) + " reads " + number(measure->value) +
                   " C, which is impossible, so its sensor is not believed")
          .after(kImpossibleReadings);
  } else if (sensor.inlet) {
    judge_inlet(sensor, round);
  } else if (hot_ && (unusual() || *celsius_ >= *hot_ - kWarmBelowHot)) {
    if (!judge_room(cooling, round) && !judge_with_failed_fan(sensor, cooling, round) &&
        !judge_hot(sensor, cooling, round))
      judge_rise(sensor, cooling, round);
  }
  if (complains(sensor) && round.symptoms.size() == before)
    round
        .say(sensor, "warning", HealthState::watch,
             subject(sensor) + " is reported out of its range" + evidence(sensor.says))
        .after(round.grave_readings())
        .shared();
}

void HeatRules::judge_inlet(const Part& sensor, Round& round) const {
  if (*celsius_ - *usual_ < kUnusualRise && !(hot_ && *celsius_ >= *hot_)) return;
  round
      .say(sensor, "warm-room", HealthState::watch,
           "The air that enters the host is at " + number(*celsius_) + " C" +
               evidence(sensor.name) + ", which is too warm or unusually so: look at the room")
      .shared();
}

bool HeatRules::judge_room(const Cooling& cooling, Round& round) const {
  const double inlet = cooling.inlet_rise(round.now.at).value_or(0);
  if (inlet < kRoomRise) return false;
  const bool explains = inlet >= kRoomShare * (*celsius_ - *usual_);
  if (*celsius_ >= *hot_ && (explains || own_ < *hot_))
    round
        .say(Component::temperature, "", "warm-room", HealthState::watch,
             "The host runs hot, but the air that enters it has warmed by " + number(inlet) +
                 " C too, so the cause is the room")
        .by(Basis::correlation)
        .shared();
  return explains;
}

bool HeatRules::judge_with_failed_fan(const Part& sensor, const Cooling& cooling,
                                      Round& round) const {
  const std::string* fan = cooling.failed_fan(round.now.at);
  if (fan == nullptr || !critical_ || thermometer_.erratic()) return false;
  const bool recently = cooling.fan_failed_recently(round.now.at);
  const auto say = [&](const std::string& outlook) -> Symptom& {
    return round
        .say(sensor, "fan-and-heat", HealthState::evacuating,
             subject(Component::fan, *fan) + " has failed, and " + sensor.name + ", at " +
                 number(*celsius_) + " C with a limit of " + number(*critical_) + " C," + outlook)
        .latched();
  };
  const bool followed = recently && cool_at_ >= cooling.fan_worked_at();
  if (own_ >= *critical_ - kNearCritical && (followed || thermometer_.moves())) {
    say(" may switch the host off at any time").after(round.grave_readings());
    return true;
  }
  if (!recently || !unusual()) return false;
  const auto left = time_left();
  if (!left || *left > kFanHorizon) return false;
  say(forecast(*left)).by(Basis::trend).finding.within = left;
  return true;
}

bool HeatRules::judge_hot(const Part& sensor, const Cooling& cooling, Round& round) const {
  if (own_ < *hot_) return false;
  const Instant now = round.now.at;
  const bool believed = agreed_ || thermometer_.climbed_above(*hot_);
  if (!believed && !round.only && (!thermometer_.moves() || thermometer_.erratic())) {
    round
        .say(sensor, "sensor-suspect", HealthState::watch,
             level_text(sensor) +
                 ", but it jumped there and nothing agrees: its sensor may be wrong")
        .after(round.grave_readings());
    return true;
  }
  const bool fans_work = cooling.failed_fan(now) == nullptr;
  const bool may_be_room = cooling.inlet_rise(now).value_or(kRoomRise) >= kRoomRise;
  const auto say = [&](HealthState state, const std::string& outlook) -> Symptom& {
    return round.say(sensor, "hot", state, level_text(sensor) + outlook)
        .shared(may_be_room && !cooling.fan_failed_recently(now));
  };
  // Many parts are built to run this close to their limit.
  if (!has_warning_limit_ && sensor.condition == Condition::ok && fans_work && critical_ &&
      own_ < *critical_ - kNearCritical) {
    say(HealthState::watch, ", which its sensor finds in order");
    return true;
  }
  say(HealthState::quarantined, fans_work ? ", and no fan has failed" : ", and a fan has failed")
      .load_related();
  if (!believed || !critical_ || own_ < *critical_ - kNearCritical) return true;
  if (own_ >= *critical_)
    say(HealthState::evacuating, ", so the host may switch off at any time").after(3);
  else if (const auto left = time_left(); left && *left <= kHotHorizon)
    say(HealthState::evacuating, ", and" + forecast(*left))
        .after(3)
        .by(Basis::trend)
        .finding.within = left;
  return true;
}

// Without an inlet sensor only the other hosts can tell that it is the room, so they are told
// early.
void HeatRules::judge_rise(const Part& sensor, const Cooling& cooling, Round& round) const {
  if (cooling.inlet_rise(round.now.at) || !unusual() || thermometer_.erratic()) return;
  if (!thermometer_.climbed_above(*hot_ - kWarmBelowHot) && !climb_.rate()) return;
  round
      .say(sensor, "warming", HealthState::watch,
           level_text(sensor) + ", and has risen above its usual " + number(*usual_) + " C")
      .by(Basis::trend)
      .shared(!cooling.fan_failed_recently(round.now.at))
      .load_related();
}

bool HeatRules::unusual() const { return own_ >= *usual_ + kUnusualRise; }

std::optional<Duration> HeatRules::time_left() const {
  const auto rate = climb_.rate();
  if (!rate || !critical_) return std::nullopt;
  const std::chrono::duration<double> left{std::clamp((*critical_ - *celsius_) / *rate, 1.0, 1e6)};
  return std::chrono::round<std::chrono::seconds>(left);
}

std::string HeatRules::level_text(const Part& sensor) const {
  return subject(sensor) + " is at " + number(*celsius_) + " C with a " +
         (critical_ ? "limit of " + number(*critical_) : "warning limit of " + number(*hot_)) +
         " C";
}

}  // namespace wardom::core::judging
