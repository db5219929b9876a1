#include "libha/core/detect/hang.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>

#include "libha/core/base/timing.hpp"

namespace wardom::core {
namespace {

// Of two hosts, the one that is left is no majority.
bool is_pair(const Evidence& evidence) { return evidence.members().size() < 3; }

// The newest sign of life, here or at a peer. A peer says that it hears a host for suspect_after.
std::optional<Instant> last_sign(const MemberEvidence& member, const Timing& timing) {
  if (!member.lost_by_peer) return member.last_activity();
  return std::max(member.last_activity(),
                  std::optional(*member.lost_by_peer - timing.suspect_after));
}

// The host may have run for a beat interval after its last sign. The end of the wait is the issue
// of a read that still shows the old slot, so the volume was there at that time. The slot's own
// timer starts a little later than the last sign, but leaves this host's stalls out.
bool silent_for(const MemberEvidence& member, Duration wait, const Timing& timing) {
  const auto last = last_sign(member, timing);
  return last &&
         member.disk.same_read_issued >= *last + counted_by_clock(wait) + timing.beat_interval &&
         member.disk.silence.lasted(wait - disk_silent_after(timing));
}

// Keepers notice a hold one after another, and this host's may be the last.
bool volume_is_held(const Evidence& evidence, Instant now) {
  return std::ranges::any_of(evidence.members(), [&](HostId host) {
    const auto& member = evidence.of(host);
    return member.disk.slot && member.disk.slot->held != 0 &&
           member.slot_fresh(now, evidence.timing(), evidence.read_horizon());
  });
}

// The peer's newest beat came after the host fell silent, and lacks it on both links. It must name
// this host: a deaf peer misses everybody, and so does one whose bits were dropped because its
// wardom.toml names other members.
bool misses(const Evidence& evidence, const MemberEvidence& peer, HostId host, Instant now) {
  const auto& timing = evidence.timing();
  const auto last = evidence.of(host).last_activity();
  if (!last || !peer.heard(now, timing) || peer.beats.last_any() <= *last + timing.suspect_after)
    return false;
  const auto hears = peer.beats.newest->sees_mgmt | peer.beats.newest->sees_storage;
  return !hears.test(evidence.index_of(host)) && hears.test(evidence.index_of(evidence.self()));
}

// By a member whose beats do not arrive here.
bool heard_beyond_a_split(const Evidence& evidence, HostId host, Instant now) {
  const auto& timing = evidence.timing();
  return std::ranges::any_of(evidence.members(), [&](HostId other) {
    const auto& peer = evidence.of(other);
    if (other == host || other == evidence.self() || peer.heard(now, timing) ||
        !peer.slot_fresh(now, timing, evidence.read_horizon()) ||
        !peer.daemon_progresses(now, timing))
      return false;
    const auto& slot = peer.disk.slot;
    return slot && (slot->sees_mgmt | slot->sees_storage).test(evidence.index_of(host));
  });
}

// Why the hosts' own word is not enough; empty: it is.
std::string why_no_majority(const Evidence& evidence, HostId host, Instant now) {
  const auto& member = evidence.of(host);
  // Its Wardom may be waiting for the storage, or be stopped, while its guests run.
  if (member.last_activity() <= evidence.last_outage() ||
      (member.disk.slot && member.disk.slot->held != 0))
    return "it has not been heard since the state volume was away or held";
  const auto& beat = member.beats.newest;
  if (beat && beat->incarnation == member.incarnation() && (beat->restarting || beat->leaving))
    return "its wardomd was stopped in order";
  // Beats that had ended before its slot stopped say nothing of the host.
  const auto& timing = evidence.timing();
  if (member.heard_booting(now, timing) ||
      (member.disk.not_before && !member.daemon_progresses(*member.disk.not_before, timing)))
    return "its wardomd was not working when its slot stopped";
  if (heard_beyond_a_split(evidence, host, now))
    return "another member's slot says that it hears it";
  const auto& members = evidence.members();
  const auto missing = static_cast<std::size_t>(std::ranges::count_if(members, [&](HostId other) {
    if (other == evidence.self()) return !member.heard(now, timing);
    return other != host && misses(evidence, evidence.of(other), host, now);
  }));
  if (2 * missing > members.size()) return {};
  return "only " + std::to_string(missing) + " of " + std::to_string(members.size()) +
         " hosts say that they do not hear it";
}

}  // namespace

std::string why_not_due(const Evidence& evidence, HostId host, Instant now) {
  const auto& timing = evidence.timing();
  const auto wait = power_off_wait(timing);
  if (!silent_for(evidence.of(host), wait, timing))
    return "waiting until it has been silent for " + wardom::to_text(wait) +
           " (timing.power_off_after)";
  if (evidence.in_outage()) return "this host's heartbeats do not reach the state volume";
  return volume_is_held(evidence, now) ? "the state volume is held" : "";
}

std::string why_no_consent(const Evidence& evidence, HostId host, Instant now) {
  auto ring = evidence.disagrees(host);
  if (ring.empty() || is_pair(evidence)) return ring;
  const auto hosts = why_no_majority(evidence, host, now);
  return hosts.empty() ? hosts : hosts + ", and " + ring;
}

}  // namespace wardom::core
