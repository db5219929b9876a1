// What a monitoring system reads of wardomd, in Prometheus' text format (version 0.0.4).
//
// Most figures are this host's view of the domain, as `wardomctl status` has it, so each host tells
// them. Recoveries are counted where they were decided, and guests where they were started, so that
// sums over hosts are true. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libha/api/balance.hpp"
#include "libha/api/health.hpp"
#include "libha/api/status.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/features/metric_text.hpp"
#include "libha/wire/ring_messages.hpp"

namespace wardom::daemon {

class Metrics {
 public:
  // A step of a recovery, by whomever it was taken. `first_sign`: that recovery's.
  void on_step(const wire::StepMessage& step, WallTime first_sign, HostId self);
  std::string text(const api::Status& status) const;

 private:
  std::map<std::string, std::uint64_t> recoveries_;  // by proof
  std::map<HostId, RecoveryId> fenced_;
  std::uint64_t restarted_{0};                       // guests that had failed by themselves
  metric_text::Histogram decided_;
  metric_text::Histogram down_;
};

// health: what domain_health() of health_views.hpp returns; own: what own_health() does.
std::string health_metrics(const api::Health& health, const api::Health& own);

std::string balance_metrics(const api::BalanceState& state);

}  // namespace wardom::daemon
