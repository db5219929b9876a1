#include "agents/wardomd/status_feature.hpp"

#include <utility>

#include "agents/wardomd/settings.hpp"
#include "libha/features/balance/balance_views.hpp"
#include "libha/features/domains/site/keeper_source.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/timeline/history/incident.hpp"

namespace wardom::daemon {

StatusFeature::StatusFeature(const Context& context, MigrationFeature& migration)
    : Feature(context),
      migration_(migration),
      overview_(context.self.id, draw(), context.config.timing,
                [this](const wire::HostReport& report) { context_.loop->say(report); }) {}

// No guest is to suffer for a port that somebody else has.
void StatusFeature::serve_metrics(const MigrationTracker& migrations) {
  const auto& wanted = context_.config.metrics;
  if (!wanted) return;
  const auto text = [this, &migrations] {
    const auto now = context_.status();
    return metrics_.text(status(now)) + migrations.metrics() +
           health_metrics(domain_health(now), own_health(now)) +
           balance_metrics(balance_state(now));
  };
  auto server = MetricsServer::create(context_.io, wanted->address, wanted->port, text);
  if (server)
    metrics_server_ = std::move(server).value();
  else
    context_.journal.write(core::Severity::error, "tells no metrics: " + server.error().message);
}

void StatusFeature::subscribe(runtime::LoopEvents& events) {
  listen(events.beat, [this](const Beat& beat, Instant at) { overview_.on_beat(beat, at); });
  listen(events.host_report, [this](const auto& report) { overview_.on_report(report); });
  listen(events.step, [this](const wire::StepMessage& step) {
    unprotected_.on_step(step);
    if (step.teller == context_.self.id)
      metrics_.on_step(step, history::counted_from(context_.loop->book(), step), context_.self.id);
  });
}

void StatusFeature::open(CommandHandlers& handlers) {
  live_.emplace(context_.config, context_.self, context_.status, read_clocks,
                site::through_keeper(context_.options.keeper_socket));
  handlers.add(*live_, what_if_);
  serve_metrics(migration_.migrations().tracker);
}

void StatusFeature::before_turn(const std::vector<runtime::Arrival>& arrivals) {
  overview_.before_turn(arrivals, read_clocks().at);
}

void StatusFeature::after_turn() {
  if (overview_.due()) overview_.publish(context_.status());
}

void StatusFeature::every_second() {
  failover_check_.look(context_.member(), read_clocks().at);
  overview_.every_second(context_.member(), read_clocks().at);
  unprotected_.every_second(context_.sight(), overview_.unprotected(), *context_.loop);
  check_watchdog();
}

// The core takes a host without a lease as it is; that one is wanted stands in wardom.toml.
void StatusFeature::check_watchdog() {
  constexpr std::chrono::seconds kArmedWithin{10};
  const auto& member = context_.member();
  const bool missing =
      context_.config.watchdog.device && member.uses_volume() && member.lease() == LeaseState::none;
  const auto now = context_.loop->now().at;
  if (!missing) return without_watchdog_.reset();
  if (!without_watchdog_) without_watchdog_ = now + kArmedWithin;
  if (now < *without_watchdog_) return;
  without_watchdog_ = Instant::never();
  const char* text =
      "holds no lease, though wardom.toml names a watchdog: its silence proves nothing; "
      "wardom-keeper's log says why";
  context_.loop->tell({core::Severity::error,
                       "disk",
                       context_.self.id,
                       {},
                       {},
                       {},
                       text,
                       {},
                       core::Event::watchdog_missing});
}

void StatusFeature::add_to(StatusContext& status) {
  status.unplaced = failover_check_.unplaced();
  status.tolerated = failover_check_.tolerated();
  status.foresight = &failover_check_;
  unprotected_.add_problems(status, status.problems);
}

}  // namespace wardom::daemon
