// What wardomd keeps for `status` and the metrics: the other hosts' reports, the check for room
// after a failure, and the counters.
#pragma once

#include <memory>
#include <optional>

#include "agents/wardomd/migration_feature.hpp"
#include "libha/features/status/foresight.hpp"
#include "libha/features/status/live_views.hpp"
#include "libha/features/status/metrics.hpp"
#include "libha/features/status/metrics_server.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/features/status/unprotected_watch.hpp"
#include "libha/features/status/what_if.hpp"

namespace wardom::daemon {

class StatusFeature final : public Feature {
 public:
  // `migration` opens first.
  StatusFeature(const Context& context, MigrationFeature& migration);

  Overview& overview() { return overview_; }

  void subscribe(runtime::LoopEvents& events) override;
  void open(CommandHandlers& handlers) override;
  void before_turn(const std::vector<runtime::Arrival>& arrivals) override;
  void after_turn() override;
  void every_second() override;
  void add_to(StatusContext& status) override;

 private:
  void serve_metrics(const MigrationTracker& migrations);
  void check_watchdog();

  MigrationFeature& migration_;
  Foresight failover_check_;
  Overview overview_;
  UnprotectedWatch unprotected_;
  std::optional<Instant> without_watchdog_;  // when that is to be reported
  Metrics metrics_;
  std::unique_ptr<MetricsServer> metrics_server_;
  std::optional<LiveViews> live_;
  WhatIfDesk what_if_{context_.io, context_.sight};
};

}  // namespace wardom::daemon
