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
  // How much of a departure from the usual demand is still there a few intervals later, by least
  // squares over this guest's past: all of it after a step, none of it in a noisy load.
  struct Persistence {
    struct Point {
      double recent{0};
      double usual{0};
    };
    std::optional<Point> last;
    double since_last{0};  // in intervals
    double departures{0};  // the sum of their squares; it fades, as the next
    double remained{0};    // the sum of each departure times what was left of it
    Average misses;        // the squares of the forecasts' errors
    int far_misses{0};     // forecasts in a row that were far too low

    // true: the demand has risen to another level, so what was usual says nothing any more.
    bool add(Point now, double step);
    [[nodiscard]] double forecast(Point from) const;
  };

  Duration interval_;
  std::optional<Instant> last_;
  double seen_{0};  // intervals
  double vcpus_{0};
  double peak_{0};  // of cpu_; it decays
  Average cpu_, usual_cpu_, steal_, memory_, disk_, network_;
  Persistence persistence_;
};

}  // namespace wardom::core
