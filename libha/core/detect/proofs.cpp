#include "libha/core/detect/proofs.hpp"

#include <algorithm>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/base/machine_guid.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/detect/majority.hpp"
#include "libha/core/model/no_lease.hpp"

namespace wardom::core {
namespace {

// A wait for silence: whether it is over, or when it is and what speaks against it.
struct Wait {
  bool over{false};
  std::optional<Instant> until;  // nullopt: it cannot end by itself
  const char* missing{nullptr};  // then why
};

// As why_not_asked(), of a host of another domain.
const char* why_guardian_not_asked(const Evidence& evidence, const Slot& slot) {
  if (slot.guardian == DomainId{} || slot.guardian != evidence.observing_domain())
    return "it may ride out an outage of the volume without a grant from this domain";
  if (!evidence.asked_since())
    return "another host of this domain does not count this host yet, and may grant in its place";
  return nullptr;
}

// Why a host that may outlive its window would do so without asking this one; null: it would not.
const char* why_not_asked(const Evidence& evidence, const MemberEvidence& member,
                          const Slot& slot) {
  if (evidence.self() == kNoHost) return why_guardian_not_asked(evidence, slot);
  if (!evidence.asked_since())
    return "this host has not been one of the domain lock's proposers for long enough, so that "
           "host may live through an outage of the volume without asking it";
  // An off reading names no directory, so that host may never have learned of a change.
  const auto& terms = slot.majority;
  if (terms.directory != 0 && !evidence.is_own_directory(terms.directory))
    return "its slot names other proposers of the domain lock than this host knows, so it may live "
           "through an outage of the volume without asking this host";
  // What that very daemon, or a later one, has said since is newer than its slot.
  const auto& told = member.knows_me;
  const bool knows = told && told->incarnation == member.disk.incarnation &&
                     told->epoch >= slot.daemon_epoch;
  if (knows) return nullptr;
  if (terms.directory != 0 && !member.disk.knows_machines)
    return "a machine of the domain is new since its last heartbeat, and it may live through an "
           "outage of the volume while the old machine's BMC reads off";
  if (member.disk.twin_damaged)
    return "one extent of its slot cannot be read, and may name this host as one that it does not "
           "ask before it lives through an outage of the volume";
  if (std::find(slot.unasked.begin(), slot.unasked.end(), evidence.self()) == slot.unasked.end())
    return nullptr;
  return "it held this host for dead when it was last seen, and may live through an outage of the "
         "volume without asking it";
}

// By its slot it is one of two hosts, and may live on a long grant (member/long_grants.hpp).
bool takes_long_grants(const Evidence& evidence, const MemberEvidence& member, const Slot& slot) {
  return member.disk.speaks.newest >= kFourthLevel &&
         slot.majority.directory == pair_digest(evidence.self(), member.host);
}

// Silence counts from the completion of one read to the issue of another, D apart: whatever the
// host wrote before the first was seen by it, and whatever it wrote in between would be seen by
// the second.
//
// A host that may outlive its window by grants (outage.hpp) is timed only by whom it asks for one,
// and by that one from the moment at which it knew. extensible: by a majority, on `slot`'s terms.
Wait wait_for(SlotEvidence::Silence silence, Duration d, const Evidence& evidence,
              const MemberEvidence& member, const Slot& slot, bool extensible, Instant now) {
  Wait wait;
  if (slot.rides_out) {
    wait.missing = why_not_asked(evidence, member, slot);
    if (wait.missing != nullptr) return wait;
    if (silence.since) silence.since = std::max(silence.since, evidence.asked_since());
    // Until it knew this boot it may have left it out, and lived on by what others granted, or by
    // nobody's grant: only what came later was to be asked for here.
    if (silence.since && member.knows_me)
      silence.since = std::max(*silence.since, member.knows_since);
    if (extensible && silence.since && *silence.since < member.promised_until &&
        takes_long_grants(evidence, member, slot))
      silence.since = member.promised_until;
  }
  if (!evidence.observer_fit()) {
    wait.missing = "this host's own reads and heartbeats of the state volume, without which it "
                   "cannot time another's silence";
    return wait;
  }
  if (extensible)
    d += majority_delay(evidence, member, slot, d, silence.since.value_or(now),
                        silence.seen_issued.value_or(now));
  wait.until = silence.since.value_or(now) + d;
  wait.over = silence.lasted(d);
  return wait;
}

// The lease of the boot that the slot shows now. What ends it ends all earlier boots.
Wait newest_lease(const Evidence& evidence, const MemberEvidence& member, Instant now) {
  const auto& disk = member.disk;
  const auto d = published_lease(*disk.slot, evidence.timing());
  if (!d) return {false, {}, "its slot publishes no lease that could expire"};
  const bool idle = says(*disk.slot, NoLease::idle);
  if (idle && disk.twin_damaged)
    return {false, {}, "one extent of its slot cannot be read, and may say that it is not idle"};
  if (evidence.self() == kNoHost && disk.twin_damaged && disk.slot->guardian != DomainId{})
    return {false, {}, "one extent of its slot cannot be read, and may name another guardian"};
  // A host that speaks has not been reset, whatever its slot says: its watchdog has failed. Nothing
  // rests on the reset of an idle one.
  if (!idle && member.heard(now, evidence.timing()) &&
      member.beats.newest->incarnation.number <= disk.incarnation.number)
    return {false, {}, "it is still heard"};
  return wait_for(disk.silence, *d, evidence, member, *disk.slot, true, now);
}

// Without a DMI UUID of its own, the keeper may run on other hardware with a copy of the system.
bool follows_own_boot(const Slot& slot) {
  return slot.follows_own_boot && !is_placeholder_guid(slot.dmi_uuid);
}

// A boot before the one that the slot shows. A keeper takes a slot over only from its own machine's
// earlier boot, or after D of silence (agents/keeper/join.hpp): this host waits for D of its own
// besides. Where it never saw the earlier boot's slot, that boot's values are taken to have been
// those of the present one, and no shorter than the profile's.
Wait earlier_lease(const Evidence& evidence, const MemberEvidence& member,
                   const Incarnation& incarnation, Instant now) {
  const auto& disk = member.disk;
  const auto& timing = evidence.timing();
  if (member.heard(now, timing) &&
      member.beats.newest->incarnation.number <= incarnation.number)
    return {false, {}, "it is still heard"};
  const bool seen = disk.earlier && disk.earlier->incarnation == incarnation;
  auto d = published_lease(seen ? disk.earlier->slot : *disk.slot, timing);
  if (!d)
    return {false, {}, seen ? "the slot of that boot published no lease that could expire"
                            : "its slot publishes no lease that could expire"};
  if (!seen) d = std::max(*d, lease_silence(timing));
  // No majority keeps a boot alive whose machine has booted again.
  return wait_for(disk.later_boot, *d, evidence, member, seen ? disk.earlier->slot : *disk.slot,
                  !follows_own_boot(*disk.slot), now);
}

// Its beats are of an earlier boot than its slot.
bool is_heard_behind_slot(const MemberEvidence& member, const Timing& timing, Instant now) {
  return member.heard(now, timing) && !member.beats.newest->incarnation.is_none() &&
         member.beats.newest->incarnation.number < member.disk.incarnation.number;
}

// The keeper of a later boot says so. This serves where nobody has watched the earlier boot end.
bool rebooted_unwatched(const Evidence& evidence, const MemberEvidence& member,
                        const Incarnation& incarnation) {
  const auto& disk = member.disk;
  return incarnation.number < disk.incarnation.number && follows_own_boot(*disk.slot) &&
         !member.announced.go_elsewhere() && evidence.observer_fit() &&
         disk.later_boot.lasted(disk_silent_after(evidence.timing()));
}

std::string power_detail(const MemberEvidence& member, const PowerProof& proof) {
  const auto device =
      proof.device == 0 ? "BMC" : "outlets " + member.outlets[proof.device - 1].settings.name;
  return device + " read off " + std::to_string(proof.offs) +
         " times, no life sign since the first, slot silent";
}

std::optional<ProofAbout> without_waiting(const MemberEvidence& member,
                                          const Incarnation& incarnation, const PowerProof& power,
                                          bool earlier_heard) {
  const auto& disk = member.disk;
  ProofAbout about;
  if (member.released && incarnation.number <= member.released->number) {
    about.proof = Proof::released;
    about.detail = "its own word, recorded there first: incarnation " + to_text(*member.released) +
                   " holds no guest any more, and starts none";
    return about;
  }
  if (disk.rebooted && incarnation.number <= disk.rebooted->number && !earlier_heard) {
    about.proof = Proof::rebooted;
    about.detail = "the same machine runs as incarnation " + to_text(disk.incarnation) +
                   ", booted after the last sign of " + to_text(*disk.rebooted);
    return about;
  }
  if (const auto& next = member.successor;
      next && next->same_machine && incarnation.number <= next->of.number) {
    about.proof = Proof::rebooted;
    about.detail = "the same machine answers from another boot than that of " + to_text(next->of);
    return about;
  }
  if (incarnation.number <= member.incarnation().number && power.complete) {
    about.proof = Proof::power_off;
    about.detail = power_detail(member, power);
    return about;
  }
  const auto& word = member.operator_word;
  if (word && incarnation.number <= word->incarnation.number) {
    about.proof = Proof::operator_word;
    about.detail = "seen off, says " + word->by;
    return about;
  }
  return std::nullopt;
}

}  // namespace

std::string ProofAbout::missing() const {
  if (stands()) return {};
  if (lacks.power_off == nullptr) return "it has never been seen on the state volume";
  return std::string("power-off: ") + lacks.power_off + "; lease-expired: " +
         (lacks.lease != nullptr
              ? lacks.lease
              : "its lease expires in " + seconds_text(lacks.lease_left) + " if it stays silent");
}

const char* to_text(Proof proof) {
  switch (proof) {
    case Proof::none: return "none";
    case Proof::power_off: return "power-off";
    case Proof::lease_expired: return "lease-expired";
    case Proof::rebooted: return "rebooted";
    case Proof::released: return "released";
    case Proof::operator_word: return "operator";
  }
  return "?";
}

std::optional<Duration> published_lease(const Slot& slot, const Timing& timing) {
  const std::chrono::milliseconds t_f{slot.t_f_ms};
  const std::chrono::milliseconds w{slot.w_ms};
  // An idle host's window ends as any other, without a reset (decision 0039).
  if (says(slot, NoLease::idle) && t_f == timing.feed_window) return lease_silence(timing);
  if (slot.state == SlotState::left || slot.t_f_ms == 0 || slot.w_ms == 0) return std::nullopt;
  if (t_f != timing.feed_window) return std::nullopt;
  return lease_silence(t_f, w);
}

bool asks_this_host(const Evidence& evidence, const MemberEvidence& member) {
  return member.disk.slot && why_not_asked(evidence, member, *member.disk.slot) == nullptr;
}

std::string life_sign_on_links(const Evidence& evidence, HostId host, Instant now) {
  const auto& timing = evidence.timing();
  const auto& member = evidence.of(host);
  if (host == evidence.self()) return "it is this very host";
  if (member.heard(now, timing)) return "its heartbeats arrive here";
  const auto index = evidence.index_of(host);
  for (HostId other : evidence.members()) {
    const auto& peer = evidence.of(other);
    if (other == host || !peer.heard(now, timing)) continue;
    const auto& newest = *peer.beats.newest;
    if (newest.sees_mgmt.test(index) || newest.sees_storage.test(index))
      return host_text(other) + " hears it";
  }
  return {};
}

std::string life_sign(const Evidence& evidence, HostId host, Instant now) {
  if (auto sign = life_sign_on_links(evidence, host, now); !sign.empty()) return sign;
  if (!evidence.observer_fit())
    return "this host cannot read the state volume, so it cannot tell whether that host writes";
  const auto& member = evidence.of(host);
  // It has written only a copy of the volume.
  if (member.announced.go_elsewhere() && !member.disk.slot && member.disk.empty_issued) return {};
  return member.disk.silence.lasted(disk_silent_after(evidence.timing()))
             ? ""
             : "its disk heartbeat has not been seen silent for long enough";
}

bool may_use_other_copy(const Evidence& evidence, HostId host, Instant now) {
  const auto writes_here = [&](HostId one) {
    return one == evidence.self() || evidence.of(one).disk.grew;
  };
  const auto is_unseen = [&](HostId one) {
    const auto& member = evidence.of(one);
    const auto& slot = member.disk.slot;
    // A wardomd that is heard without a keeper tells that the host holds no lease on any copy.
    return !writes_here(one) && slot && slot->state != SlotState::left && !member.dead_since &&
           member.power.on_asked > member.power.off_asked &&
           !member.heard_booting(now, evidence.timing());
  };
  return is_unseen(host) && std::ranges::count_if(evidence.members(), is_unseen) >=
                                std::ranges::count_if(evidence.members(), writes_here);
}

bool died_unrecorded(const Evidence& evidence, HostId host, const Incarnation& incarnation) {
  const auto& member = evidence.of(host);
  const auto& disk = member.disk;
  const bool newest = disk.slot && disk.incarnation == incarnation;
  if (!newest && !(disk.earlier && disk.earlier->incarnation == incarnation)) return false;
  const auto& slot = newest ? *disk.slot : disk.earlier->slot;
  if (const auto& beat = member.beats.newest;
      beat && beat->incarnation == incarnation && beat->level >= kFourthLevel && !beat->volume_ok &&
      beat->table_sequence == Sequence{})
    return true;
  if (slot.held == 0) return slot.daemon_progress == 0;
  const auto heard = member.beats.last_any();
  return !newest || !heard || *heard + disk_silent_after(evidence.timing()) < disk.not_after;
}

ProofAbout proof_about(const Evidence& evidence, HostId host, const Incarnation& incarnation,
                       Instant now) {
  const auto* member = evidence.find(host);
  ProofAbout about;
  if (member == nullptr || incarnation.is_none()) return about;
  if (member->earlier_boot_heard(now, evidence.timing())) {
    about.lacks.power_off = about.lacks.lease =
        "an earlier boot is heard beside a later one, so two machines may have its host id";
    return about;
  }
  const auto power = power_proof(evidence, host, now);
  const bool earlier_heard = is_heard_behind_slot(*member, evidence.timing(), now);
  if (auto proved = without_waiting(*member, incarnation, power, earlier_heard)) return *proved;
  const auto& disk = member->disk;
  Wait lease{false, {}, "its slot has not been read"};
  const bool on_volume = disk.slot && incarnation.number <= disk.incarnation.number;
  if (on_volume) {
    lease = newest_lease(evidence, *member, now);
    // Another domain's hosts have power when only they have lost the volume. Guard asks of its own.
    if (lease.until && evidence.self() != kNoHost && may_use_other_copy(evidence, host, now))
      lease = {false, {}, "it has power, and has not written this state volume since wardomd "
                          "started here; one of the two hosts may use a copy of the volume"};
    if (!lease.over && incarnation.number < disk.incarnation.number)
      lease = earlier_lease(evidence, *member, incarnation, now);
    if (member->announced.go_elsewhere())
      lease = {false, {}, "it has written heartbeats that the state volume here lacks; one of the "
                          "two hosts may use a copy of the volume"};
  }
  if (lease.over && incarnation.number == disk.incarnation.number &&
      says(*disk.slot, NoLease::idle)) {
    about.proof = Proof::released;
    about.detail = "it was idle, and its slot has stood still for longer than D: it held no guest, "
                   "and this incarnation starts none any more";
    return about;
  }
  if (lease.over) {
    about.proof = Proof::lease_expired;
    about.detail = "its slot, read here without an increase for longer than D, shows that its "
                   "lease has expired";
    return about;
  }
  if (!lease.until && !earlier_heard && rebooted_unwatched(evidence, *member, incarnation)) {
    about.proof = Proof::rebooted;
    about.detail = "the same machine runs as incarnation " + to_text(disk.incarnation) +
                   ", whose keeper found its earlier boot in the slot";
    return about;
  }
  about.lease_expires = lease.until;
  about.lacks = {power.missing, lease.missing, lease.until.value_or(now) - now};
  return about;
}

}  // namespace wardom::core
