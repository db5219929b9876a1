// Notices that the state volume was rolled back or wiped, keeps what is outdated from the daemon,
// and says which own cells are to be written again (decision 0040). It does no I/O on
// the volume. The keeper's loop alone.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agents/keeper/hold_history.hpp"
#include "agents/keeper/log.hpp"
#include "agents/keeper/options.hpp"
#include "agents/keeper/standing_slots.hpp"
#include "agents/keeper/suspect_slots.hpp"
#include "libha/adapters/volume/disk/cell_copies.hpp"
#include "libha/adapters/volume/disk/cell_reader.hpp"

namespace wardom::keeper {

class RollbackGuard {
 public:
  explicit RollbackGuard(const Options& options);

  // The volume is opened at `path`, and the own slot is as found. Returns `used`, raised to the
  // sequences that earlier keepers of this boot have used.
  std::map<Cell, Sequence> on_join(const Geometry& geometry, const std::string& path,
                                   const disk::CellExtents& slot, std::map<Cell, Sequence> used,
                                   Instant now);
  // An own write was acknowledged.
  void on_written(const wire::CellView& view, Instant now);
  // The own slot was read back older than it was written.
  void on_slot_lost(Instant now) { suspect_all(now); }
  // Whether a superblock is found.
  void on_superblocks(bool found, Instant now);
  // The first superblock, by a read that was issued at `issued`.
  void on_use(VolumeUse use, Sequence sequence, Instant issued, Instant now);
  std::uint32_t lost_holds() const { return holds_.lost_holds(); }

  // To be taken when a read of these cells is issued, and given to screen() with its answer.
  std::vector<disk::WriteMark> marks(const std::vector<Cell>& cells) const;
  // Keeps what is new, and turns what is outdated into a damaged cell.
  void screen(wire::CellView& view, const disk::WriteMark& known, Instant now);

  // The cells to read now, for screen(); mostly none.
  std::vector<Cell> to_check(Instant now);
  // The copies of own cells that were lost, each once, until a read shows it lost again.
  std::vector<wire::Extent> to_rewrite();

  const disk::CellCopies& copies() const { return copies_; }
  std::vector<wire::KeeperTrouble> troubles(Instant now) const;

 private:
  bool is_own(const Cell& cell) const;
  void keep(const wire::CellView& view, Instant now);
  void screen_slot(wire::CellView& view, Instant now);
  void suspect_all(Instant now);

  disk::CellCopies copies_;
  SuspectSlots slots_;
  HoldHistory holds_;
  StandingSlots standing_;
  HostId self_;
  DomainId domain_;
  Geometry geometry_;
  // If any own write was rolled back, the last one was.
  std::optional<Cell> written_last_;
  bool checks_all_{true};
  Instant next_check_{};
  std::map<Cell, Instant> lost_;  // since when
  std::set<Cell> rewrites_;
  bool wiped_{false};
  bool was_wiped_{false};
  std::set<Cell> left_;  // slots whose copy says so
  LastingTrouble copy_trouble_;
};

}  // namespace wardom::keeper
