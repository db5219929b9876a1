#include "libha/features/health/health_intake.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <variant>

namespace wardom::daemon {
namespace {

// wardom-health runs at a low priority, so a busy host delays its reports.
constexpr int kMissedReports = 3;
constexpr Duration kReportSlack = std::chrono::seconds{5};

double milliseconds_of(Duration time) {
  return std::chrono::duration<double, std::milli>(time).count();
}

// How much longer than the interval the steadiest peer's beats have taken lately.
std::optional<Duration> beat_jitter(const Sight& sight, Link link) {
  std::optional<Duration> least;
  for (const HostId peer : sight.loop.member().evidence().members())
    if (const auto gap = sight.loop.pace().longest_gap(peer, link, sight.loop.now().at))
      least = std::min(*gap, least.value_or(*gap));
  if (!least) return std::nullopt;
  return std::max(*least - sight.config.timing.beat_interval, Duration::zero());
}

// A restart of libvirtd would abort a migration, or leave it half done.
std::string why_restart_is_barred(const Sight& sight) {
  const auto& member = sight.loop.member();
  if (!member.ready()) return "wardomd has not read the state volume";
  for (const auto& entry : member.own_table().guests) {
    const bool open =
        entry.phase == GuestPhase::holding || entry.phase == GuestPhase::claimed_incoming;
    if (open && entry.hand_over) return entry.name + " migrates";
  }
  for (const auto& queued : member.migration_queue(sight.loop.now().at))
    if (queued.place == 0) return queued.name + " migrates";
  return {};
}

}  // namespace

HealthIntake::HealthIntake(const Config& config, Hands hands)
    : hands_(std::move(hands)),
      timeout_(kMissedReports * config.health.interval + kReportSlack),
      loss_(config.timing) {}

void HealthIntake::take_report(const Sight& sight, const Call<api::ReportHealth>& call) {
  report_ = health::bounded(call.request);
  collector_ = wire::Collector::running;
  due_ = sight.loop.now().at + timeout_;
  overdue_ = false;
  hands_.submit(report_.health);
  for (auto& action : std::exchange(report_.actions, {}))
    hands_.tell({.severity = core::Severity::warning,
                 .source = "health",
                 .host = sight.self.id,
                 .guest = {},
                 .recovery = {},
                 .text = std::move(action),
                 .event = core::Event::health_action});
  call.reply(health::bounded(guidance(sight)));
}

void HealthIntake::before_turn(std::span<const runtime::Arrival> arrivals) {
  for (const auto& arrival : arrivals) {
    if (const auto* is = std::get_if<port::HypervisorSilent>(&arrival))
      libvirt_silent_ = is->silent;
    // A connection that is given up for its silence is still a hung libvirtd.
    if (std::holds_alternative<port::HypervisorUp>(arrival)) libvirt_silent_ = false;
  }
}

void HealthIntake::every_second(Instant now) {
  if (!due_) due_ = now + timeout_;
  if (now < *due_ || std::exchange(overdue_, true)) return;
  if (collector_ == wire::Collector::running) collector_ = wire::Collector::silent;
  report_ = {};
  hands_.submit(core::HostHealth{});
}

health::Guidance HealthIntake::guidance(const Sight& sight) {
  const auto& member = sight.loop.member();
  health::Guidance guidance;
  for (const auto& view : member.health(sight.loop.now().at).hosts) {
    if (view.host != sight.self.id) continue;
    // A brake that only reports an ill host must not bring Nova's instances back to it.
    guidance.state = std::max(view.state, std::min(view.reported, core::HealthState::quarantined));
    guidance.in_force = view.in_force;
    guidance.why = Names(sight.config, member).in_text(view.why);
    guidance.cleared = view.cleared;
  }
  guidance.armed = !member.disarmed();
  const auto& maintenance = member.maintenance(sight.self.id);
  guidance.maintenance = maintenance && maintenance->on;
  guidance.libvirt_silent = libvirt_silent_;
  guidance.restart_barred = why_restart_is_barred(sight);
  guidance.sample = sample(sight);
  return guidance;
}

core::Sample HealthIntake::sample(const Sight& sight) {
  core::Sample sample{.source = "wardomd"};
  for (const Link link : {Link::mgmt, Link::storage}) {
    core::Part part{.component = core::Component::network,
                    .name = link == Link::mgmt ? "mgmt beats" : "storage beats"};
    auto& loss = last_loss_.at(static_cast<std::size_t>(link));
    if (const auto found = loss_.take(link)) loss = found;
    if (loss) part.measures.push_back({core::metric::kLoss, *loss});
    if (const auto jitter = beat_jitter(sight, link))
      part.measures.push_back({core::metric::kJitter, milliseconds_of(*jitter)});
    sample.parts.push_back(std::move(part));
  }
  core::Part volume{.component = core::Component::storage, .name = "state volume"};
  if (const auto write = sight.loop.pace().volume_write())
    volume.measures.push_back({core::metric::kLatency, milliseconds_of(*write)});
  sample.parts.push_back(std::move(volume));
  return sample;
}

wire::HealthSummary HealthIntake::summary() const {
  wire::HealthSummary summary{collector_, report_.health.state, report_.health.findings};
  const auto kept = std::min(summary.findings.size(), wire::kMaxSummaryFindings);
  summary.omitted = static_cast<std::uint8_t>(summary.findings.size() - kept);
  summary.findings.resize(kept);
  for (auto& finding : summary.findings) finding.rule.clear();
  return summary;
}

void HealthIntake::add_problems(const Sight& sight, std::vector<core::Problem>& list) const {
  const auto& wanted = sight.config.health;
  if (wanted.mode == core::HealthMode::off) return;
  const auto self = core::about(sight.self.id);
  if (overdue_ && wanted.given)
    list.push_back({collector_ == wire::Collector::silent ? "health-collector-down/silent"_problem
                                                          : "health-collector-down"_problem,
                    self});
  for (const auto& trouble : report_.troubles)
    list.push_back({"health-collector-trouble"_problem,
                    self,
                    {{"what", core::Phrase{trouble.what, false}},
                     {"remedy", core::Phrase{trouble.remedy, false}}},
                    trouble.note});
  for (const auto& source : report_.sources)
    if (source.is == health::SourceState::Is::failed)
      list.push_back({"health-source-failed"_problem,
                      self,
                      {{"source", source.name}, {"why", core::Phrase{source.why, false}}}});
}

}  // namespace wardom::daemon
