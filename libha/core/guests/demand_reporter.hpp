// From wardom-health's readings to what this host tells the others of its guests' demands. It has
// no timer: without readings it tells nothing. One thread, pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "libha/core/balance/demand.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/target_settings.hpp"
#include "libha/core/placement/demand_book.hpp"

namespace wardom::core {

class DemandReporter {
 public:
  DemandReporter(const OwnTable& table, const LocalGuests& guests, const DemandBook& book,
                 const TargetSettings& settings);

  // nullopt: nothing is due.
  std::optional<HostDemand> on_report(const HostHealth& report, Instant now);
  // A wardomd that has joined the ring lacks the figures by which all hosts are to place alike.
  void tell_again() { told_at_.reset(); }

 private:
  struct Track {
    DemandEstimator estimator;
    Generation generation;
    Instant since;
    Instant read_at;  // or `since`
  };
  // Of the reports since the last demand.
  struct Sums {
    double other_cpus{0};
    double memory_pressure{0};
    unsigned reports{0};
  };

  void follow_table(Instant now);
  bool runs_here(GuestId guest) const;
  HostDemand take_demand(Instant now);

  const OwnTable& table_;
  const LocalGuests& guests_;
  const DemandBook& book_;
  const BalanceMode mode_;
  const Duration reading_interval_;
  const Duration interval_;
  std::map<GuestId, Track> tracks_;
  Sums sums_;
  std::optional<Instant> told_at_;
};

}  // namespace wardom::core
