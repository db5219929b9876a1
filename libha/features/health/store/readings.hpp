// Turns raw samples into the values of named series: a counter becomes a rate. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/core/health/sample.hpp"

namespace wardom::health_store {

// Both clocks at one time. Lengths of time are taken from `steady` alone.
struct Moment {
  Instant steady{};
  WallTime wall{};
};

struct SeriesValue {
  std::string name;  // "fan/FAN 1/rpm"
  std::string unit;
  double value{0};
};

struct Reading {
  std::int64_t at_s{0};
  std::int64_t interval_ms{0};  // since its source was read before; 0: it was not
  std::int64_t elapsed_ms{0};   // since the reading before it, of any source
  std::vector<SeriesValue> values{};
  std::vector<core::GuestLoad> guests{};
};

class Readings {
 public:
  Reading of(const core::Sample& sample, Moment now);

 private:
  struct Counter {
    std::string serial;
    Instant at;
    double value{0};
    double per_second{0};
  };
  struct Source {
    std::optional<Instant> at;
    std::map<std::string, Counter> counters;  // by series
  };

  static std::optional<double> rate(const Counter& before, const Counter& now);

  std::map<std::string, Source> sources_;
  std::optional<Instant> last_;
};

}  // namespace wardom::health_store
