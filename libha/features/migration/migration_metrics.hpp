// The metrics of migrations. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libha/features/metric_text.hpp"
#include "libha/features/migration/log/migration_record.hpp"

namespace wardom::daemon {

// Migrations are counted at their source, so that sums over hosts are true.
class MigrationMetrics {
 public:
  void on_ended(const history::MigrationRecord& record);
  void on_sent(std::uint64_t bytes) { bytes_ += bytes; }
  std::string text(std::size_t running, std::size_t queued) const;

 private:
  std::map<history::MigrationState, std::uint64_t> results_;
  std::uint64_t balanced_{0};
  std::uint64_t bytes_{0};
  metric_text::Histogram pause_{{0.025, 0.05, 0.1, 0.2, 0.3, 0.5, 1, 2, 5, 10}};
  metric_text::Histogram duration_{{1, 2, 5, 10, 30, 60, 120, 300, 900, 3600}};
};

}  // namespace wardom::daemon
