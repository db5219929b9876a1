#include "libha/core/health/cause_correlator.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "libha/core/health/health_summary.hpp"

namespace wardom::core {
namespace {

constexpr Duration kAboutTheSameTime = std::chrono::hours{1};
constexpr int kLingerSettlings = 10;

}  // namespace

CauseCorrelator::CauseCorrelator(const HealthPolicy& policy)
    : settling_(settling_time(policy)),
      linger_(policy.recover_after + kLingerSettlings * settling_) {}

std::vector<HostRuling> CauseCorrelator::weigh(const std::vector<HostRecord>& hosts,
                                               const HealthRuling& before, Instant now) {
  for (auto& [component, tracks] : tracks_)
    std::erase_if(tracks, [&](const auto& one) { return now - one.second.shown > linger_; });
  for (const auto& [host, record] : hosts)
    for (const auto& cause : record->causes)
      if (cause.may_be_shared) follow(host, cause, before.find(host), now);
  correlate(now);
  std::vector<HostRuling> rulings;
  for (const auto& host : hosts)
    if (!host.record->causes.empty() || host.record->probation.left.count() > 0)
      rulings.push_back(ruling_of(host));
  return rulings;
}

void CauseCorrelator::follow(HostId host, const HealthCause& cause, const HostRuling* before,
                             Instant now) {
  const auto [found, fresh] = tracks_[cause.component].try_emplace(host);
  Track& track = found->second;
  track.shown = now;
  if (!fresh && cause.calls_for <= track.peak) return;
  track = {cause.calls_for, track.counted, now, now};
  if (!fresh || before == nullptr) return;
  const auto bit = static_cast<std::size_t>(cause.component);
  if (before->shared.test(bit)) {
    track.shared_until = now + linger_;
    track.inherited = true;
  } else if (before->settled.test(bit)) {
    track.counted = std::clamp(before->called, HealthState::watch, HealthState::evacuating);
    track.settled = track.inherited = track.counted >= track.peak;
  }
}

void CauseCorrelator::correlate(Instant now) {
  for (auto& [component, tracks] : tracks_)
    for (auto& [host, track] : tracks) {
      if (track.shown != now) continue;
      const Track& own = track;
      const bool accompanied = std::ranges::any_of(tracks, [&](const auto& one) {
        return &one.second != &own && one.second.shown == now && go_together(own, one.second);
      });
      if (accompanied) track.shared_until = now + linger_;
      if (track.shared_until && now >= *track.shared_until) track.shared_until.reset();
      track.settled = !track.shared_until && (track.settled || now - track.rose >= settling_);
      if (track.shared_until) track.counted = HealthState::watch;
      if (track.settled) track.counted = track.peak;
    }
}

bool CauseCorrelator::go_together(const Track& one, const Track& other) {
  if (one.inherited && other.inherited) return one.shared_until && other.shared_until;
  // A host that joins late, and is no worse off than one that is known to share its cause.
  if (other.shared_until && other.peak >= one.peak) return true;
  return std::chrono::abs(one.rose - other.rose) <= kAboutTheSameTime;
}

HostRuling CauseCorrelator::ruling_of(const HostRecord& host) const {
  HostRuling ruling{host.host};
  ruling.probation = host.record->probation.left.count() > 0;
  auto lightened = HealthState::unknown;  // the gravest that a cause called for in vain
  for (const auto& cause : host.record->causes) {
    auto counted = cause.calls_for;
    if (cause.may_be_shared) {
      const Track& track = tracks_.at(cause.component).at(host.host);
      const auto bit = static_cast<std::size_t>(cause.component);
      ruling.settled[bit] = track.settled;
      ruling.shared[bit] = track.shared_until.has_value();
      counted = std::min(counted, track.counted);
      if (counted < cause.calls_for && cause.calls_for > lightened) {
        lightened = cause.calls_for;
        ruling.brake = track.shared_until ? HealthBrake::shared : HealthBrake::settling;
      }
    }
    if (counted > ruling.called) {
      ruling.called = counted;
      ruling.component = cause.component;
    }
    ruling.sheds = ruling.sheds || (counted == HealthState::quarantined && cause.load_related);
  }
  if (lightened <= ruling.called) ruling.brake = HealthBrake::none;
  ruling.sheds = ruling.sheds && ruling.called == HealthState::quarantined;
  ruling.state = ruling.called;
  return ruling;
}

}  // namespace wardom::core
