#include "libha/features/timeline/history/peer_signs.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "libha/core/base/host_text.hpp"
#include "libha/features/timeline/history/observation.hpp"

namespace wardom::history {
namespace {

constexpr std::size_t kBootsKept = 4;
constexpr Duration kLateWrite = std::chrono::milliseconds{500};

bool has_step(const runtime::Recovery* recovery, std::string_view name) {
  return recovery != nullptr && std::ranges::any_of(recovery->steps, [&](const auto& step) {
           return step.step.text() == name;
         });
}

}  // namespace

// A disk heartbeat may land just after its host has stopped, so the last beat counts unless
// heartbeats went on without beats.
std::optional<Instant> PeerSigns::Boot::last_sign() const {
  return heard && (!wrote || *wrote < *heard + kLateWrite) ? heard : wrote;
}

void PeerSigns::look(core::Now now) {
  const auto& evidence = loop_.member().evidence();
  for (const HostId host : evidence.members()) {
    if (host == evidence.self()) continue;
    update(host);
    if (auto& peer = peers_[host]; peer.suspicion) end_suspicion(host, peer, now);
  }
}

void PeerSigns::update(HostId host) {
  const auto& member = loop_.member().evidence().of(host);
  auto& boots = peers_[host].boots;
  if (const auto arrived = member.beats.last_any(); arrived && member.beats.newest) {
    auto& boot = boots[member.beats.newest->incarnation.number];
    if (boot.arrived != arrived) boot.heard = stalls_.earliest(*arrived);
    boot.arrived = arrived;
  }
  if (const auto& disk = member.disk; disk.grew && disk.not_before && disk.not_after) {
    auto& boot = boots[disk.incarnation.number];
    // One that was held up on its way does not show that the storage worked when it was issued.
    if (!boot.wrote || *disk.not_before - *disk.not_after < kLateWrite) {
      boot.wrote = std::min(*disk.not_before, *disk.not_after);
      boot.wrote_by = *disk.not_after;
    }
    boot.read = disk.shown_issued.value_or(boot.wrote_by);
  }
  while (boots.size() > kBootsKept) boots.erase(boots.begin());
}

void PeerSigns::end_suspicion(HostId host, Peer& peer, core::Now now) {
  const auto& suspicion = *peer.suspicion;
  const auto found = peer.boots.find(suspicion.boot);
  if (found == peer.boots.end()) return;
  const bool heard = found->second.heard > suspicion.since;
  if (!heard && !(found->second.wrote > suspicion.since)) return;
  record(loop_, Observation::heard_again, {host, {}, suspicion.recovery}, now.wall,
         core::host_text(host) +
             (heard ? " is heard again, after " + core::seconds_text(now.at - suspicion.last_sign)
                    : " is not heard, but alive: its disk heartbeat goes on"));
  peer.suspicion.reset();
}

void PeerSigns::amend(core::Note& note, core::Now now) {
  const auto& evidence = loop_.member().evidence();
  if (!evidence.has(note.host)) return;
  if (note.host != evidence.self()) update(note.host);
  if (note.step == core::Step::verdict || note.step == core::Step::storage_fenced)
    return explain_verdict(note, now);
  auto& peer = peers_[note.host];
  if (peer.boots.empty()) return;
  const auto& [number, boot] = *peer.boots.rbegin();
  if (note.step == core::Step::yielded) return explain_yield(note, boot, now);
  const auto last_sign = boot.last_sign();
  if (!last_sign) return;
  if (note.step == core::Step::last_sign) note.at = std::min(note.at, wall_time(*last_sign, now));
  if (note.step == core::Step::suspect)
    peer.suspicion = {note.recovery, number, now.at, *last_sign};
}

void PeerSigns::explain_verdict(const core::Note& verdict, core::Now now) {
  const auto& evidence = loop_.member().evidence();
  const Subject subject{verdict.host, {}, verdict.recovery};
  const auto name = core::host_text(verdict.host);
  auto& peer = peers_[verdict.host];
  peer.suspicion.reset();
  const bool dated =
      has_step(loop_.book().find(verdict.recovery), core::to_text(core::Step::last_sign));
  const auto found = peer.boots.find(verdict.boot.number);
  if (found == peer.boots.end()) {
    const bool own_present_boot =
        verdict.host == evidence.self() && verdict.boot == loop_.member().incarnation();
    if (!dated && previous_run_ && !own_present_boot)
      record(loop_, Observation::unwatched, subject, *previous_run_,
             "wardomd on " + core::host_text(evidence.self()) +
                 " does not run from here on; its successor never hears that boot of " + name);
    return;
  }
  const auto& boot = found->second;
  if (boot.heard && boot.wrote && std::min(*boot.heard, boot.read) - boot.wrote_by > kStorageStall)
    record(loop_, Observation::last_write, subject, wall_time(*boot.wrote, now),
           "the last disk heartbeat of " + name + ", which is heard on the network for another " +
               core::seconds_text(*boot.heard - *boot.wrote));
  const Instant last_sign = *boot.last_sign();
  const bool heard = boot.heard && now.at - *boot.heard <= evidence.timing().suspect_after;
  if (!dated && !heard)
    loop_.record({evidence.self(), verdict.recovery, wall_time(last_sign, now), verdict.host,
                  GuestId{}, "judge", core::Step::last_sign, "the last sign of life"});
}

// An isolated host's own steps arrive only when it is back.
void PeerSigns::explain_yield(const core::Note& yield, const Boot& boot, core::Now now) {
  if (!boot.heard || now.at - *boot.heard <= loop_.member().evidence().timing().suspect_after ||
      has_step(loop_.book().find(yield.recovery), to_text(Observation::last_heard)))
    return;
  const WallTime at = wall_time(*boot.heard, now);
  if (at < yield.at)
    record(loop_, Observation::last_heard, {yield.host, {}, yield.recovery}, at,
           core::host_text(yield.host) + " is last heard, on either network");
}

}  // namespace wardom::history
