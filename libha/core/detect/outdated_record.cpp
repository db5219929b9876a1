#include "libha/core/detect/outdated_record.hpp"

#include "libha/core/model/revision.hpp"

namespace wardom::core {

GuestFilter changed_unrecorded(const Evidence& evidence, const Board& board, HostId host,
                               const Incarnation& boot) {
  const auto& disk = evidence.of(host).disk;
  auto changed = disk.slot ? disk.slot->changed : GuestFilter{};
  if (disk.earlier && disk.earlier->incarnation == boot) changed = disk.earlier->slot.changed;
  // This verdict replaces the one on an earlier boot.
  for (const auto& entry : board.table(host).record.guests)
    if (entry.holder.number < boot.number && is_outdated(evidence, board, {host, &entry}))
      changed.add(entry.guest);
  return changed;
}

bool is_outdated(const Evidence& evidence, const Board& board, const Claim& record) {
  const auto& entry = *record.entry;
  const auto* member = evidence.find(record.host);
  const auto* verdict = board.verdict_on(record.host, entry.holder);
  const bool fell_silent = verdict != nullptr && verdict->unrecorded && member != nullptr &&
                           member->beats.newest &&
                           member->beats.newest->incarnation == entry.holder;
  if (board.unrecorded_definition(entry.guest) != nullptr && !fell_silent) return false;
  if (member != nullptr && member->disk.slot && member->disk.slot->changed.contains(entry.guest))
    return true;
  if (!is_active(entry.phase) || verdict == nullptr || !verdict->changed.contains(entry.guest))
    return false;
  // A later boot records the change, unless that was lost with the running guest.
  return board.table(record.host).writer == entry.holder ||
         !revision_of(entry.xml).has_changed_since_marked();
}

}  // namespace wardom::core
