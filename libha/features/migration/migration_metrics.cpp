#include "libha/features/migration/migration_metrics.hpp"

namespace wardom::daemon {

void MigrationMetrics::on_ended(const history::MigrationRecord& record) {
  if (record.cause == core::MigrationCause::balance &&
      record.state == history::MigrationState::done)
    ++balanced_;
  ++results_[record.state];
  const auto& figures = record.figures;
  if (figures.pause_ms) pause_.add(static_cast<double>(*figures.pause_ms) / 1000);
  if (record.state == history::MigrationState::done && figures.total_ms && figures.waited_ms)
    duration_.add(static_cast<double>(*figures.total_ms - *figures.waited_ms) / 1000);
}

std::string MigrationMetrics::text(std::size_t running, std::size_t queued) const {
  using namespace metric_text;
  using State = history::MigrationState;
  std::string text = one("wardom_migrations_running", "Migrations from this host in progress.",
                         static_cast<double>(running));
  text += one("wardom_migrations_queued", "Migrations from this host that wait for their turn.",
              static_cast<double>(queued));
  text += head("wardom_migrations_total", "counter", "Migrations from this host, by result.");
  for (const auto result :
       {State::done, State::failed, State::cancelled, State::unverified, State::interrupted})
    text += "wardom_migrations_total{" + label("result", history::to_text(result)) + "} " +
            std::to_string(results_.contains(result) ? results_.at(result) : 0) + "\n";
  text += head("wardom_balance_migrations_total", "counter",
               "Guests that have left this host for balance.");
  text += "wardom_balance_migrations_total " + std::to_string(balanced_) + "\n";
  text += head("wardom_migration_sent_bytes_total", "counter",
               "Bytes that migrations from this host have sent.");
  text += "wardom_migration_sent_bytes_total " + std::to_string(bytes_) + "\n";
  text += head("wardom_migration_pause_seconds", "histogram",
               "From a guest's stop on this host until it ran on its target.");
  text += pause_.text("wardom_migration_pause_seconds");
  text += head("wardom_migration_seconds", "histogram",
               "From a migration's first attempt until it was done.");
  return text + duration_.text("wardom_migration_seconds");
}

}  // namespace wardom::daemon
