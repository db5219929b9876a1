#include "libha/core/health/disk_features.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace wardom::core {
namespace {

// Less than 24, since the daily readings that the model was fitted to are not evenly spaced.
constexpr double kOneChangeHours = 20;
constexpr double kFadeWeekHours = 7 * 24;
constexpr double kFadeMonthHours = 30 * 24;
constexpr double kLongAgoHours = 1e6;
constexpr double kLargestRawValue = 0x1p48;
constexpr double kFadedAway = 0.01;
constexpr std::array<std::string_view, kFeaturesPerSeries> kSeriesFeatureNames{
    "level",       "hours_since_rise", "growth_week", "growth_month",
    "growth_ever", "rises_week",       "rises_month", "rises_ever"};

// Vendors pack other counts into the upper bytes of 188.
std::optional<double> attribute_count(const DiskReading& reading, std::size_t attribute) {
  const auto& raw = reading.values[attribute];
  if (!raw || !(*raw >= 0 && *raw < kLargestRawValue)) return std::nullopt;
  return kDiskAttributes[attribute].metric == metric::kSmart188 ? std::fmod(*raw, 0x1p16) : *raw;
}

double last_disk_step(double hours) {
  if (hours >= kDiskSteps.back()) return hours - std::fmod(hours, kDiskSteps.back());
  return *std::find_if(kDiskSteps.rbegin(), kDiskSteps.rend() - 1,
                       [&](double step) { return step <= hours; });
}

}  // namespace

std::optional<DiskReading> disk_reading_of(const Part& part) {
  const auto value_of = [&](const Metric& wanted) -> std::optional<double> {
    const auto found = std::ranges::find(part.measures, wanted, &Measure::metric);
    return found == part.measures.end() ? std::nullopt : std::optional{found->value};
  };
  const auto hours = value_of(metric::kPowerOnHours);
  // Sources report these attributes of hard disks alone, and wear of SSDs alone.
  if (part.component != Component::disk || !hours || !value_of(metric::kSmart5) ||
      !value_of(metric::kSmart197) || value_of(metric::kLifeUsed) || value_of(metric::kSpare))
    return std::nullopt;
  DiskReading reading{*hours};
  for (std::size_t i = 0; i < kDiskAttributes.size(); ++i)
    reading.values[i] = value_of(kDiskAttributes[i].metric);
  return reading;
}

std::string disk_feature_name(std::size_t feature) {
  const std::size_t series = feature / kFeaturesPerSeries;
  const std::size_t kind = feature % kFeaturesPerSeries;
  if (series == kDiskSeries) return kind == 0 ? "hours_watched" : "hours";
  std::string name{series < kDiskAttributes.size() ? kDiskAttributes[series].metric.name
                                                   : "damage"};
  return name.append(".").append(kSeriesFeatureNames[kind]);
}

void DiskTrack::Series::fade(double hours) {
  if (!rose_at) return;
  const double week = std::exp(-hours / kFadeWeekHours);
  const double month = std::exp(-hours / kFadeMonthHours);
  const auto faded = [](double sum) { return sum < kFadedAway ? 0 : sum; };
  growth_week = faded(growth_week * week);
  rises_week = faded(rises_week * week);
  growth_month = faded(growth_month * month);
  rises_month = faded(rises_month * month);
}

void DiskTrack::Series::rise(double by, double at) {
  rose_at = at;
  for (double* growth : {&growth_week, &growth_month, &growth_ever}) *growth += by;
  for (double* rises : {&rises_week, &rises_month, &rises_ever}) *rises += 1;
}

bool DiskTrack::changes(const DiskReading& reading) const {
  for (std::size_t i = 0; i < kDiskAttributes.size(); ++i)
    if (const auto count = attribute_count(reading, i); count && count != state_[i].level)
      return true;
  return false;
}

void DiskTrack::add(const DiskReading& reading) {
  if (!(reading.hours >= 0 && reading.hours < kLargestRawValue)) return;
  now_ += std::max(0.0, reading.hours - hours_.value_or(reading.hours));
  hours_ = reading.hours;
  if (!changes(reading)) return;
  if (!changed_at_ || now_ - *changed_at_ >= kOneChangeHours) {
    before_ = state_;
    for (auto& series : before_) series.fade(now_ - changed_at_.value_or(now_));
    changed_at_ = now_;
  }
  double damage = 0;
  double new_damage = 0;
  for (std::size_t i = 0; i < kDiskAttributes.size(); ++i) {
    auto level = attribute_count(reading, i);
    if (!level) level = state_[i].level;
    if (!level) continue;
    if (!before_[i].level) before_[i].level = level;  // what a drive arrives with is no rise
    const double growth = std::max(0.0, *level - *before_[i].level);
    state_[i] = before_[i];
    state_[i].level = level;
    if (growth > 0) state_[i].rise(growth, *changed_at_);
    if (!kDiskAttributes[i].damage) continue;
    damage += *level;
    new_damage += growth;
  }
  state_.back() = before_.back();
  state_.back().level = damage;
  if (new_damage > 0) state_.back().rise(new_damage, *changed_at_);
}

DiskFeatures DiskTrack::features() const {
  DiskFeatures features;
  features.fill(std::numeric_limits<float>::quiet_NaN());
  if (!changed_at_) return features;
  const double unchanged = last_disk_step(now_ - *changed_at_);
  const double at = *changed_at_ + unchanged;
  for (std::size_t i = 0; i < kDiskSeries; ++i) {
    Series series = state_[i];
    if (!series.level) continue;
    series.fade(unchanged);
    float* feature = &features[i * kFeaturesPerSeries];
    for (const double value : {*series.level, series.rose_at ? at - *series.rose_at : kLongAgoHours,
                               series.growth_week, series.growth_month, series.growth_ever,
                               series.rises_week, series.rises_month, series.rises_ever})
      *feature++ = static_cast<float>(value);
  }
  features[kDiskSeries * kFeaturesPerSeries] = static_cast<float>(at);
  features.back() = static_cast<float>(std::max(0.0, *hours_ - (now_ - at)));
  return features;
}

std::optional<double> DiskTrack::level(std::size_t attribute) const {
  return state_[attribute].level;
}

std::optional<double> DiskTrack::hours_since_rise(std::size_t attribute) const {
  const auto& rose_at = state_[attribute].rose_at;
  return rose_at ? std::optional{now_ - *rose_at} : std::nullopt;
}

DiskTrack DiskTrack::without(std::size_t attribute) const {
  DiskTrack track = *this;
  const Series& gone = state_[attribute];
  if (!gone.level) return track;
  track.state_[attribute] = Series{0.0};
  if (!kDiskAttributes[attribute].damage) return track;
  // The days on which the others rose are not kept: those of the busiest one stand for them.
  Series damage{0.0};
  for (std::size_t i = 0; i < kDiskAttributes.size(); ++i) {
    const Series& other = track.state_[i];
    if (!kDiskAttributes[i].damage || !other.level) continue;
    *damage.level += *other.level;
    damage.rose_at = std::max(damage.rose_at, other.rose_at);
    damage.growth_week += other.growth_week;
    damage.growth_month += other.growth_month;
    damage.growth_ever += other.growth_ever;
    damage.rises_week = std::max(damage.rises_week, other.rises_week);
    damage.rises_month = std::max(damage.rises_month, other.rises_month);
    damage.rises_ever = std::max(damage.rises_ever, other.rises_ever);
  }
  track.state_.back() = damage;
  return track;
}

}  // namespace wardom::core
