// This host's writes to its own cells: each passes the rollback guard, one that was lost is written
// again, and one in doubt is settled by a read. The keeper's loop alone; the I/O runs in lanes.
#pragma once

#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "agents/keeper/joined_volume.hpp"
#include "agents/keeper/log.hpp"
#include "agents/keeper/rollback_guard.hpp"

namespace wardom::keeper {

class OwnCells {
 public:
  OwnCells(const Options& options, disk::Completions& completions, disk::Lane& reads,
           RollbackGuard& rollback)
      : options_(options), completions_(completions), reads_(reads), rollback_(rollback) {}

  void open(JoinedVolume& volume);
  void close() { volume_ = nullptr; }
  // nullptr: there is none now. All that follows needs one.
  [[nodiscard]] JoinedVolume* volume() const { return volume_; }

  void write_slot(wire::Bytes payload, disk::CellStore::Done done);
  [[nodiscard]] std::array<Cell, 3> daemon_cells() const;
  void write_daemon_cell(const Cell& cell, wire::Bytes payload, Level level,
                         disk::CellStore::Done done);
  // No write to one of the daemon's cells is under way or in doubt.
  [[nodiscard]] bool settled() const;

  void rewrite_lost();
  void settle_doubts(Instant now);
  [[nodiscard]] bool reading() const { return settling_; }
  [[nodiscard]] std::optional<Instant> next_settling() const;

 private:
  void write(disk::Lane& lane, const Cell& cell, wire::Bytes payload, Level level,
             disk::CellStore::Done done);
  void take_settled(const std::vector<std::pair<Cell, disk::CellExtents>>& read, Instant issued);

  const Options& options_;
  disk::Completions& completions_;
  disk::Lane& reads_;
  RollbackGuard& rollback_;
  // Two heartbeat threads, one per twin, so that a stuck write leaves the other. The daemon's three
  // cells have six extents, and so six threads.
  disk::Lane beats_{"heartbeat", 2, 4};
  disk::Lane writes_{"write", 6, 64};
  JoinedVolume* volume_{nullptr};
  bool settling_{false};  // cells that were in doubt are being read again
  Instant next_settle_;   // not before
  LastingTrouble trouble_;
};

}  // namespace wardom::keeper
