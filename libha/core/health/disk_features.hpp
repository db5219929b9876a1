// What the disk model sees of a drive: its readings, reduced to a few numbers. Training and
// wardom-health both use this code, so the model is asked what it was taught. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "libha/core/health/metric.hpp"
#include "libha/core/health/sample.hpp"

namespace wardom::core {

struct DiskAttribute {
  Metric metric;
  std::string_view words;
  bool damage{false};  // it counts sectors that were bad
};

inline constexpr std::array kDiskAttributes{
    DiskAttribute{metric::kSmart5, "reallocated sectors", true},
    DiskAttribute{metric::kSmart10, "spin retries"},
    DiskAttribute{metric::kSmart12, "power cycles"},
    DiskAttribute{metric::kSmart187, "uncorrectable errors", true},
    DiskAttribute{metric::kSmart188, "command timeouts"},
    DiskAttribute{metric::kSmart189, "high-fly writes"},
    DiskAttribute{metric::kSmart196, "reallocations", true},
    DiskAttribute{metric::kSmart197, "pending sectors", true},
    DiskAttribute{metric::kSmart198, "offline uncorrectable sectors", true},
};

struct DiskReading {
  double hours{0};  // powered on
  // Raw values, in the order of kDiskAttributes.
  std::array<std::optional<double>, kDiskAttributes.size()> values{};
  friend bool operator==(const DiskReading&, const DiskReading&) = default;
};

// nullopt: the part is not of the kind that the model was fitted to, an ATA hard disk that reports
// its hours and its bad sectors. The model says nothing of SSDs, NVMe and SCSI drives.
std::optional<DiskReading> disk_reading_of(const Part& part);

// A series is an attribute, or the last one: all damage together.
inline constexpr std::size_t kDiskSeries = kDiskAttributes.size() + 1;
inline constexpr std::size_t kFeaturesPerSeries = 8;
// Series by series, then for how long the drive has been watched, then its age.
inline constexpr std::size_t kDiskFeatureCount = kDiskSeries * kFeaturesPerSeries + 2;
using DiskFeatures = std::array<float, kDiskFeatureCount>;  // NaN: not reported

// Model files name their features. A feature whose meaning changes needs a new name.
std::string disk_feature_name(std::size_t feature);

// After a change, the features move on only when these hours have passed, and then every
// kDiskSteps.back() hours. So they do not depend on how often the drive is read.
inline constexpr std::array kDiskSteps{0.0, 168.0, 720.0, 2880.0};

// One drive's past. A drive that is replaced gets a new one.
class DiskTrack {
 public:
  // Oldest first, as often or as seldom as they come; changes within a day count as one.
  void add(const DiskReading& reading);
  DiskFeatures features() const;
  // Since its first reading. What it arrived with may have grown the day before.
  double hours_watched() const { return now_; }

  // For explanations. `attribute` is a position in kDiskAttributes.
  std::optional<double> level(std::size_t attribute) const;
  std::optional<double> hours_since_rise(std::size_t attribute) const;
  // The same drive, had this attribute always been 0.
  DiskTrack without(std::size_t attribute) const;

 private:
  // Sums fade exponentially; they are as of `changed_at_`.
  struct Series {
    std::optional<double> level{};
    std::optional<double> rose_at{};
    double growth_week{0};
    double growth_month{0};
    double growth_ever{0};
    double rises_week{0};
    double rises_month{0};
    double rises_ever{0};

    void fade(double hours);
    void rise(double by, double at);
  };
  using State = std::array<Series, kDiskSeries>;

  bool changes(const DiskReading& reading) const;

  State before_{};  // without the newest change
  State state_{};
  std::optional<double> hours_{};  // as last reported
  // These are on a clock of our own, since a drive's hours may wrap or be reset.
  double now_{0};
  std::optional<double> changed_at_{};
};

}  // namespace wardom::core
