#include "agents/wardomd/migration_feature.hpp"

#include <utility>

#include "libha/adapters/host/probes/port_probe.hpp"

namespace wardom::daemon {

MigrationFeature::MigrationFeature(const Context& context, const needs::Site& site)
    : context_(context),
      check_(context.io, context.sight, site, context.history_dir() / "link-paces",
             [this](HostId host, const auto& request, const auto& answer) {
               context_.relay->ask(host, request, kRelayAcceptTimeout, answer);
             }),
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

void MigrationFeature::open(CoreRequests& core) {
  Migrations::Hands hands;
  hands.tell = context_.teller();
  hands.probe = [this](GuestId guest, const UpWhen& when, const std::function<void(bool)>& then) {
    if (when.sign == UpSign::port) return probe_port(context_.io, when, then);
    context_.ask_agent(guest, then);
  };
  hands.plan = [this](const MigrationAsk& ask, MigrationCheck::Done done) {
    check_.plan(ask, std::move(done));
  };
  migrations_ = std::make_unique<Migrations>(core, *context_.relay, std::move(hands),
                                             context_.history_dir() / "migrations.jsonl");
}

void MigrationFeature::on_event(const core::MigrationEvent& event) {
  check_.on_event(event);
  migrations_->tracker.on_event(event);
}

void MigrationFeature::on_progress(const core::MigrationProgress& progress) {
  check_.on_progress(progress);
  migrations_->tracker.on_progress(progress);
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

void MigrationFeature::add_problems(std::vector<core::Problem>& problems) const {
  for (const auto& note : audit_.notes()) problems.push_back(note);
  if (migrations_ && !migrations_->tracker.trouble().empty())
    problems.push_back({"host-disk-full/migrations"_problem,
                        core::about(context_.self.id),
                        {{"error", migrations_->tracker.trouble()}}});
}

}  // namespace wardom::daemon
