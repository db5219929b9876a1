#include "libha/core/detect/evidence.hpp"

#include <algorithm>
#include <cassert>
#include <limits>
#include <utility>

#include "libha/core/base/digest.hpp"
#include "libha/core/base/machine_guid.hpp"

namespace wardom::core {

std::optional<Instant> BeatEvidence::last_any() const {
  return std::max(last[0], last[1]);  // nullopt is lower than any instant
}

namespace {

// A host that gives signs of life so long after a power-off has outlived it.
constexpr Duration kPowerOffActsWithin = std::chrono::seconds{60};

// SlotEvidence::not_after of `next`, read just now. Clocks of two hosts are not compared, only
// durations; rates may differ by twice the clock error.
Instant issued_by(const SlotEvidence& before, const Slot& next, Instant now) {
  const auto then = before.slot->raw_ns;
  if (then == 0 || next.raw_ns <= then) return now;
  const auto most = static_cast<std::uint64_t>((now - *before.not_after).count());
  const Duration between{static_cast<std::int64_t>(std::min(next.raw_ns - then, most))};
  return std::min(now, *before.not_after + counted_by_clock(counted_by_clock(between)));
}

void forget_readings(PowerEvidence& power) {
  power.last = Power::unknown;
  power.on_answered = power.first_off_asked = power.off_since = power.unanswered_since =
      std::nullopt;
  power.offs = 0;
}

template <class Visit>
void each_device(MemberEvidence& member, Visit visit) {
  visit(member.power);
  for (auto& set : member.outlets) visit(set.readings);
}

void end_off_run(PowerEvidence& power) {
  power.offs = 0;
  power.first_off_asked.reset();
}

void forget_off(PowerEvidence& power) { power.off_since.reset(); }

void note_answer(PowerEvidence& evidence, Power power, const std::string& error, Instant asked,
                 Instant now) {
  evidence.last = power;
  evidence.error = error;
  evidence.last_answered = now;
  evidence.asked = asked;
}

// Of the answer that was noted last. life: the host's last sign.
void weigh_answer(PowerEvidence& evidence, std::optional<Instant> life, Instant asked,
                  Instant now) {
  if (evidence.last != Power::unknown)
    evidence.unanswered_since.reset();
  else if (!evidence.unanswered_since)
    evidence.unanswered_since = asked;
  switch (evidence.last) {
    case Power::unknown:
      return;  // says nothing either way: neither ends a run of "off" nor adds to it
    case Power::on:
      evidence.on_answered = now;
      evidence.on_asked = asked;
      forget_off(evidence);
      end_off_run(evidence);
      return;
    case Power::off:
      // A reading that was asked while the host still lived, and answered after its last sign, must
      // not stand at the head of the run: then no later reading could complete the proof.
      if (life && evidence.offs > 0 && *evidence.first_off_asked <= *life) evidence.offs = 0;
      if (evidence.offs == 0) evidence.first_off_asked = asked;
      if (!evidence.off_since) evidence.off_since = now;
      evidence.off_asked = asked;
      ++evidence.offs;
      return;
  }
}

}  // namespace

std::optional<Instant> MemberEvidence::last_life() const {
  const auto grown = disk.grew ? disk.timer_zero : std::optional<Instant>{};
  return std::max({beats.last_any(), grown, domain_heard});
}

void SlotEvidence::Silence::seen(Instant issued, Instant completed) {
  if (since)
    seen_issued = std::max(seen_issued.value_or(issued), issued);
  else
    since = completed;
}

void SlotEvidence::Silence::leave_out(Duration stall, Instant now) {
  if (since) since = std::min(*since + stall, now);
  seen_issued.reset();
}

bool MemberEvidence::slot_stands(Instant now, const Timing& timing, Duration horizon) const {
  if (!disk.timer_zero || !disk.shown) return false;
  return disk.stood() > disk_silent_after(timing) || now - *disk.shown > horizon ||
         disk.silence.lasted(disk_silent_after(timing) + Duration{1});  // over stalls
}

Evidence::Evidence(std::vector<HostId> members, HostId self, Timing timing)
    : members_(std::move(members)), self_(self), timing_(timing) {
  for (HostId host : members_) {
    MemberEvidence member;
    member.host = host;
    places_.resize(std::max<std::size_t>(places_.size(), host.value + 1u), kNoPlace);
    places_[host.value] = static_cast<std::uint8_t>(table_.size());
    table_.push_back(member);
  }
}

MemberEvidence& Evidence::at(HostId host) { return const_cast<MemberEvidence&>(of(host)); }

std::size_t Evidence::index_of(HostId host) const {
  if (!has(host)) std::abort();
  return places_[host.value];
}

// A sign of life after a reading "off" ends that run of readings. Long after the first of them,
// where nothing that was under way can explain it, it also shows that the BMC does not tell the
// truth. (The first: a liar that is asked often must not look fresh each time.) Under way may be a
// datagram, also one that waited here for as long as this host can be inattentive without a stall;
// and a block for `late` besides. `not_before`: the sign came no earlier than that.
void Evidence::note_life(MemberEvidence& member, Instant not_before, Duration late) {
  auto& power = member.power;
  const auto under_way =
      timing_.suspect_after + 2 * timing_.disk_interval + bmc_word_lasts(timing_) + late;
  each_device(member, [&](PowerEvidence& device) {
    if (device.off_since && device.last == Power::off && not_before - *device.off_since > under_way)
      note_lie(member);
    end_off_run(device);
  });
  if (power.off_ordered && not_before - power.off_ordered->last > kPowerOffActsWithin)
    power.off_ordered.reset();
  if (member.operator_word &&
      member.incarnation().number <= member.operator_word->incarnation.number)
    member.operator_word.reset();
}

void Evidence::note_lost_hosts(const Beat& before, const Beat& beat, Instant now) {
  const auto lost =
      (before.sees_mgmt | before.sees_storage) & ~(beat.sees_mgmt | beat.sees_storage);
  for (std::size_t i = 0; lost.any() && i < table_.size(); ++i)
    if (lost.test(i)) table_[i].lost_by_peer = now;
}

// A host that resumes may restart its wardomd, whose beats then cannot tell how long it was away.
void Evidence::note_return(MemberEvidence& member, Instant now) const {
  const auto life = member.last_life();
  const auto silent = disk_silent_after(timing_);
  if (life && now - *life > silent && member.disk.stood() > silent) member.gap = {*life, now};
}

void Evidence::note_lie(MemberEvidence& member) {
  auto& power = member.power;
  power.lied = true;
  const auto boot = member.incarnation().number;
  if (power.lied_in < boot)
    power.lied_in = boot, power.turn = 1;
  else if (power.lied_in == boot && power.turn % 2 == 0)
    ++power.turn;
}

void Evidence::note_released(MemberEvidence& member, const Incarnation& incarnation) {
  if (incarnation.is_none()) return;
  if (!member.released || member.released->number < incarnation.number)
    member.released = incarnation;
}

// What a BMC said about an earlier boot neither convicts nor acquits it now.
void Evidence::new_boot(MemberEvidence& member) {
  member.power.lied = false;
  member.dead_since.reset();
  // A host that boots while a device reads off confirms that the device is another's.
  each_device(member, [](PowerEvidence& device) {
    if (device.last != Power::off) device.silenced = kNoHost;
  });
  member.power.off_ordered.reset();
  each_device(member, forget_off);
  each_device(member, end_off_run);
  for (auto& set : member.outlets) set.switched.reset();
}

void Evidence::weigh_anew(MemberEvidence& member) {
  new_boot(member);
  each_device(member, [](PowerEvidence& device) { device.on_answered.reset(); });
}

// The proof `rebooted` (docs/reference/proofs.md): a higher number of the same machine, and the
// earlier boot silent for at least as long as the new one is up. Clocks of two hosts are not
// compared, only durations; rates may differ by twice the clock error.
void Evidence::note_reboot(MemberEvidence& member, const CellSeen& cell, const Slot& slot,
                           Instant now) {
  const auto& old = *member.disk.slot;
  const bool same_machine = !slot.machine_id.is_zero() && slot.machine_id == old.machine_id &&
                            slot.dmi_uuid == old.dmi_uuid && slot.boot_id != old.boot_id;
  if (!same_machine || slot.raw_ns == 0) return;
  // It may be a copy of the system on other hardware; a lease settles that.
  if (old.w_ms != 0 && is_placeholder_guid(slot.dmi_uuid)) return;
  // Of a slot that is read in turn, the last heartbeat may be long after the last one seen.
  if (member.disk.read_in_turn && member.disk.stood() == Duration::zero()) return;
  Instant last = *member.disk.timer_zero;
  for (const auto& beat : member.beats.last)
    if (beat && member.beats.newest->incarnation.number < cell.incarnation.number)
      last = std::max(last, *beat);
  const auto up = Duration{static_cast<std::int64_t>(slot.raw_ns)};
  if (now - last >= up + up * 2 * kClockErrorPercent / 100)
    member.disk.rebooted = member.disk.incarnation;
}

void Evidence::on_stall(Instant now, Duration length) {
  stall_ended_ = now;
  // Stalls that follow one another do not keep an observer from being found unfit.
  resumes_by_ = observer_fit_ ? now + volume_patience(timing_) : resumes_by_ + length;
  if (asked_since_) asked_since_ = std::min(*asked_since_ + length, now);
  for (auto& member : table_) {
    each_device(member, [&](PowerEvidence& device) {
      // In an outage no later reading on can make up for it, and the off readings are grants.
      if (device.last != Power::off || !in_outage()) device.on_answered.reset();
      end_off_run(device);
      forget_off(device);
    });
    if (member.disk.timer_zero) member.disk.timer_zero = now;
    member.disk.same_read_issued.reset();
    member.disk.silence.leave_out(length, now);
    member.disk.later_boot.leave_out(length, now);
    member.knows_since = std::min(member.knows_since + length, now);
    member.abstention.on_stall(now, length);
    if (member.dead_since) member.dead_since = std::min(*member.dead_since + length, now);
  }
}

void Evidence::set_directory(std::vector<HostId> hosts, const MajorityTerms& terms) {
  directory_ = std::move(hosts);
  majority_terms_ = terms;
  digest_machines();
}

void Evidence::digest_machines() {
  majority_terms_.machines = 0;
  if (majority_terms_.directory == 0 || !of(self_).disk.slot) return;
  Digest machines;
  for (const HostId host : directory_) {
    const auto* member = find(host);
    if (member == nullptr || !member->disk.slot) continue;
    const Slot& slot = *member->disk.slot;
    const auto& id = is_placeholder_guid(slot.dmi_uuid) ? slot.machine_id : slot.dmi_uuid;
    for (const auto byte : id.bytes) machines.byte(byte);
  }
  majority_terms_.machines = machines.value();
  for (auto& member : table_) note_machines_known(member.disk);
}

void Evidence::note_machines_known(SlotEvidence& disk) const {
  const auto own = majority_terms_.machines;
  if (own != 0 && disk.slot && disk.slot->majority.machines == own) disk.knows_machines = true;
}

void Evidence::time_anew(MemberEvidence& member) {
  member.disk.silence = {};
  member.disk.later_boot = {};
}

void Evidence::set_read_horizon(Duration horizon, bool in_turn) {
  read_horizon_ = horizon;
  if (table_.front().disk.read_in_turn == in_turn) return;
  for (auto& member : table_) member.disk.read_in_turn = in_turn;
}

void Evidence::on_observer(bool fit) {
  observer_fit_ = fit;
  if (fit) return;
  resumes_by_ = {};
  for (auto& member : table_) time_anew(member);
}

void Evidence::set_own(const Incarnation& incarnation) {
  if (own_ == incarnation) return;
  own_ = incarnation;
  for (auto& member : table_) member.knows_me.reset();
  former_slots_.clear();
}

bool Evidence::slot_stood(const MemberEvidence& member, Duration least, Instant now) const {
  const auto stalled = storage_stalled(now);
  const auto& disk = member.disk;
  if (disk.stood() <= least) return false;
  return !stalled || disk.same_read_issued > *stalled + disk_silent_after(timing_) ||
         heartbeats_.three_stalls_ended(disk.timer_zero, disk.same_read_issued);
}

void Evidence::grant(HostId host) {
  if (has(host)) time_anew(at(host));
}

void Evidence::grant_domain(Instant now) {
  for (auto& member : table_) {
    time_anew(member);
    member.domain_heard = now;
  }
}

void Evidence::on_heard_elsewhere(HostId host, Instant now) {
  at(host).domain_heard = now;
  note_life(at(host), now, {});
}

namespace {

// Apart from the sequences that grow by themselves.
bool same_words(const Beat& a, const Beat& b) {
  return a.incarnation == b.incarnation && a.epoch == b.epoch && a.run == b.run &&
         a.config_digest == b.config_digest && a.sees_mgmt == b.sees_mgmt &&
         a.sees_storage == b.sees_storage && a.sees_disk == b.sees_disk &&
         a.decision_sequence == b.decision_sequence && a.table_sequence == b.table_sequence &&
         a.ballot_sequence == b.ballot_sequence && a.given_up == b.given_up &&
         a.volume_ok == b.volume_ok && a.hypervisor_ok == b.hypervisor_ok &&
         a.leaving == b.leaving && a.restarting == b.restarting && a.released == b.released &&
         a.load == b.load &&
         a.request == b.request && a.request_under == b.request_under && a.ring == b.ring &&
         a.cleared == b.cleared && a.device_digest == b.device_digest && a.word == b.word &&
         a.bmcs.sessions == b.bmcs.sessions && a.bmcs.crowded == b.bmcs.crowded &&
         a.bmcs.waits == b.bmcs.waits && a.announcements == b.announcements;
}

// So many may be acknowledged at the two ends of a silence on the links and on the volume.
constexpr std::uint64_t kGapHeartbeats = 3;

// A beat names its sender's newest acknowledged heartbeat. So it left after the issue of any read
// that did not show that one yet.
std::optional<Instant> sent_after(const Beat& beat, const SlotEvidence& disk) {
  if (beat.incarnation != disk.incarnation || disk.twin_damaged ||
      beat.slot_sequence < disk.sequence)
    return std::nullopt;
  return beat.slot_sequence > disk.sequence ? disk.shown_issued : disk.not_before;
}

// Only a sequence that grows counts, and of one run: replays must not hold proofs back.
void note_earlier_boot(BeatEvidence& beats, const Beat& beat, Instant now) {
  auto& earlier = beats.earlier_boot;
  if (!earlier) earlier = {beat.run, beat.sequence};
  if (beat.run == earlier->run && beat.sequence > earlier->sequence)
    earlier = {beat.run, beat.sequence, now};
}

// Apart from what tells that time passes there.
bool same_words(const Slot& a, const Slot& b) {
  Slot now = b;
  now.raw_ns = a.raw_ns;
  now.daemon_progress = a.daemon_progress;
  now.load = a.load;
  return a == now;
}

}  // namespace

std::optional<Instant> echoed_time(const Beat& beat, const Incarnation& own, Instant now) {
  const auto echo = beat.word.echo;
  const bool of_this_boot = !own.is_none() && beat.word.knows == own.number && echo <= now;
  return of_this_boot && echo != Instant{} ? std::optional(echo) : std::nullopt;
}

void Evidence::recall(const JournalHost& known, Instant now) {
  auto& member = at(known.host);
  member.recalled = known;
  if (known.on_other_copy) member.announced.recall_going_elsewhere();
  if (!known.knows_me_in.is_none()) {
    member.knows_me = {known.knows_me_in, known.knows_me_epoch};
    member.knows_since = now;
  }
  if (!known.slot_boot.is_none()) identities_.set_dmi(known.host, known.dmi_uuid);
  on_lying_bmc({known.host, known.bmc_lied_in, known.bmc_turn});
}

void Evidence::forget_recalled() {
  for (auto& member : table_) {
    member.recalled = {};
    member.announced = {};
    member.knows_me.reset();
    member.power.lied_in = member.power.turn = 0;
  }
  own_directories_.clear();
}

void Evidence::note_turn(Instant now) {
  if (now - std::exchange(last_turn_, now) > disk_silent_after(timing_) / 2) attentive_since_ = now;
}

BeatNews Evidence::on_beat(const Beat& beat, Instant now) {
  note_turn(now);
  if (!has(beat.from) || beat.from == self_) return BeatNews::none;
  auto& member = at(beat.from);
  auto& beats = member.beats;
  const auto link = static_cast<std::size_t>(beat.link);
  const bool replayed =
      std::find(beats.past_runs.begin(), beats.past_runs.end(), beat.run) != beats.past_runs.end();
  const bool older_boot =
      beats.newest && beat.incarnation.number < beats.newest->incarnation.number;
  if (beat.run == 0 || replayed || older_boot ||
      (beat.run == beats.run && beat.sequence <= beats.sequence[link])) {
    ++beats.stale;
    // Of a wardomd that has no keeper: one that is set back, perhaps.
    if (beat.incarnation.is_none() && beat.run != 0 && !replayed) {
      member.foreign_speaks = beat.speaks;
      member.boots = now;
    }
    if (older_boot && !beat.incarnation.is_none()) note_earlier_boot(beats, beat, now);
    return BeatNews::none;
  }
  const bool same = beats.newest && same_words(*beats.newest, beat) &&
                    member.link_fresh(beat.link, now, timing_) && member.power.offs == 0;
  // Not if this host has stalled, or the member's heartbeats went on meanwhile.
  if (const auto last = beats.last_any();
      beat.run == beats.run && last >= attentive_since_ &&
      now - *last > disk_silent_after(timing_) &&
      beat.slot_sequence.value <= beats.newest->slot_sequence.value + kGapHeartbeats)
    member.gap = {*last, now};
  if (beat.run != beats.run && beat.incarnation == member.incarnation()) note_return(member, now);
  const auto sent = std::max(sent_after(beat, member.disk), echoed_time(beat, own_, now));
  member.abstention.on_beat(beat, sent, now);
  if (beats.newest && !beats.newest->incarnation.is_none() &&
      beat.incarnation.number > beats.newest->incarnation.number)
    beats.earlier_boot = {beats.run, std::ranges::max(beats.sequence)};
  if (beat.run != beats.run) {
    if (beats.run != 0) {
      beats.past_runs[beats.past_at] = beats.run;
      beats.past_at = (beats.past_at + 1) % beats.past_runs.size();
    }
    beats.run = beat.run;
    beats.sequence = {};
  }
  if (beat.incarnation.number > member.incarnation().number) {
    new_boot(member);
    member.boot_seen = now;
  }
  beats.sequence[link] = beat.sequence;
  beats.last[link] = now;
  member.foreign_speaks.reset();
  if (!same && beats.newest && beats.newest->run == beat.run)
    note_lost_hosts(*beats.newest, beat, now);
  beats.newest = beat;
  if (beat.leaving)
    member.left = beat.incarnation;
  else if (member.left == beat.incarnation)
    member.left.reset();
  if (beat.incarnation.number >= member.disk.incarnation.number &&
      beat.slot_sequence > member.disk.sequence)
    member.announced.on_announced(beat.slot_sequence, now);
  if (!own_.is_none() && beat.word.knows >= own_.number) {
    const DaemonLife life{beat.incarnation, beat.epoch};
    if (member.knows_me != life) member.knows_since = now;
    member.knows_me = life;
  }
  if (beat.released) note_released(member, beat.incarnation);
  const bool learned = on_lying_bmc(beat.lying_bmc);
  const bool distrusted = member.bmc_distrusted();
  // Of an earlier boot, or of a wardomd that starts and has no keeper yet: nothing that its BMC
  // said about the present one is a lie for that.
  if (beat.incarnation.number < member.incarnation().number) each_device(member, forget_off);
  note_life(member, now, {});
  return same && !learned && distrusted == member.bmc_distrusted() ? BeatNews::alive
                                                                   : BeatNews::changed;
}

SlotNews Evidence::on_slot(const CellSeen& cell, Instant issued, Instant now) {
  const HostId host{static_cast<std::uint16_t>(cell.cell.index)};
  if (!has(host)) return SlotNews::stands;
  auto& member = at(host);
  auto& disk = member.disk;
  disk.health = cell.health;
  if (cell.health == CellHealth::unreadable) return SlotNews::changed;
  disk.read_ok = now;
  if (cell.health == CellHealth::empty) {
    disk.empty_issued = issued;
    member.announced.on_slot_stands(issued);
  }
  const auto* slot = std::get_if<Slot>(&cell.content);
  if (cell.health != CellHealth::valid || slot == nullptr) return SlotNews::changed;
  const bool newer_boot = cell.incarnation.number > disk.incarnation.number;
  const bool same_boot = cell.incarnation == disk.incarnation;
  const bool first = !disk.timer_zero.has_value();
  if (first || newer_boot || (same_boot && cell.sequence > disk.sequence)) {
    const bool as_recalled = first && cell.incarnation == member.recalled.slot_boot;
    const bool knew_machines = as_recalled && member.recalled.knows_machines;
    if (!as_recalled) member.recalled = {};
    if (cell.sequence > member.recalled.stands_at) member.recalled.on_other_copy = false;
    if (!member.recalled.on_other_copy) member.announced.on_slot_grew();
    if (same_boot) note_return(member, now);
    if (member.successor && member.successor->of == cell.incarnation) member.successor.reset();
    const bool same = disk.grew && same_boot && disk.twin_damaged == cell.twin_damaged &&
                      same_words(*disk.slot, *slot);
    if (!disk.slot || newer_boot || disk.slot->daemon_progress != slot->daemon_progress)
      disk.progress_moved = slot->daemon_progress == 0 ? std::nullopt : std::optional{now};
    if (newer_boot && !first) {
      note_reboot(member, cell, *slot, now);
      disk.earlier = {disk.incarnation, *disk.slot};
      disk.later_boot = {};
    }
    if (cell.incarnation.number > member.incarnation().number) {
      new_boot(member);
      member.boot_seen = now;
    }
    if (!same && identities_.set_dmi(host, slot->dmi_uuid)) forget_disabled_bmcs();
    disk.not_after = same_boot && !first ? issued_by(disk, *slot, now) : now;
    disk.slot = *slot;
    disk.incarnation = cell.incarnation;
    if (!same_boot) {
      disk.knows_machines = knew_machines;
      digest_machines();
    }
    note_machines_known(disk);
    if (slot->state == SlotState::released) note_released(member, cell.incarnation);
    disk.sequence = cell.sequence;
    disk.twin_damaged = cell.twin_damaged;
    disk.speaks = cell.speaks;
    disk.level = cell.level;
    disk.timer_zero = now;
    disk.not_before = disk.shown_issued;
    disk.shown_issued = issued;
    disk.shown = now;
    disk.same_read_issued.reset();
    disk.longest_stood = {};
    disk.silence = {};
    disk.silence.seen(issued, now);
    if (issued >= stall_ended_ || !disk.later_boot.since) disk.later_boot.seen(issued, now);
    if (!first) {
      disk.grew = true;
      if (cell.incarnation.number < member.incarnation().number) each_device(member, forget_off);
      note_life(member, disk.not_before.value_or(now), late_after_off_);
    }
    return same ? SlotNews::grew : SlotNews::changed;
  }
  member.announced.on_slot_stands(issued);
  // Equal is silence. Lower, or another incarnation with a number not above, is a stale write.
  if (same_boot && cell.sequence == disk.sequence) {
    bool same = std::exchange(disk.twin_damaged, cell.twin_damaged) == cell.twin_damaged;
    // The keeper withdraws the lease of a slot once it has noticed a rollback (decision 0040).
    if (slot->w_ms == 0 &&
        (disk.slot->w_ms != 0 || disk.slot->w_fingerprint != slot->w_fingerprint)) {
      disk.slot->w_ms = 0;
      disk.slot->w_fingerprint = slot->w_fingerprint;
      same = false;
    }
    disk.same_read_issued = issued;
    disk.longest_stood = std::max(disk.longest_stood, disk.stood());
    disk.shown_issued = issued;
    disk.shown = now;
    if (issued >= stall_ended_) {  // else it shows what was before the stall
      disk.silence.seen(issued, now);
      disk.later_boot.seen(issued, now);
    }
    return same ? SlotNews::stands : SlotNews::changed;
  }
  if (!same_boot) disk.later_boot = {};
  return SlotNews::changed;
}

void Evidence::on_former_slots(const std::vector<CellSeen>& slots) {
  former_slots_.clear();
  for (const auto& cell : slots) {
    const HostId host{static_cast<std::uint16_t>(cell.cell.index)};
    if (has(host) || cell.twin_damaged) continue;
    const auto* slot = std::get_if<Slot>(&cell.content);
    if (cell.health == CellHealth::empty)
      former_slots_[host] = {};
    else if (cell.health == CellHealth::valid && slot != nullptr)
      former_slots_[host] = {cell.incarnation, slot->state == SlotState::left};
  }
}

const FormerSlot* Evidence::former_slot(HostId host) const {
  const auto found = former_slots_.find(host);
  return found == former_slots_.end() ? nullptr : &found->second;
}

void Evidence::on_power(HostId host, Power power, const std::string& error, Instant asked,
                        Instant now, PowerFault fault) {
  if (!has(host)) return;
  auto& member = at(host);
  member.power.silent = fault != PowerFault::other;
  note_answer(member.power, power, error, asked, now);
  if (identities_.of(host).disabled()) return forget_disabled_bmcs();
  weigh_answer(member.power, member.last_life(), asked, now);
}

void Evidence::expect_outlets(HostId host, const std::vector<OutletSetSettings>& sets) {
  for (const auto& settings : sets) at(host).outlets.push_back({settings});
}

void Evidence::on_outlets(HostId host, std::size_t set, const OutletAnswer& answer, Instant asked,
                          Instant now) {
  auto& member = at(host);
  auto& seen = member.outlets.at(set);
  // Agents are slow: an answer may be from before a stall of this host, or a boot of that one.
  if (asked < stall_ended_ || (answer.state == OutletState::off && asked < member.boot_seen))
    return;
  seen.state = answer.state;
  const auto power = answer.state == OutletState::on    ? Power::on
                     : answer.state == OutletState::off ? Power::off
                                                        : Power::unknown;
  note_answer(seen.readings, power, answer.error, asked, now);
  weigh_answer(seen.readings, member.last_life(), asked, now);
  if (answer.state != OutletState::partly_on) return;
  forget_off(seen.readings);
  end_off_run(seen.readings);
}

void Evidence::on_outlets_switched(HostId host, std::size_t set, Instant now) {
  at(host).outlets.at(set).switched = now;
  on_power_off_ordered(host, now);
}

void Evidence::on_bmc_released(HostId host) {
  auto& power = at(host).power;
  // An `off` that no later reading can correct would convict the BMC at the next sign of life.
  const auto on_answered = power.on_answered;
  forget_readings(power);
  power.on_answered = on_answered;
  power.last_answered.reset();
  power.error.clear();
  power.silent = false;
}

void Evidence::on_read_on_elsewhere(HostId host, std::size_t device, Instant then) {
  auto& member = at(host);
  auto& on = (device == 0 ? member.power : member.outlets.at(device - 1).readings).on_answered;
  on = std::max(on, std::optional(then));
}

void Evidence::forget_device(HostId host, std::size_t device) {
  if (device == 0) return on_bmc_released(host);
  auto& set = at(host).outlets.at(device - 1);
  set.state = OutletState::unknown;
  forget_readings(set.readings);
}

void Evidence::on_bmc_guid(HostId host, const Bits128& guid) {
  if (!has(host)) return;
  if (identities_.reported(host) != guid) {  // what was read was another BMC's
    auto& power = at(host).power;
    forget_readings(power);
    power.silenced = kNoHost;
  }
  if (identities_.set_reported(host, guid)) forget_disabled_bmcs();
}

void Evidence::forget_disabled_bmcs() {
  for (auto& member : table_) {
    if (!identities_.of(member.host).disabled()) continue;
    forget_readings(member.power);
    member.power.error = "it is another machine's";
    member.power.silent = false;
  }
}

void Evidence::on_power_off_ordered(HostId host, Instant now) {
  if (!has(host)) return;
  auto& ordered = at(host).power.off_ordered;
  ordered = {ordered ? ordered->first : now, now};
}

bool Evidence::on_lying_bmc(const LyingBmc& liar) {
  if (!has(liar.host)) return false;
  auto& member = at(liar.host);
  auto& power = member.power;
  if (std::pair(liar.boot, liar.turn) <= std::pair(power.lied_in, power.turn) || liar.boot == 0)
    return false;
  power.lied_in = liar.boot;
  power.turn = liar.turn;
  if (liar.lies()) return true;
  // Had the operator's word come here, this host would have forgotten what it has seen. As it is,
  // it may have seen it since then.
  if (power.lied)
    note_lie(member);
  else
    weigh_anew(member);
  return true;
}

void Evidence::on_mended_bmc(HostId host, bool decides) {
  auto& power = at(host).power;
  weigh_anew(at(host));
  if (decides && power.turn % 2 == 1 && power.turn < std::numeric_limits<std::uint16_t>::max())
    ++power.turn;
}

std::vector<LyingBmc> Evidence::lying_bmcs() const {
  std::vector<LyingBmc> list;
  for (const auto& member : table_)
    if (member.power.lied_in != 0 && member.power.lied_in >= member.incarnation().number)
      list.push_back({member.host, member.power.lied_in, member.power.turn});
  return list;
}

void Evidence::on_operator(HostId host, const Incarnation& incarnation, std::string by) {
  if (has(host)) at(host).operator_word = {incarnation, std::move(by)};
}

void Evidence::on_ring_members(const std::vector<HostId>& daemons) {
  ring_up_ = true;
  for (auto& member : table_)
    member.daemon_in_ring =
        std::find(daemons.begin(), daemons.end(), member.host) != daemons.end();
}

void Evidence::on_quorum(bool quorate, const std::vector<HostId>& nodes) {
  quorate_ = quorate;
  for (auto& member : table_) {
    const bool inside = std::find(nodes.begin(), nodes.end(), member.host) != nodes.end();
    if (inside && !member.node_in_ring) ++member.ring_joins;
    member.node_in_ring = inside;
  }
}

bool Evidence::ring_has_most() const {
  const auto inside = std::count_if(table_.begin(), table_.end(),
                                    [](const auto& member) { return member.node_in_ring; });
  return 2 * static_cast<std::size_t>(inside) > table_.size();
}

// By count only once that host cannot act any more: its ring may have quorum by the device's vote.
std::string Evidence::disagrees(HostId host) const {
  const auto& member = of(host);
  if (!ring_up_) return "no corosync ring here to agree";
  if (!quorate_) {
    if (host != counted_ || !ring_has_most()) return "corosync's ring here has no quorum";
    const auto& disk = member.disk;
    const auto window = std::max<Duration>(
        timing_.feed_window,
        std::chrono::milliseconds{disk.slot ? std::int64_t{disk.slot->t_f_ms} : 0});
    if (disk.stood() < counted_by_clock(counted_by_clock(window / 2)))
      return "corosync's ring here has most of the hosts and no quorum: waiting for the slot to "
             "stay silent for T_F/2";
  }
  if (member.node_in_ring) return "corosync still counts it as a member";
  return {};
}

void Evidence::on_ring_lost() {
  ring_up_ = false;
  quorate_ = false;
  for (auto& member : table_) member.daemon_in_ring = member.node_in_ring = false;
}

MemberSet Evidence::fresh_on(Link link, Instant now) const {
  MemberSet set;
  for (std::size_t i = 0; i < table_.size(); ++i)
    if (table_[i].host == self_ || table_[i].link_fresh(link, now, timing_)) set.set(i);
  return set;
}

MemberSet Evidence::fresh_on_disk(Instant now) const {
  MemberSet set;
  for (std::size_t i = 0; i < table_.size(); ++i)
    if (table_[i].slot_fresh(now, timing_, read_horizon_)) set.set(i);
  return set;
}

Instant Evidence::first_silence(Instant now) const {
  auto first = Instant::never();
  const auto consider = [&](const std::optional<Instant>& sign, Duration counts) {
    if (sign && now - *sign <= counts) first = std::min(first, *sign + counts + Duration{1});
  };
  for (const auto& member : table_) {
    for (const auto& beat : member.beats.last) consider(beat, timing_.suspect_after);
    consider(member.disk.shown, read_horizon_);
    consider(member.disk.progress_moved, disk_silent_after(timing_));
    consider(member.boots, timing_.suspect_after);
  }
  return first;
}

}  // namespace wardom::core
