#include "libha/core/member/mixed_versions.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"

namespace wardom::core {

std::string why_release_is_unfit(const MemberSettings& settings, const CellSeen& cell) {
  const auto level = std::to_string(cell.level.value);
  if (cell.cell.region == Region::decision && cell.domain == settings.domain &&
      settings.speaks.has(cell.level))
    return "wardom-keeper here is of an older release, and does not read format level " + level +
           ": install the release of wardomd, and restart it";
  // An unreadable slot hides only its own host.
  if (cell.cell.region != Region::slot && cell.level < settings.speaks.oldest)
    return "a cell of the domain is of format level " + level +
           ", and this wardomd reads no older ones than " +
           std::to_string(settings.speaks.oldest.value) +
           ": a release in between was left out here. Install that one, until `wardomctl status` "
           "shows no cell of that level any more";
  return {};
}

Level oldest_stored_level(const Evidence& evidence, const Board& board, Level level) {
  Level oldest = board.oldest_level(level);
  for (HostId host : evidence.members()) {
    const auto& disk = evidence.of(host).disk;
    if (disk.slot) oldest = std::min(oldest, disk.level);
  }
  return oldest;
}

std::optional<Levels> levels_supported_by(HostId host, const MemberSettings& settings,
                                          const Evidence& evidence) {
  if (host == settings.self) return settings.speaks;
  const auto& member = evidence.of(host);
  std::optional<Levels> known = member.foreign_speaks;
  if (!known && member.beats.newest) known = member.beats.newest->speaks;
  if (member.disk.slot) known = known ? common(*known, member.disk.speaks) : member.disk.speaks;
  return known;
}

void add_level_problems(std::vector<Problem>& list, const MemberSettings& settings,
                        const Evidence& evidence, const OwnLease& lease) {
  if (const auto unsupported = lease.unsupported_level())
    list.push_back({"older-release/self"_problem,
                    about(settings.self),
                    {{"supported", settings.speaks.newest.value}, {"level", unsupported->value}}});
  const Level level = lease.level();
  for (HostId host : settings.members) {
    const auto supported = levels_supported_by(host, settings, evidence);
    if (host == settings.self || !supported || supported->newest >= level) continue;
    list.push_back({"older-release"_problem,
                    about(host),
                    {{"supported", supported->newest.value},
                     {"level", level.value},
                     {"ride_out", Flag{settings.ride_out}}}});
  }
}

}  // namespace wardom::core
