#include "agents/wardomd/migration_feature.hpp"

#include <utility>

#include "libha/adapters/host/probes/port_probe.hpp"

namespace wardom::daemon {

MigrationFeature::MigrationFeature(const Context& context, const needs::Site& site)
    : Feature(context),
      check_(
          context.io, context.sight, site, context.history_dir() / "link-paces",
          [this](HostId host, const auto& request, const auto& answer) {
            context_.relay->ask(host, request, kRelayAcceptTimeout, answer);
          },
          context.is_input<core::AskForArrival>()),
      audit_(context.io, context.sight, site) {}

MigrationTls::Hands MigrationFeature::tls_hands() {
  return {[this](auto job) {
            boost::asio::post(keeps_certificates_, [this, job = std::move(job)] {
              boost::asio::post(context_.io, job());
            });
          },
          [this](const std::string& text) { context_.journal.write(core::Severity::notice, text); },
          [this]() -> Relay& { return *context_.relay; }};
}

void MigrationFeature::open(CommandHandlers& handlers) {
  Migrations::Hands hands;
  hands.tell = context_.teller();
  hands.probe = [this](GuestId guest, const UpWhen& when, const std::function<void(bool)>& then) {
    if (when.sign == UpSign::port) return probe_port(context_.io, when, then);
    context_.ask_agent(guest, then);
  };
  hands.plan = [this](const MigrationAsk& ask, MigrationCheck::Done done) {
    check_.plan(ask, std::move(done));
  };
  migrations_ = std::make_unique<Migrations>(context_.to_core, *context_.relay, std::move(hands),
                                             context_.history_dir() / "migrations.jsonl");
  handlers.add(migrations_->desk, migrations_->finder, migrations_->tracker, migrations_->verifier,
               tls_);
}

void MigrationFeature::subscribe(runtime::LoopEvents& events) {
  listen(events.reply, [this](const auto& reply) { migrations_->desk.on_reply(reply); });
  listen(events.host_report, [this](const auto& report) { tls_.on_report(report); });
  listen(events.migration, [this](const auto& event) {
    check_.on_event(event);
    migrations_->tracker.on_event(event);
  });
  listen(events.migration_progress, [this](const auto& progress) {
    check_.on_progress(progress);
    migrations_->tracker.on_progress(progress);
  });
}

void MigrationFeature::before_turn(const std::vector<runtime::Arrival>& arrivals) {
  migrations_->verifier.before_turn(arrivals, read_clocks());
}

void MigrationFeature::after_turn() {
  tls_.after_turn(context_.member(), *context_.sight().reports, read_clocks().at);
  if (context_.config.domains.size() > 1)
    trust_.after_turn(context_.member(), tls_.state(), read_clocks());
  migrations_->tick();
}

void MigrationFeature::every_second() {
  if (!context_.config.migration) return;
  audit_.every_second(context_.member(), read_clocks().at);
  if (!conditions_.due(read_clocks().at)) return;
  boost::asio::post(reads_conditions_, [this] {
    if (const auto changed = conditions_.read_changes(read_clocks().wall))
      context_.inbox.put(core::Input{*changed});
  });
}

void MigrationFeature::add_to(StatusContext& status) {
  for (const auto& note : audit_.notes()) status.problems.push_back(note);
  if (!migrations_->tracker.trouble().empty())
    status.problems.push_back({"host-disk-full/migrations"_problem,
                               core::about(context_.self.id),
                               {{"error", migrations_->tracker.trouble()}}});
}

}  // namespace wardom::daemon
