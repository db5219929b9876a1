#include "agents/keeper/own_cells.hpp"

#include <algorithm>

namespace wardom::keeper {

void OwnCells::open(JoinedVolume& volume) {
  volume_ = &volume;
  settling_ = false;
  next_settle_ = {};
}

void OwnCells::write_slot(wire::Bytes payload, disk::CellStore::Done done) {
  write(beats_, wire::slot_cell(options_.self), std::move(payload), volume_->level,
        std::move(done));
}

std::array<Cell, 3> OwnCells::daemon_cells() const {
  return {wire::ballot_cell(volume_->geometry(), options_.domain, options_.self),
          wire::decision_cell(options_.self), wire::table_cell(options_.self)};
}

void OwnCells::write_daemon_cell(const Cell& cell, wire::Bytes payload, Level level,
                                 disk::CellStore::Done done) {
  write(writes_, cell, std::move(payload), level, std::move(done));
}

bool OwnCells::settled() const {
  return std::ranges::all_of(daemon_cells(),
                             [&](const Cell& cell) { return volume_->store.settled(cell); });
}

// An acknowledged write is the rollback guard's before anybody else hears of it.
void OwnCells::write(disk::Lane& lane, const Cell& cell, wire::Bytes payload, Level level,
                     disk::CellStore::Done done) {
  wire::CellView view{cell,
                      wire::ExtentState::valid,
                      false,
                      options_.self,
                      volume_->incarnation,
                      {},
                      payload,
                      {},
                      level,
                      wire::spoken_levels(),
                      options_.domain};
  auto written = [this, view = std::move(view),
                  done = std::move(done)](const disk::CellStore::Outcome& outcome) mutable {
    view.sequence = outcome.sequence;
    if (outcome.acknowledged) rollback_.on_written(view, disk::raw_now());
    done(outcome);
  };
  volume_->store.write(lane, cell, std::move(payload), std::move(written), level);
}

// A cell with a write under way or in doubt is left to that one.
void OwnCells::rewrite_lost() {
  for (auto& copy : rollback_.to_rewrite())
    if (volume_->store.settled(copy.head.cell))
      write(writes_, copy.head.cell, std::move(copy.payload), copy.head.level,
            [cell = copy.head.cell](const disk::CellStore::Outcome& outcome) {
              if (outcome.acknowledged)
                log(Severity::notice, wire::to_text(cell) + " is written again");
            });
}

std::optional<Instant> OwnCells::next_settling() const {
  const auto due = volume_->store.next_due();
  if (!due || settling_) return std::nullopt;
  return std::max(*due, next_settle_);
}

// L_late after a write has failed, or after this keeper's start for one of an earlier keeper's, it
// has landed or never will. What stands then is read anew: it says which extent holds the newest
// write.
void OwnCells::settle_doubts(Instant now) {
  if (settling_ || now < next_settle_) return;
  auto cells = volume_->store.due(now);
  if (cells.empty()) return;
  next_settle_ = now + options_.disk_interval;
  const auto issued = disk::raw_now();
  auto work = [this, cells = std::move(cells), issued, io = volume_->store.volume().io(),
               uuid = volume_->geometry().volume_uuid, layout = volume_->store.volume().layout()] {
    std::vector<std::pair<Cell, disk::CellExtents>> read;
    read.reserve(cells.size());
    for (const auto& cell : cells)
      read.emplace_back(cell, disk::read_extents(*io, uuid, layout, cell));
    completions_.post([this, issued, read = std::move(read)] { take_settled(read, issued); });
  };
  settling_ = reads_.submit(std::move(work));
}

void OwnCells::take_settled(const std::vector<std::pair<Cell, disk::CellExtents>>& read,
                            Instant issued) {
  if (volume_ == nullptr) return;
  settling_ = false;
  for (const auto& [cell, extents] : read)
    if (!volume_->store.settle(cell, extents, issued))
      trouble_.present(wire::to_text(cell) +
                           ": neither extent can be read, so nothing is written to it and no new "
                           "wardomd is served; see `wardomctl volume check`",
                       disk::raw_now());
  if (volume_->store.next_due()) return;
  trouble_.gone("every cell of this host can be read again");
  log(Severity::notice, "no earlier write of this host can land any more");
}

}  // namespace wardom::keeper
