#include "agents/keeper/standing_slots.hpp"

#include <sstream>
#include <tuple>
#include <vector>

#include "libha/adapters/volume/disk/cell_reader.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/wire/slot.hpp"

namespace wardom::keeper {

StandingSlots::StandingSlots(const std::string& run_dir) : path_(run_dir + "/cells/standing") {
  std::istringstream in(proc::read_file(path_).value_or(""));
  std::uint32_t slot = 0;
  for (Seen seen; in >> slot >> seen.sequence.value >> seen.boot >> seen.moves;) seen_[slot] = seen;
}

void StandingSlots::begin(const Geometry& geometry) {
  stands_after_ = std::chrono::milliseconds{geometry.t_f_ms} / 4;
  first_read_.clear();
}

void StandingSlots::on_read(const wire::CellView& slot, Instant now) {
  const auto sequence = slot.sequence;
  const auto& [first, since] =
      first_read_.try_emplace(slot.cell.index, sequence, now).first->second;
  const auto known = seen_.find(slot.cell.index);
  const bool has_moved_on =
      known != seen_.end() && !known->second.moves && known->second.sequence != sequence;
  const bool moves = sequence != first || has_moved_on;
  if (!moves && now - since < stands_after_) return;
  const auto seen = moves ? Seen{{}, 0, true} : Seen{sequence, slot.incarnation.number, false};
  if (known != seen_.end() && known->second == seen) return;
  // Its keeper was stopped under a hold, perhaps for a rollback.
  if (const auto held = wire::decode_slot(slot.payload, slot.level);
      !moves && held && held.value().held != 0)
    return;
  seen_[slot.cell.index] = seen;
  store();
}

// Before a rollback, a few hosts may have been down, and have come back first.
bool StandingSlots::were_written_in(const disk::VolumeFile& volume) const {
  std::vector<Cell> standing;
  for (const auto& [slot, seen] : seen_)
    if (!seen.moves && slot <= volume.geometry().hosts) standing.push_back({Region::slot, slot});
  std::size_t written = 0;
  bool by_the_same_boot = false;
  for (const auto& view :
       disk::read_cells(*volume.io(), volume.geometry().volume_uuid, volume.layout(), standing))
    if (const auto& seen = seen_.at(view.cell.index); view.sequence > seen.sequence) {
      ++written;
      by_the_same_boot = by_the_same_boot || view.incarnation.number == seen.boot;
    }
  const auto moving = seen_.size() - standing.size();
  return written > moving || (written == moving && by_the_same_boot);
}

// CellCopies reports a run directory that takes no files.
void StandingSlots::store() const {
  std::ostringstream text;
  for (const auto& [slot, seen] : seen_)
    text << slot << ' ' << seen.sequence.value << ' ' << seen.boot << ' ' << seen.moves << '\n';
  std::ignore = proc::replace_file(path_, text.str());
}

}  // namespace wardom::keeper
