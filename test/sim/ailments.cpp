#include "test/sim/ailments.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>

#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

// A ruling is written by itself in a recovery only once it has waited for 30 s.
constexpr Duration kRulingWaits = ms(29000);

core::Finding drawn_finding(Stream& stream) {
  using core::Component;
  using core::HealthState;
  constexpr std::array kDrawn{Component::power, Component::fan, Component::temperature,
                              Component::memory, Component::network};
  core::Finding finding;
  finding.component = kDrawn.at(stream.below(kDrawn.size()));
  finding.rule = "drawn";
  finding.what = "it is drawn to be ill";
  finding.calls_for = stream.chance(600)   ? HealthState::evacuating
                      : stream.chance(600) ? HealthState::quarantined
                                           : HealthState::watch;
  finding.latched = stream.chance(150);
  finding.may_be_shared = stream.chance(400);
  finding.load_related = stream.chance(500);
  return finding;
}

}  // namespace

core::HealthPolicy acting_health() {
  core::HealthPolicy policy;
  policy.mode = core::HealthMode::act;
  policy.interval = policy.bmc_interval = ms(1000);
  policy.recover_after = ms(5000);
  policy.probation = ms(40000);
  return policy;
}

Ailments::Collector& Ailments::of(const Host& host) { return collectors_[host.id]; }

void Ailments::begin_reporting() {
  for (auto& host : d_.hosts) report(*host);
}

void Ailments::report(Host& host) {
  d_.clock.in(d_.options.health.interval, [this, &host] { report(host); });
  if (!host.powered || host.frozen || !host.loop || host.daemon_hung) return;
  const auto& collector = of(host);
  core::HostHealth health;
  if (collector.alive) {
    health.state = core::HealthState::healthy;
    health.findings = collector.findings;
    for (const auto& finding : health.findings)
      health.state = std::max(health.state, finding.calls_for);
    for (const auto& [guest, cpus] : collector.cpus)
      if (host.qemus.contains(guest)) health.guests.push_back({guest, {}, 1, cpus});
    if (collector.other_cpus > 0) health.guests.push_back({{}, {}, 16, collector.other_cpus});
    if (const auto& record = host.loop->member().own_table().health)
      health.cleared = record->cleared;
  }
  d_.to_daemon(host, us(10), core::Input{std::move(health)});
}

void Ailments::begin_drawing() {
  begin_reporting();
  for (auto& host : d_.hosts) {
    Stream stream(d_.options.seed, 3200U + host->id.value);
    for (const auto& guest : d_.guests)
      of(*host).cpus[guest.id] = static_cast<double>(stream.below(100)) / 100;
    draw(*host, stream);
  }
}

// A third of the hosts are ill at most times, and more at some.
void Ailments::draw(Host& host, Stream stream) {
  const auto pause = stream.between(ms(300), ms(12000));
  d_.clock.in(pause, [this, &host, stream]() mutable {
    auto& collector = of(host);
    collector.alive = d_.healed || !stream.chance(100);
    const auto ill_permille = std::min<std::uint64_t>(1000 / d_.hosts.size(), 300);
    if (d_.healed || stream.chance(600)) collector.findings.clear();
    if (!d_.healed && stream.chance(ill_permille))
      collector.findings.push_back(drawn_finding(stream));
    if (d_.healed || stream.chance(100)) d_.tend(host, core::Wish::clear_health);
    draw(host, stream);
  });
}

void Ailments::check_note(const Host& host, const core::Note& note) {
  if (note.event == core::Event::health_action)
    ++d_.marks["health: " + (note.guest.is_zero()
                                 ? note.text.substr(0, note.text.find_first_of(":,"))
                                 : "a guest is shed")];
  if (note.step != core::Step::parting || !host.loop ||
      note.text.find("to start elsewhere, such as on") == std::string::npos)
    return;
  const auto& maintenance = host.loop->member().own_table().maintenance;
  if (!maintenance || !maintenance->restart)
    d_.fail(129, "HealthStopsNothing: nobody has allowed that " + note.text);
}

void Ailments::check_migration(const Host& host, const core::MigrationSpec& spec) {
  if (spec.cause != core::MigrationCause::health) return;
  ++d_.marks["health: migrations"];
  if (spec.method == core::MigrationMethod::post_copy || spec.allow_post_copy.value_or(false))
    d_.fail(129, "HealthRisksNothing: host " + std::to_string(host.id.value) +
                     " evacuates a guest by post-copy");
}

void Ailments::check_decision(const Host& host, const Decision& decision) {
  if (d_.options.health.mode != core::HealthMode::act) return;
  auto& last = decisions_[host.id];
  const bool new_ruling = std::exchange(last.decision.health, decision.health) != decision.health;
  if (last.decision != decision) {
    last = {decision, d_.clock.now()};
    return;
  }
  const bool recovers = !decision.disarmed &&
                        std::ranges::any_of(decision.assignments, [](const Assignment& assignment) {
                          return is_recovery(assignment.cause);
                        });
  if (new_ruling && recovers && d_.clock.now() - last.changed < kRulingWaits)
    d_.fail(129, "HealthDelaysNothing: host " + std::to_string(host.id.value) +
                     " writes a decision for health alone in the middle of a recovery");
}

}  // namespace wardom::sim
