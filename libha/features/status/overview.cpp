#include "libha/features/status/overview.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <variant>

#include "libha/api/trial_guest.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/migration/tls_views.hpp"
#include "libha/features/status/problems.hpp"

namespace wardom::daemon {
namespace {

// A daemon that has just started lacks the volume and libvirt for a moment, which is no news.
constexpr Duration kStartupTime = std::chrono::seconds{2};
// Per host of the domain, between two reports that differ only in time spans.
constexpr Duration kRefreshPerHost = std::chrono::milliseconds{250};

constexpr std::array<std::pair<core::Running, wire::RunState>, 6> kRunStates{{
    {core::Running::no, wire::RunState::stopped},
    {core::Running::yes, wire::RunState::running},
    {core::Running::paused, wire::RunState::paused},
    {core::Running::io_error, wire::RunState::io_error},
    {core::Running::crashed, wire::RunState::crashed},
    {core::Running::unknown, wire::RunState::unknown},
}};

wire::RunState run_state_of(const core::GuestSeen* seen) {
  for (const auto& [running, state] : kRunStates)
    if (seen != nullptr && seen->running == running) return state;
  return wire::RunState::unknown;
}

bool held_in_this_boot(const core::Member& member, const GuestEntry& entry) {
  return entry.phase == GuestPhase::holding && entry.holder == member.incarnation();
}

std::vector<std::string> running_unprotected(const core::Member& member) {
  const auto ids = member.protected_guests();
  const std::set<GuestId> left_out(ids.begin(), ids.end());
  std::vector<std::string> names;
  for (const auto& [guest, seen] : member.all_seen_here())
    if (core::runs(&seen) && !left_out.contains(guest) && seen.name != api::kTrialGuest &&
        core::open_copy(member.own_table(), guest) == nullptr)
      names.push_back(seen.name);
  return names;
}

bool polled_lately(const core::PowerEvidence& power, const Timing& timing, Instant now) {
  return power.last_answered &&
         now - *power.last_answered <= 3 * timing.power_poll + timing.bmc_timeout;
}

}  // namespace

core::Running running_of(wire::RunState state) {
  for (const auto& [running, one] : kRunStates)
    if (one == state) return running;
  return core::Running::yes;
}

void Overview::before_turn(std::span<const runtime::Arrival> arrivals, Instant now) {
  flaps_.on_turn(arrivals, now);
  for (const auto& arrival : arrivals) {
    if (std::holds_alternative<port::RingLost>(arrival)) reports_.on_ring({});
    if (const auto* members = std::get_if<port::RingMembers>(&arrival)) {
      reports_.on_ring(*members);
      due_ = true;
    }
  }
}

void Overview::on_report(const wire::HostReport& report) {
  reports_.on_report(report);
  // A ring that was forming may have held it back for seconds.
  if (report.from == self_) due_ = true;
}

void Overview::every_second(const core::Member& member, Instant now) {
  std::map<GuestId, std::int32_t> running;
  for (const auto& entry : member.own_table().guests)
    if (const auto* seen = member.seen_here(entry.guest);
        held_in_this_boot(member, entry) && core::goes_on(seen) && seen->process.pid > 0)
      running[entry.guest] = seen->process.pid;
  qemus_.look(running, now);
  if (member.ready() && member.reads_all() && member.hypervisor_answers())
    unprotected_ = running_unprotected(member);
  std::map<HostId, Instant> missing;
  if (member.level() >= kSecondLevel && reports_.in_ring(self_))
    for (const HostId host : reports_.unreported(member, now))
      missing[host] = unreported_since_.try_emplace(host, now).first->second;
  unreported_since_ = std::move(missing);
  due_ = true;
}

void Overview::publish(const StatusContext& sight) {
  due_ = false;
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  if (!started_) started_ = now;
  const bool starting =
      now - *started_ < kStartupTime && !(member.ready() && member.hypervisor_answers());
  if (starting || member.level() < kSecondLevel) return;
  const bool decides = member.lock(now).decider == self_;
  const auto hosts = decides ? 1 : static_cast<int>(member.evidence().members().size());
  if (const auto report = reports_.offer(own_report(sight, decides), hosts * kRefreshPerHost, now))
    send_(*report);
}

// The decider adds what follows from the volume, for hosts that cannot read it.
wire::HostReport Overview::own_report(const StatusContext& sight, bool decides) const {
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  wire::HostReport report;
  report.with_ids = member.level() >= kThirdLevel;
  report.with_commands = member.level() >= kFourthLevel;
  if (report.with_commands) report.unprotected = unprotected_;
  for (auto& problem : own_problems(sight))
    if (problem.scope == wire::ProblemScope::host ||
        (decides && problem.scope == wire::ProblemScope::domain))
      report.problems.push_back(std::move(problem));
  std::ranges::stable_sort(report.problems, {}, [](const wire::ShownProblem& problem) {
    return std::pair{problem.scope, problem.is_note()};
  });
  for (const auto& entry : member.own_table().guests) {
    if (!held_in_this_boot(member, entry)) continue;
    const auto state = qemus_.hung(entry.guest) != nullptr
                           ? wire::RunState::hung
                           : run_state_of(member.seen_here(entry.guest));
    const auto wanted =
        entry.wanted == Wanted::running ? wire::RunState::running : wire::RunState::stopped;
    if (state != wanted) report.guests.push_back({entry.guest, entry.generation, state});
  }
  if (sight.tls != nullptr) report.tls = sight.tls->own;
  if (sight.health != nullptr) report.health = sight.health->summary();
  report.observations = flaps_.observations(now);
  for (const HostId host : member.evidence().members()) {
    const auto& power = member.evidence().of(host).power;
    if (power.last != core::Power::unknown &&
        (decides || polled_lately(power, sight.config.timing, now)))
      report.observations.push_back(
          {host, power.last == core::Power::on ? wire::Sign::power_on : wire::Sign::power_off});
    if (overdue(host, now) && reports_.in_ring(host))
      report.observations.push_back({host, wire::Sign::no_report});
  }
  return report;
}

bool Overview::overdue(HostId host, Instant now) const {
  const auto found = unreported_since_.find(host);
  return found != unreported_since_.end() && now - found->second >= HostReports::kReportTimeout;
}

std::optional<wire::RunState> Overview::run_state(const Sight& sight,
                                                  const core::GuestView& guest) const {
  const auto& entry = guest.entry;
  if (guest.owner == self_ && qemus_.hung(entry.guest) != nullptr) return wire::RunState::hung;
  if (const auto* report =
          reports_.report_of(sight.loop.member(), guest.owner, sight.loop.now().at))
    for (const auto& one : report->guests)
      if (one.guest == entry.guest && one.generation == entry.generation) return one.state;
  return std::nullopt;
}

std::optional<core::Power> Overview::power(const Sight& sight, HostId host) const {
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  const auto& own = member.evidence().of(host).power;
  if (own.last != core::Power::unknown && polled_lately(own, sight.config.timing, now))
    return own.last;
  if (member.lock(now).decider == self_) return std::nullopt;  // shows what it would decide by
  for (const HostId observer : member.evidence().members())
    if (const auto* report = reports_.report_of(member, observer, now))
      for (const auto& seen : report->observations) {
        if (seen.host != host) continue;
        if (seen.sign == wire::Sign::power_on) return core::Power::on;
        if (seen.sign == wire::Sign::power_off) return core::Power::off;
      }
  return std::nullopt;
}

std::vector<std::pair<HostId, wire::Observation>> Overview::faults_observed(
    const core::Member& member, Instant now) const {
  std::vector<std::pair<HostId, wire::Observation>> all;
  const auto add = [&](HostId by, const std::vector<wire::Observation>& list) {
    for (const auto& seen : list)
      if (seen.sign != wire::Sign::power_on && seen.sign != wire::Sign::power_off &&
          seen.host != by && member.evidence().has(seen.host))
        all.emplace_back(by, seen);
  };
  add(self_, flaps_.observations(now));
  for (const HostId host : member.evidence().members())
    if (const auto* report = reports_.report_of(member, host, now)) add(host, report->observations);
  return all;
}

void Overview::add_own_problems(const Sight& sight, std::vector<core::Problem>& list) const {
  flaps_.add_problems(list, sight.self.id, sight.loop.now().at);
  for (const auto& entry : sight.loop.member().own_table().guests) {
    const auto* hung = qemus_.hung(entry.guest);
    if (hung == nullptr) continue;
    list.push_back({hung->stopped ? "guest-hung/stopped"_problem : "guest-hung"_problem,
                    core::about_guest(entry.name),
                    {{"pid", hung->pid}}});
  }
}

void Overview::add_observed_problems(const Sight& sight, std::vector<core::Problem>& list) const {
  std::set<HostId> crashing;
  for (const auto& [by, seen] : faults_observed(sight.loop.member(), sight.loop.now().at))
    if (seen.sign == wire::Sign::crashes) crashing.insert(seen.host);
  for (const HostId host : crashing)
    list.push_back({"service-restarts/wardomd"_problem,
                    core::about(host),
                    {{"how_often", kInterruptions.text()}, quiet_time()}});
  add_unreported(sight, list);
}

// One entry for all of them, and none where another problem says why.
void Overview::add_unreported(const Sight& sight, std::vector<core::Problem>& list) const {
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  if (!member.evidence().ring_up() || !member.ready()) return;
  std::vector<HostId> missing;
  bool late = false;
  for (const HostId host : reports_.unreported(member, now)) {
    if (member.evidence().of(host).beats.newest->speaks.newest < member.level()) continue;
    missing.push_back(host);
    late = late || overdue(host, now);
  }
  if (missing.empty()) return;
  list.push_back({member.level() < kSecondLevel ? "report-missing/first-level"_problem
                  : late                        ? "report-missing"_problem
                                                : "report-missing/starting"_problem,
                  {missing}});
}

}  // namespace wardom::daemon
