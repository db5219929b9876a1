#include "agents/keeper/joined_volume.hpp"

#include <algorithm>

#include "libha/core/base/timing.hpp"

namespace wardom::keeper {

JoinedVolume::JoinedVolume(const Joined& joined, const Options& options, const Identity& identity,
                           disk::Completions& completions, Instant before,
                           const std::map<Cell, Sequence>& used)
    : in_flight(options.run_dir + "/" + disk::kInFlightName, identity.boot_id,
                joined.volume->geometry().volume_uuid, joined.in_flight,
                before + counted_by_clock(
                             std::chrono::milliseconds{joined.volume->geometry().l_late_ms})),
      store(*joined.volume, options.self, joined.incarnation, completions,
            std::chrono::milliseconds{joined.volume->geometry().t_f_ms} / 4, &in_flight),
      incarnation(joined.incarnation),
      fresh(!joined.goes_on),
      follows_own_boot(joined.follows_own_boot),
      resets(joined.resets),
      stays_up(joined.stays_up),
      level(joined.level),
      timeout(std::chrono::milliseconds{joined.volume->geometry().t_f_ms} / 4) {
  store.set_domain(options.domain);
  const auto recover = [&](const Cell& cell, const disk::CellExtents& extents) {
    const auto highest = used.find(cell);
    store.recover(cell, extents, highest == used.end() ? Sequence{} : highest->second);
  };
  recover(wire::slot_cell(options.self), joined.slot);
  recover(wire::ballot_cell(joined.volume->geometry(), options.domain, options.self),
          joined.ballot);
  recover(wire::decision_cell(options.self), joined.decision);
  recover(wire::table_cell(options.self), joined.table);
  for (const auto& extent : joined.slot.twins) found = std::max(found, extent.head.sequence);
}

}  // namespace wardom::keeper
