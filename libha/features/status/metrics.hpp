// What a monitoring system reads of wardomd, in Prometheus' text format (version 0.0.4).
//
// Most figures are this host's view of the domain, as `wardomctl status` has it, so each host tells
// them. Recoveries are counted where they were decided, and guests where they were started, so that
// sums over hosts are true. One thread.
#pragma once

#include <array>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <string>

#include "libha/api/status.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/features/migration/log/migration_record.hpp"
#include "libha/wire/ring_messages.hpp"

namespace wardom::daemon {

// Times in seconds, counted by upper bounds.
class Histogram {
 public:
  using Bounds = std::array<double, 10>;
  static constexpr Bounds kBounds{0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300};
  explicit Histogram(const Bounds& bounds) : bounds_(bounds) {}
  Histogram() = default;
  void add(double seconds);
  // `name` with what belongs to it, as the format wants it.
  std::string text(const std::string& name) const;

 private:
  Bounds bounds_{kBounds};
  std::array<std::uint64_t, kBounds.size()> within_{};  // each bound counts what the lower ones do
  std::uint64_t count_{0};
  double sum_{0};
};

class Metrics {
 public:
  // A step of a recovery, by whomever it was taken. `first_sign`: that recovery's.
  void on_step(const wire::StepMessage& step, WallTime first_sign, HostId self);
  std::string text(const api::Status& status) const;

 private:
  std::map<std::string, std::uint64_t> recoveries_;  // by proof
  std::map<HostId, RecoveryId> fenced_;
  std::uint64_t restarted_{0};                       // guests that had failed by themselves
  Histogram decided_;
  Histogram down_;
};

// health: what domain_health() of health_views.hpp returns; own: what own_health() does.
std::string health_metrics(const boost::json::value& health, const boost::json::value& own);

// state: what balance_state() of balance_views.hpp returns.
std::string balance_metrics(const boost::json::object& state);

// Migrations are counted at their source, so that sums over hosts are true.
class MigrationMetrics {
 public:
  void on_ended(const history::MigrationRecord& record);
  void on_sent(std::uint64_t bytes) { bytes_ += bytes; }
  std::string text(std::size_t running, std::size_t queued) const;

 private:
  std::map<history::MigrationState, std::uint64_t> results_;
  std::uint64_t balanced_{0};
  std::uint64_t bytes_{0};
  Histogram pause_{{0.025, 0.05, 0.1, 0.2, 0.3, 0.5, 1, 2, 5, 10}};
  Histogram duration_{{1, 2, 5, 10, 30, 60, 120, 300, 900, 3600}};
};

}  // namespace wardom::daemon
