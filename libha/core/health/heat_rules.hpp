// One temperature: whether it is the host's own heat, the room's, or only the sensor's word.
#pragma once

#include <optional>
#include <string>

#include "libha/core/health/cooling.hpp"
#include "libha/core/health/symptom.hpp"
#include "libha/core/health/thermometer.hpp"

namespace wardom::core::judging {

class HeatRules {
 public:
  // Every sensor of a sample is read before any is judged, and inlet sensors before the others.
  void read(const Part& sensor, Cooling& cooling, const Round& round);
  void judge(const Part& sensor, const Cooling& cooling, Round& round);

 private:
  void read_inlet(Cooling& cooling, const Round& round);
  void judge_inlet(const Part& sensor, Round& round) const;
  // Each: whether it had something to say.
  bool judge_room(const Cooling& cooling, Round& round) const;
  bool judge_with_failed_fan(const Part& sensor, const Cooling& cooling, Round& round) const;
  bool judge_hot(const Part& sensor, const Cooling& cooling, Round& round) const;
  void judge_rise(const Part& sensor, const Cooling& cooling, Round& round) const;

  bool unusual() const;
  // When it reaches its limit, if it climbs.
  std::optional<Duration> time_left() const;
  std::string level_text(const Part& sensor) const;

  Thermometer thermometer_{};
  Climb climb_{};
  std::optional<double> celsius_{};  // nullopt: the last reading had none that is possible
  double own_{0};                    // the same, less the rise of the inlet
  // An inlet's usual level; of any other sensor, the highest that is usual.
  std::optional<double> usual_{};
  std::optional<double> hot_{};  // from its limits
  std::optional<double> critical_{};
  Instant cool_at_{};  // when it was last below `hot_`
  bool has_warning_limit_{false};
  unsigned hot_readings_{0};
  bool agreed_{false};  // other signs of heat came soon after it got hot, and last
};

}  // namespace wardom::core::judging
