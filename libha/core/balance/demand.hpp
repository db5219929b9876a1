// From the readings of one guest to what it is expected to ask for. One thread, pure.
#pragma once

#include <optional>

#include "libha/core/base/time.hpp"
#include "libha/core/model/balance.hpp"
#include "libha/core/model/health.hpp"

namespace wardom::core {

// Readings may come at any pace: each counts for the time since the one before.
class DemandEstimator {
 public:
  // interval: BalancePolicy::interval, of which the time constants are multiples.
  explicit DemandEstimator(Duration interval);

  // What the guest's last host expected of it. Before the first reading.
  void seed(const Demand& demand);
  // A reading without processor time is ignored, and so is one that is not newer than the last.
  void observe(const GuestLoad& load, Instant at);
  // nullopt: not seeded, and the readings span less than an interval.
  std::optional<Demand> demand() const;

 private:
  // An exponential average that is a plain one while it is younger than its time constant.
  struct Average {
    double value{0};
    double span{0};  // in intervals, as the next two
    void add(double reading, double step, double time_constant);
  };

  Duration interval_;
  std::optional<Instant> last_;
  double seen_{0};  // intervals
  double vcpus_{0};
  double peak_{0};  // of cpu_; it decays
  Average cpu_, steal_, memory_, disk_, network_;
};

}  // namespace wardom::core
