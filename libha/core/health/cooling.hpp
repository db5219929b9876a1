// What else speaks for or against a hot sensor, across all sources: the air that enters the host,
// its fans, throttling, and the other sensors.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "libha/core/base/time.hpp"
#include "libha/core/model/health.hpp"

namespace wardom::core::judging {

class Cooling {
 public:
  explicit Cooling(const HealthPolicy& policy);

  // By how much an inlet sensor is above its usual level.
  void note_inlet(double rise, Instant at);
  // `worked_at`: when it was last seen to work, if that is a short while ago.
  void note_failed_fan(std::string_view name, std::optional<Instant> worked_at, Instant at);
  void note_throttling(Instant at) { throttled_ = at; }
  // The sensor has climbed above its warning level.
  void note_warm(std::string_view name, Instant at);

  // nullopt: no inlet sensor can be read.
  std::optional<double> inlet_rise(Instant now) const;
  // Its name; nullptr: there is none.
  const std::string* failed_fan(Instant now) const;
  bool fan_failed_recently(Instant now) const { return current(fan_recent_, now); }
  // Of the fan that has failed recently.
  Instant fan_worked_at() const { return fan_worked_at_; }
  // Throttling, or a warm sensor other than this one.
  bool other_signs_of_heat(std::string_view name, Instant now) const;

 private:
  struct Sign {
    std::string name{};
    std::optional<Instant> at{};
  };

  bool current(std::optional<Instant> at, Instant now) const { return at && now - *at <= valid_; }

  Duration valid_;
  double inlet_rise_{0};
  std::optional<Instant> inlet_at_{};
  Sign fan_{};
  std::optional<Instant> fan_recent_{};
  Instant fan_worked_at_{};
  std::optional<Instant> throttled_{};
  std::array<Sign, 2> warm_{};  // two different sensors, the newest first
};

}  // namespace wardom::core::judging
