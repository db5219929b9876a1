// This host's health record: the summary of what its wardom-health reports, its probation, and the
// last `host clear`. It is kept in the own table from format level 2 on, and in memory before.
#pragma once

#include <optional>
#include <string>

#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/health_records.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class OwnHealth {
 public:
  OwnHealth(const Board& board, OwnTable& table, const HealthPolicy& policy)
      : board_(board), table_(table), policy_(policy) {}

  void on_report(const HostHealth& report, Turn& turn);
  void on_table_loaded(Turn& turn);
  // This boot ends in good order, so no probation follows.
  void on_machine_stops();
  // Ends the latched causes and the probation, and says what it has ended. nullopt: the mode is
  // `off`.
  std::optional<std::string> clear(const std::string& by, Turn& turn);
  void set_evacuation(const HealthEvacuation& evacuation);
  void tick(Turn& turn);
  // Copies the record into the table. During a recovery that waits: the decider assigns nothing
  // while it has yet to read a table that has changed.
  void store(Instant now);

  const HealthPolicy& policy() const { return policy_; }
  const std::optional<HealthRecord>& record() const { return record_; }
  // This daemon's last report; `unknown` before the first. The record may be an earlier daemon's.
  const HostHealth& report() const { return report_; }

 private:
  HealthRecord& open_record();
  void keep_only_evacuation();
  void apply_report(Turn& turn);
  void tell_state(Turn& turn);
  void begin_probation(Instant now);
  void count_down_probation(Instant now);
  void store_now();

  const Board& board_;
  OwnTable& table_;
  const HealthPolicy policy_;
  std::optional<HealthRecord> record_;
  HostHealth report_;
  bool heard_{false};  // `report_` counts: it has come, or has been waited for long enough
  Instant loaded_at_;
  Instant probation_counted_;
  std::optional<Instant> unstored_since_;
};

}  // namespace wardom::core
