#include "libha/core/detect/judge.hpp"

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/observed_bmcs.hpp"
#include "libha/core/detect/outlet_rules.hpp"
#include "libha/core/detect/witnesses.hpp"

namespace wardom::core {
namespace {

// The slot has grown since the links fell silent: not what was already under way, but new life.
bool slot_outlived_links(const MemberEvidence& member, const Timing& timing) {
  const auto last = member.beats.last_any();
  if (!member.disk.grew || !member.disk.timer_zero || !member.disk.not_before) return false;
  return !last || (*member.disk.timer_zero - *last > timing.disk_interval + timing.beat_interval &&
                   *member.disk.not_before - *last > timing.beat_interval);
}

Judgement judge_heard(const Evidence& evidence, const MemberEvidence& member, bool volume_ok,
                      Instant now) {
  const auto& timing = evidence.timing();
  const bool mgmt = member.link_fresh(Link::mgmt, now, timing);
  const bool storage = member.link_fresh(Link::storage, now, timing);
  if (!mgmt) return {HostState::mgmt_lost, "heard on the storage link only", {}};
  if (!storage) return {HostState::storage_lost, "heard on the management link only", {}};
  if (volume_ok && member.slot_stands(now, timing, evidence.read_horizon()))
    return {HostState::storage_cut, "heard on both links, but its disk heartbeat stands still",
            {}};
  return {HostState::alive, "heard on both links", {}};
}

Judgement judge_unheard(const Evidence& evidence, const MemberEvidence& member, bool volume_ok,
                        Instant now) {
  const auto& timing = evidence.timing();
  const auto& newest = member.beats.newest;
  if (volume_ok && newest && newest->restarting && newest->incarnation == member.incarnation() &&
      now - *member.beats.last_any() <= kRestartPatience &&
      !member.slot_stands(now, timing, evidence.read_horizon()))
    return {HostState::alive, "its wardomd has said that it stops, and may be back at once", {}};
  if (!volume_ok)
    return {HostState::unknown, "silent on both links, and the state volume cannot be read here",
            {}};
  if (member.slot_fresh(now, timing, evidence.read_horizon()) &&
      slot_outlived_links(member, timing)) {
    if (!member.daemon_progresses(now, timing))
      return {HostState::daemon_down, "its disk heartbeat lives, its wardomd does not", {}};
    const auto index = evidence.index_of(member.host);
    MemberSet others = member.disk.slot->sees_mgmt | member.disk.slot->sees_storage;
    others.reset(index);
    if (others.any())
      return {HostState::split, "silent on both links here; its slot lives and hears others", {}};
    return {HostState::isolated, "silent on both links; its slot lives and hears nobody", {}};
  }
  if (member.beats.newest && member.beats.newest->leaving &&
      member.beats.newest->incarnation == member.incarnation())
    return {HostState::left, "it said that it leaves, and had no protected guest", {}};
  const auto life = member.last_life();
  if (!life) return {HostState::unknown, "not heard of since this wardomd started", {}};
  return {HostState::suspect, "silent on both links and on disk", now - *life};
}

}  // namespace

std::string Judgement::because() const {
  return silent_for ? std::string(reason) + " for " + seconds_text(*silent_for) : reason;
}

const char* to_text(HostState state) {
  switch (state) {
    case HostState::unknown: return "unknown";
    case HostState::alive: return "alive";
    case HostState::daemon_down: return "daemon-down";
    case HostState::mgmt_lost: return "mgmt-lost";
    case HostState::storage_lost: return "storage-lost";
    case HostState::isolated: return "isolated";
    case HostState::split: return "split";
    case HostState::suspect: return "suspect";
    case HostState::storage_cut: return "storage-cut";
    case HostState::dead: return "dead";
    case HostState::maintenance: return "maintenance";
    case HostState::left: return "left";
  }
  return "?";
}

Judgement judge(const Evidence& evidence, HostId host, bool verdict, bool volume_ok, Instant now) {
  if (verdict) return {HostState::dead, "a stored verdict names its incarnation", {}};
  if (host == evidence.self()) return {HostState::alive, "this host", {}};
  const auto& member = evidence.of(host);
  if (member.heard(now, evidence.timing()))
    return judge_heard(evidence, member, volume_ok, now);
  if (member.disk.slot && member.disk.slot->state == SlotState::left)
    return {HostState::left, "it left the domain", {}};
  return judge_unheard(evidence, member, volume_ok, now);
}

namespace {

// By the host's own signs and one of its power devices.
PowerProof device_readings(const Evidence& evidence, HostId host, std::size_t device, Instant now) {
  const auto& member = evidence.of(host);
  const auto& timing = evidence.timing();
  const auto& power = member.readings_of(device);
  const auto* set = device == 0 ? nullptr : &member.outlets[device - 1];
  PowerProof proof;
  proof.device = device;
  proof.offs = power.offs;
  const auto life = member.last_life();
  if (set == nullptr && evidence.identities().of(host).disabled()) {
    proof.missing = "its BMC is another machine's and is disabled";
    return proof;
  }
  // Where nobody saw the host die, a BMC is believed that is shown to be its own, beside D of
  // silence (decision 0069). Both are known only of the boot whose slot was read.
  const bool own_bmc = set == nullptr && member.incarnation() == member.disk.incarnation &&
                       bmc_is_its_own(evidence, host);
  const bool long_silent = own_bmc && member.disk.longest_stood >= lease_silence(timing);
  if (!life && !long_silent) {
    proof.missing = own_bmc ? "no life sign seen before the silence, so its slot has to stay "
                              "silent for D before the BMC's word counts"
                            : "no life sign seen before the silence, so the BMC's word cannot be "
                              "weighed";
    return proof;
  }
  // Read `on` within the last poll period before the first missed sign (or after it): then the
  // BMC was answering, and telling the truth, while the host lived.
  const auto lived = member.last_activity();
  const bool watched =
      life && (set != nullptr
                   ? read_on_before(member, *set, timing)
                   : power.on_answered && *power.on_answered + bmc_word_lasts(timing) >= lived);
  proof.credible = !member.bmc_distrusted() && (watched || long_silent);
  // Silent for more than one interval, jitter included: a read *issued* so long after timer zero.
  proof.slot_silent = evidence.slot_stood(member, slot_misses_one(timing), now) &&
                      (watched || member.disk.silence.lasted(lease_silence(timing)));
  const bool life_older = life < power.first_off_asked;
  if (member.bmc_distrusted())
    proof.missing = member.outlets.empty()
                        ? "its BMC read off beside a life sign and is distrusted"
                        : "a power device of it read off beside a life sign, so all are distrusted";
  else if (member.heard(now, timing))
    proof.missing = "it is still heard";
  else if (proof.offs < 2 || !life_older)
    proof.missing = life_older && proof.offs == 1
                        ? "two readings off since the last life sign (now 1)"
                        : "two readings off since the last life sign (now 0)";
  else if (!proof.credible)
    proof.missing = "a reading on within the poll period before the first missed sign";
  else if (set != nullptr && is_contradicted(member, *set, timing))
    proof.missing = "its outlets read off, but another of its power devices reads on";
  else
    proof.reads_off = true;
  proof.complete = proof.reads_off && proof.slot_silent;
  if (proof.reads_off && !proof.slot_silent)
    proof.missing = watched ? "its slot silent for more than one heartbeat interval"
                            : "its slot silent for D, since nobody here saw it lose power";
  return proof;
}

// The first device that proves it; else the one that has read off most often.
PowerProof power_readings(const Evidence& evidence, HostId host, Instant now) {
  auto best = device_readings(evidence, host, 0, now);
  const auto sets = evidence.of(host).outlets.size();
  for (std::size_t device = 1; device <= sets && !best.complete; ++device)
    if (const auto next = device_readings(evidence, host, device, now);
        next.complete || next.offs > best.offs)
      best = next;
  return best;
}

}  // namespace

bool bmc_reads_off(const Evidence& evidence, HostId host, Instant now) {
  return device_readings(evidence, host, 0, now).reads_off;
}

bool bmc_is_credible(const Evidence& evidence, HostId host, Instant now) {
  return device_readings(evidence, host, 0, now).credible;
}

// A witness that reads off explains its own silence, if its own witnesses do not doubt that.
PowerProof power_proof(const Evidence& evidence, HostId host, Instant now) {
  auto proof = power_readings(evidence, host, now);
  if (!proof.complete) return proof;
  MemberSet explained;
  explained.set(evidence.index_of(host));
  auto missing = missing_witnesses(evidence, host, proof.device, now);
  while ((missing &= ~explained).any()) {
    std::size_t next = 0;
    while (!missing.test(next)) ++next;
    const HostId witness = evidence.members()[next];
    const auto theirs = power_readings(evidence, witness, now);
    if (!theirs.complete) {
      proof.complete = false;
      proof.missing = "a sign of life from every other host since its BMC read off, to show that "
                      "no other machine was powered off";
      proof.witness = witness;
      break;
    }
    explained.set(next);
    missing |= missing_witnesses(evidence, witness, theirs.device, now);
  }
  return proof;
}

}  // namespace wardom::core
