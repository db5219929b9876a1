// What wardomd keeps for `status` and the metrics: the other hosts' reports, the check for room
// after a failure, and the counters.
#pragma once

#include <memory>
#include <optional>

#include "agents/wardomd/context.hpp"
#include "libha/features/migration/migration_tracker.hpp"
#include "libha/features/status/foresight.hpp"
#include "libha/features/status/metrics.hpp"
#include "libha/features/status/metrics_server.hpp"
#include "libha/features/status/overview.hpp"

namespace wardom::daemon {

class StatusFeature {
 public:
  explicit StatusFeature(const Context& context);
  void serve_metrics(const MigrationTracker& migrations);

  Overview& overview() { return overview_; }
  void on_step(const wire::StepMessage& step);
  void every_second();
  void add_to(StatusContext& status) const;

 private:
  void check_watchdog();

  const Context& context_;
  Foresight failover_check_;
  Overview overview_;
  std::optional<Instant> without_watchdog_;  // when that is to be reported
  Metrics metrics_;
  std::unique_ptr<MetricsServer> metrics_server_;
};

}  // namespace wardom::daemon
