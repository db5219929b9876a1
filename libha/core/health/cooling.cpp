#include "libha/core/health/cooling.hpp"

#include <algorithm>
#include <utility>

namespace wardom::core::judging {
namespace {

// The inside of a host cools later than the room does.
constexpr double kInletFade = 0.9;
constexpr int kInletLasts = 5;  // times as long as the other signs

}  // namespace

Cooling::Cooling(const HealthPolicy& policy)
    : valid_(2 * std::max(policy.interval, policy.bmc_interval)) {}

void Cooling::note_inlet(double rise, Instant at) {
  const double before = inlet_rise(at).value_or(0);
  inlet_rise_ = std::max({rise, inlet_at_ == at ? before : before * kInletFade, 0.0});
  if (inlet_rise_ < 0.1) inlet_rise_ = 0;
  inlet_at_ = at;
}

void Cooling::note_failed_fan(std::string_view name, std::optional<Instant> worked_at, Instant at) {
  if (worked_at || !fan_failed_recently(at)) fan_.name = name;
  fan_.at = at;
  if (!worked_at) return;
  fan_recent_ = at;
  fan_worked_at_ = *worked_at;
}

void Cooling::note_warm(std::string_view name, Instant at) {
  if (warm_[0].name != name) {
    std::swap(warm_[0], warm_[1]);
    warm_[0].name = name;
  }
  warm_[0].at = at;
}

std::optional<double> Cooling::inlet_rise(Instant now) const {
  if (!inlet_at_ || now - *inlet_at_ > kInletLasts * valid_) return std::nullopt;
  return inlet_rise_;
}

const std::string* Cooling::failed_fan(Instant now) const {
  return current(fan_.at, now) ? &fan_.name : nullptr;
}

bool Cooling::other_signs_of_heat(std::string_view name, Instant now) const {
  return current(throttled_, now) || std::ranges::any_of(warm_, [&](const Sign& sign) {
           return sign.name != name && current(sign.at, now);
         });
}

}  // namespace wardom::core::judging
