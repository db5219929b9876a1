#include "agents/keeper/idle_check.hpp"

#include <algorithm>
#include <array>

#include "libha/adapters/volume/disk/cell_reader.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/wire/ballot.hpp"
#include "libha/wire/table.hpp"

namespace wardom::keeper {
namespace {

// How often an idle host looks for Pacemaker. No safety rests on it.
constexpr Duration kPacemakerInterval = std::chrono::seconds{2};

bool has_no_claim(const wire::CellView& cell) {
  if (cell.state == wire::ExtentState::empty) return true;
  if (cell.state != wire::ExtentState::valid || cell.twin_damaged) return false;
  const auto table = wire::decode_table(cell.payload, cell.level);
  return table && std::ranges::none_of(table.value().guests, [](const GuestEntry& entry) {
           return core::is_active(entry.phase);
         });
}

bool has_no_lock(const wire::CellView& cell, const Owner& self) {
  if (cell.state == wire::ExtentState::empty) return true;
  if (cell.state != wire::ExtentState::valid || cell.twin_damaged) return false;
  const auto ballot = wire::decode_ballot(cell.payload, cell.level);
  return ballot && (ballot.value().released || ballot.value().value.owner != self);
}

}  // namespace

bool owns_nothing(const wire::CellView& table, const wire::CellView& ballot, const Owner& self) {
  return has_no_lock(ballot, self) && has_no_claim(table);
}

// Its subdaemons outlive a pacemakerd that has crashed.
bool pacemaker_runs(const std::string& proc) {
  const auto pids = proc::all_pids(proc);
  return !pids || std::ranges::any_of(*pids, [&](std::int32_t pid) {
    const auto name = proc::read_file(proc + "/" + std::to_string(pid) + "/comm");
    return name && name->starts_with("pacemaker");
  });
}

void IdleCheck::busy(Instant now) {
  quiet_since_ = next_look_ = now;
  cells_empty_ = false;
  ++generation_;
}

void IdleCheck::quiet(const disk::VolumeFile& volume, DomainId domain, const Owner& self,
                      Instant now) {
  const std::chrono::milliseconds window{volume.geometry().t_f_ms};
  const std::chrono::milliseconds late{volume.geometry().l_late_ms};
  // Writes of a guest that has ended drain only while the storage works.
  if (!cells_empty_ && (!last_heartbeat_ || now - *last_heartbeat_ > window / 4)) busy(now);
  last_heartbeat_ = now;
  if (looking_ || now < next_look_ || now - quiet_since_ < counted_by_clock(late)) return;
  next_look_ = now + (cells_empty_ ? kPacemakerInterval : Duration{window / 2});
  look(volume, domain, self);
}

void IdleCheck::look(const disk::VolumeFile& volume, DomainId domain, const Owner& self) {
  const std::array cells{wire::table_cell(self.host),
                         wire::ballot_cell(volume.geometry(), domain, self.host)};
  looking_ = lane_.submit([this, cells, self, io = volume.io(), layout = volume.layout(),
                           uuid = volume.geometry().volume_uuid, known = cells_empty_,
                           generation = generation_] {
    bool empty = known;
    if (!known) {
      const auto read = disk::read_cells(*io, uuid, layout, cells);
      empty = owns_nothing(read.at(0), read.at(1), self);
    }
    completions_.post([this, generation, empty, pacemaker = empty && pacemaker_runs()] {
      looking_ = false;
      if (generation != generation_) return;
      cells_empty_ = empty;
      pacemaker_ = pacemaker;
    });
  });
}

}  // namespace wardom::keeper
