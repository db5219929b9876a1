#include "libha/core/detect/witnesses.hpp"

#include <algorithm>

namespace wardom::core {
namespace {

// Why the BMC may have gone off.
struct PowerOff {
  Instant from;   // no power-off took effect before
  bool probable;  // one was ordered here, or the host was seen silent with its power on
};

// No decider powers a host off for its silence before this.
Instant earliest_power_off(const MemberEvidence& member, const Timing& timing) {
  Instant earliest{};
  if (const auto beat = member.beats.last_any()) earliest = *beat + timing.suspect_after;
  if (const auto written = member.disk.not_after)
    earliest = std::max(earliest, *written + disk_silent_after(timing));
  return earliest;
}

// nullopt: no power-off explains the reading at `off`.
std::optional<PowerOff> power_off_before(const Evidence& evidence, const MemberEvidence& member,
                                         const PowerEvidence& power, Instant off) {
  const auto earliest = earliest_power_off(member, evidence.timing());
  // While this host has decided, no other has sent one.
  const auto decides = evidence.deciding_since();
  const bool others_may = !decides || decides > member.last_activity();
  std::optional<PowerOff> found;
  if (const bool hung = power.on_asked >= earliest; off >= earliest && (hung || others_may))
    found = PowerOff{earliest, hung};
  if (const auto& ordered = member.power.off_ordered; ordered && ordered->first <= off) {
    const auto first = ordered->first;
    found = PowerOff{found && others_may ? std::min(first, earliest) : first, true};
  }
  // A BMC may read on for a moment after the power has gone.
  if (found && power.on_asked)
    found->from = std::max(found->from, *power.on_asked - 2 * evidence.timing().bmc_timeout);
  return found;
}

// The slot proves it: that write landed after the reading. A beat may have been under way.
bool seen_alive_after(const Evidence& evidence, const MemberEvidence& witness, Instant off,
                      bool strictly, Instant now) {
  const auto& timing = evidence.timing();
  const auto beat = witness.beats.last_any();
  if (witness.disk.grew && witness.disk.not_before >= off + evidence.late_after_off()) return true;
  if (beat > off + timing.suspect_after) return true;
  return !strictly && beat > off && witness.heard(now, timing);
}

}  // namespace

MemberSet missing_witnesses(const Evidence& evidence, HostId host, std::size_t device,
                            Instant now) {
  MemberSet missing;
  const auto& power = evidence.of(host).readings_of(device);
  if (!power.off_since) return missing;
  const auto off = *power.off_since;
  const auto cause = power_off_before(evidence, evidence.of(host), power, off);
  if (!cause) return missing;
  const auto lived_then = cause->from - slot_misses_one(evidence.timing());
  for (const HostId other : evidence.members()) {
    const auto& witness = evidence.of(other);
    if (other == host || other == evidence.self() || witness.last_activity() < lived_then) continue;
    // One that was switched on again says nothing, unless the BMC still reads off.
    const bool rebooted = witness.boot_seen >= lived_then && witness.boot_seen >= power.off_asked;
    if (rebooted || !seen_alive_after(evidence, witness, off, cause->probable, now))
      missing.set(evidence.index_of(other));
  }
  return missing;
}

}  // namespace wardom::core
