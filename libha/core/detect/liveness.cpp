#include "libha/core/detect/liveness.hpp"

#include <algorithm>

#include "libha/core/model/guest_life.hpp"

namespace wardom::core {

const Incarnation& Liveness::newest_boot(HostId host) const {
  return host == evidence_.self() ? own_.incarnation : evidence_.of(host).incarnation();
}

Judgement Liveness::judgement(HostId host, Instant now) const {
  return judge(evidence_, host, condemned(host), volume_ok_, now);
}

bool Liveness::condemned(HostId host) const {
  const auto& incarnation = newest_boot(host);
  if (incarnation.is_none()) return false;
  const auto& issued = cell_.wanted().verdicts;
  return board_.verdict_on(host, incarnation) != nullptr ||
         std::any_of(issued.begin(), issued.end(), [&](const Verdict& verdict) {
           return verdict.host == host && verdict.incarnation == incarnation;
         });
}

bool Liveness::declared_dead(HostId host, const Incarnation& incarnation) const {
  const auto& issued = cell_.wanted().verdicts;
  return board_.verdict_on(host, incarnation) != nullptr ||
         std::any_of(issued.begin(), issued.end(), [&](const Verdict& verdict) {
           return verdict.host == host && verdict.incarnation.number >= incarnation.number;
         });
}

bool Liveness::is_current(HostId host, const Incarnation& incarnation, DaemonEpoch epoch) const {
  if (host == evidence_.self()) return incarnation == own_.incarnation && epoch == own_.epoch;
  if (!evidence_.has(host)) return false;  // removed from wardom.toml
  const auto& member = evidence_.of(host);
  if (member.incarnation().number > incarnation.number) return false;
  const auto& disk = member.disk;
  if (disk.slot && disk.incarnation == incarnation && disk.slot->daemon_epoch > epoch) return false;
  const auto& newest = member.beats.newest;
  return !newest || newest->incarnation != incarnation || newest->epoch <= epoch;
}

bool Liveness::ended(const Claim& claim) const {
  return !is_active(claim.entry->phase) || holder_is_dead(board_, claim) || handed_back(claim);
}

bool Liveness::owned(const GuestFacts& facts) const {
  return !std::all_of(facts.claims.begin(), facts.claims.end(),
                      [&](const Claim& claim) { return ended(claim); });
}

bool Liveness::needs_host(const GuestFacts& facts) const {
  return kept_running_by_wardom(facts) && !owned(facts);
}

bool kept_running_by_wardom(const GuestFacts& facts) {
  const Claim* newest = facts.newest();
  return newest != nullptr && newest->entry->wanted == Wanted::running &&
         newest->entry->manager == Manager::wardom && !newest->entry->xml.empty();
}

}  // namespace wardom::core
