#include "libha/features/host_reports.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/member/member.hpp"
#include "libha/features/problems/catalogue/wording.hpp"

namespace wardom::daemon {
namespace {

wire::HostReport timeless(wire::HostReport report) {
  for (auto& problem : report.problems) {
    problem.what = catalogue::without_durations(problem.what);
    problem.remedy = catalogue::without_durations(problem.remedy);
  }
  for (auto& finding : report.health.findings) {
    finding.what = catalogue::without_durations(finding.what);
    finding.within.reset();
  }
  return report;
}

}  // namespace

void HostReports::on_ring(const port::RingMembers& members) {
  // A host can leave and join in one change.
  for (const auto* gone : {&members.gone_process, &members.gone_host})
    for (const HostId host : *gone) {
      std::erase(ring_, host);
      reports_.erase(host);
    }
  wanted_ =
      wanted_ || std::ranges::any_of(members.daemons, [&](HostId host) { return !in_ring(host); });
  ring_ = members.daemons;
  if (!in_ring(sent_.from)) {
    ring_.clear();
    awaits_echo_ = false;
  }
  std::erase_if(reports_, [&](const auto& one) { return !in_ring(one.first); });
}

void HostReports::on_report(const wire::HostReport& report) {
  if (report.from == sent_.from) {
    if (report.run == sent_.run && report.sequence == sent_.sequence) awaits_echo_ = false;
    return;
  }
  const auto* known = of(report.from);
  const bool old =
      known != nullptr && known->run == report.run && known->sequence >= report.sequence;
  if (old || !in_ring(report.from)) return;
  const wire::Observation asks{sent_.from, wire::Sign::no_report};
  if (std::ranges::contains(report.observations, asks)) wanted_ = true;
  reports_[report.from] = report;
}

std::optional<wire::HostReport> HostReports::offer(wire::HostReport content, Duration refresh,
                                                   Instant now) {
  const auto since = sent_at_ ? now - *sent_at_ : Duration::max();
  if (!in_ring(sent_.from) || since < (awaits_echo_ ? kEchoTimeout : kMinInterval)) return {};
  content.from = sent_.from;
  content.run = sent_.run;
  content.sequence = sent_.sequence;
  wire::fit(content);
  if (!wanted_ && !awaits_echo_ &&
      (content == sent_ || (since < refresh && timeless(content) == timeless(sent_))))
    return {};
  sent_ = std::move(content);
  ++sent_.sequence;
  sent_at_ = now;
  awaits_echo_ = true;
  wanted_ = false;
  return sent_;
}

const wire::HostReport* HostReports::of(HostId host) const {
  const auto found = reports_.find(host);
  return found == reports_.end() ? nullptr : &found->second;
}

bool HostReports::in_ring(HostId host) const { return std::ranges::contains(ring_, host); }

// Beats tell within a second that a host is gone, where the ring may take many.
const wire::HostReport* HostReports::report_of(const core::Member& member, HostId host,
                                               Instant now) const {
  const auto* report = of(host);
  const auto* peer = member.evidence().find(host);
  const bool current = report != nullptr && peer != nullptr && peer->beats.run == report->run &&
                       peer->heard(now, member.evidence().timing());
  return current ? report : nullptr;
}

std::vector<HostId> HostReports::unreported(const core::Member& member, Instant now) const {
  const auto& evidence = member.evidence();
  std::vector<HostId> hosts;
  for (const HostId host : evidence.members())
    if (host != sent_.from && evidence.of(host).heard(now, evidence.timing()) &&
        report_of(member, host, now) == nullptr)
      hosts.push_back(host);
  return hosts;
}

}  // namespace wardom::daemon
