#include "libha/core/decider/investigator.hpp"

#include <algorithm>
#include <string>

#include "libha/core/base/check.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/decider/outlet_choice.hpp"
#include "libha/core/detect/fenceable.hpp"
#include "libha/core/detect/hang.hpp"
#include "libha/core/detect/observed_bmcs.hpp"
#include "libha/core/detect/outdated_record.hpp"
#include "libha/core/detect/verdict_text.hpp"
#include "libha/core/detect/write_delay.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/no_lease.hpp"

namespace wardom::core {
namespace {

const char* power_text(Power power) {
  switch (power) {
    case Power::on:
      return "on";
    case Power::off:
      return "off";
    case Power::unknown:
      return "unknown";
  }
  return "?";
}

// Each tick has to find anew that nothing speaks against a power-off.
void bar_outlets(std::map<HostId, Inquiry>& inquiries) {
  for (auto& [host, inquiry] : inquiries) inquiry.outlets_barred = true;
}

}  // namespace

void Investigator::on_power(const PowerSeen& seen, Turn& turn) {
  const auto found = inquiries_.find(seen.host);
  if (found == inquiries_.end() || found->second.asked != seen.ticket) return;
  auto& inquiry = found->second;
  inquiry.asked.reset();
  const bool fresh = turn.now.at - inquiry.since < kUrgentInquiry;
  inquiry.next_ask =
      turn.now.at + (fresh ? inquiry_interval(evidence_.timing()) : evidence_.timing().power_poll);
  const int offs = evidence_.of(seen.host).power.offs;
  // Only the first two "off" readings are reported: later ones add nothing.
  const int reported = std::min(offs, 2);
  if (seen.power == inquiry.reported_power && reported == inquiry.reported_offs) return;
  inquiry.reported_power = seen.power;
  inquiry.reported_offs = reported;
  std::string text = std::string("BMC reads ") + power_text(seen.power);
  if (seen.power == Power::off) text += " (reading " + std::to_string(offs) + ")";
  if (!seen.error.empty()) text += ": " + seen.error;
  turn.note({Severity::notice, "power", seen.host, GuestId{}, inquiry.recovery, Step::power, text});
}

void Investigator::on_power_off(const PowerOffTaken& taken, Turn& turn) {
  if (restorer_.on_answer(taken, turn)) return;
  const auto found = inquiries_.find(taken.host);
  if (found == inquiries_.end() || found->second.off_asked != taken.ticket) return;
  auto& inquiry = found->second;
  inquiry.off_asked.reset();
  inquiry.next_ask = turn.now.at;
  if (!taken.sent) --inquiry.off_tries;
  turn.note({taken.accepted ? Severity::notice : Severity::error, "power", taken.host, GuestId{},
             inquiry.recovery, Step::power_off,
             taken.accepted ? "BMC took the power-off; reading until it is off"
                            : "BMC refused the power-off: " + taken.error});
}

std::vector<Investigator::Death> Investigator::investigate_members(const Authority& authority,
                                                                   Turn& turn) {
  polling_ = true;
  bar_outlets(inquiries_);
  if (authority.deciding) restorer_.tick(authority.armed, turn);
  std::vector<Death> deaths;
  for (HostId host : evidence_.members()) {
    if (host == evidence_.self()) continue;
    const auto judged = liveness_.judgement(host, turn.now.at);
    const auto* fence = liveness_.volume_ok() ? fencing_.wish(host, judged.state) : nullptr;
    if (fence != nullptr || needs_inquiry(host, judged.state, authority, turn.now.at)) {
      if (const auto death = inquire(host, fence, authority, turn)) deaths.push_back(*death);
    } else if (inquiries_.erase(host) > 0 && judged.state != HostState::dead) {
      turn.note({Severity::notice, "decider", host, GuestId{}, RecoveryId{}, Step::none,
                 std::string("inquiry ended: ") + to_text(judged.state) + ", " + judged.because()});
    }
  }
  return deaths;
}

void Investigator::investigate_owner(const LockView& lock, const Authority& authority, Turn& turn) {
  WARDOM_CHECK(!authority.deciding);
  if (lock.owner != evidence_.self()) restorer_.forget(turn);
  bar_outlets(inquiries_);
  const HostId owner = lock.owner;
  const OperatorAsk* fence = nullptr;
  const auto in_doubt = [&] {
    const auto state = liveness_.judgement(owner, turn.now.at).state;
    // Of two live groups the one with the lock decides; the other must not power it off.
    if (fences_owner(owner, state)) fence = fencing_.wish(owner, state);
    return fence != nullptr || needs_inquiry(owner, state, authority, turn.now.at);
  };
  const bool silent =
      liveness_.volume_ok() && evidence_.has(owner) && owner != evidence_.self() && in_doubt();
  // Polling stops once there is proof; the inquiry is kept for the recovery under the new lock.
  std::erase_if(inquiries_, [&](const auto& inquiry) { return !silent || inquiry.first != owner; });
  polling_ = silent && lock.asks;
  if (!polling_) return;
  const bool fresh = !inquiries_.contains(owner);
  inquire(owner, fence, authority, turn);
  if (const auto found = inquiries_.find(owner); fresh && found != inquiries_.end())
    found->second.next_off = found->second.outlets_from =
        turn.now.at + static_cast<std::int64_t>(lock.place) * kPowerOffPause;
}

// Suspects, and hosts that were gone before this daemon started if their slot stands still.
bool Investigator::needs_inquiry(HostId host, HostState state, const Authority& authority,
                                 Instant now) const {
  if (state == HostState::suspect) return true;
  // A host that has left runs no guests, unless one was assigned to it meanwhile.
  if (state == HostState::left)
    return policy_.death_awaited(host, authority) || (authority.armed && verdict_due(host, now));
  const auto& disk = evidence_.of(host).disk;
  return state == HostState::unknown && liveness_.volume_ok() &&
         disk.silence.lasted(disk_silent_after(evidence_.timing()));
}

// For a host that has left no proof is sought. One that stands anyway is used if it is an
// operator's word, or frees a guest that the host has kept while it was off.
bool Investigator::verdict_due(HostId host, Instant now) const {
  const auto& member = evidence_.of(host);
  const auto holds = [&](const GuestEntry& entry) {
    return is_active(entry.phase) && board_.verdict_on(host, entry.holder) == nullptr;
  };
  const auto& word = member.operator_word;
  const bool confirmed = word && word->incarnation == member.incarnation();
  return (confirmed || std::ranges::any_of(board_.table(host).record.guests, holds)) &&
         proof_about(evidence_, host, member.incarnation(), now).stands();
}

// fence: the request to power the host off; nullptr: it is only silent.
std::optional<Investigator::Death> Investigator::inquire(HostId host, const OperatorAsk* fence,
                                                         const Authority& authority, Turn& turn) {
  auto [found, fresh] = inquiries_.try_emplace(host);
  auto& inquiry = found->second;
  if (fresh) open_inquiry(host, inquiry, fence, turn);
  if (fence != nullptr) inquiry.fence_requested = true;
  const auto incarnation = evidence_.of(host).incarnation();
  const auto proof = proof_about(evidence_, host, incarnation, turn.now.at);
  // A verdict must rest on a known board and wait for the decisions before it.
  if (proof.stands() && authority.deciding && cell_.settled() && authority.armed &&
      !liveness_.declared_dead(host, incarnation)) {
    const auto death = pronounce(host, incarnation, proof, &inquiry, turn);
    inquiries_.erase(found);
    return death;
  }
  poll_bmc(host, inquiry, turn);
  consider_power_off(host, inquiry, fence, authority, turn);
  // A proof that only waits for the lock or a write needs no further device. A fencing may.
  if (!proof.stands() || (fence != nullptr && proof.proof != Proof::power_off))
    consider_outlets(host, inquiry, fence, authority, turn);
  if (!proof.stands()) consider_storage_fence(host, inquiry, authority, turn);
  return std::nullopt;
}

void Investigator::open_inquiry(HostId host, Inquiry& inquiry, const OperatorAsk* fence,
                                Turn& turn) {
  board_.want_all();  // an earlier decider may have dealt with it already
  const auto life = evidence_.of(host).last_life();
  inquiry.seen_alive = life.has_value();
  inquiry.since = turn.now.at;
  inquiry.first_sign = {turn.now.wall.ms - whole_ms(turn.now.at - life.value_or(turn.now.at))};
  inquiry.next_ask = turn.now.at;
  if (liveness_.declared_dead(host, evidence_.of(host).incarnation()))
    return;  // no recovery of its own
  if (const auto* barred = storage_.find(host, evidence_.of(host).incarnation())) {
    inquiry.recovery = barred->recovery;
    return;
  }
  inquiry.recovery = RecoveryId{turn.random.bits()};
  if (life)
    turn.note({Severity::info, "judge", host, GuestId{}, inquiry.recovery, Step::last_sign,
               "the last sign of life", inquiry.first_sign});
  if (fence != nullptr)
    turn.note({Severity::warning, "decider", host, GuestId{}, inquiry.recovery, Step::fence,
               "it is to be fenced, says " + fence->by});
  else
    turn.note({Severity::warning, "judge", host, GuestId{}, inquiry.recovery, Step::suspect,
               life ? "silent on both links and on disk for " +
                          std::to_string(whole_ms(turn.now.at - *life)) + " ms"
                    : "not heard of since this wardomd started, and its slot stands still"});
}

// Twice the BMC's own timeout: the adapter normally answers before that.
Duration Investigator::bmc_reply_timeout() const { return 2 * evidence_.timing().bmc_timeout; }

void Investigator::poll_bmc(HostId host, Inquiry& inquiry, Turn& turn) {
  const auto timeout = bmc_reply_timeout();
  if (inquiry.asked && turn.now.at - inquiry.asked_at > timeout) inquiry.asked.reset();
  if (inquiry.off_asked && turn.now.at - inquiry.off_asked_at > timeout) inquiry.off_asked.reset();
  if (inquiry.asked || inquiry.off_asked || turn.now.at < inquiry.next_ask) return;
  inquiry.asked = turn.ticket();
  inquiry.asked_at = turn.now.at;
  turn.orders.ask_power.push_back({*inquiry.asked, host});
}

// The host is silent everywhere or is to be fenced, and has power: a power-off makes the proof.
void Investigator::consider_power_off(HostId host, Inquiry& inquiry, const OperatorAsk* fence,
                                      const Authority& authority, Turn& turn) {
  const auto& member = evidence_.of(host);
  if (member.power.last != Power::on || !member.power.on_answered ||
      *member.power.on_answered < inquiry.since)
    return;
  const std::string held =
      policy_.objection(host, inquiry, fence != nullptr, authority, turn.now.at);
  if (held != inquiry.held) {
    inquiry.held = held;
    if (!held.empty())
      turn.note({Severity::notice, "decider", host, GuestId{}, inquiry.recovery, Step::held,
                 "power is on; no power-off yet: " + held});
  }
  if (!held.empty() || inquiry.off_asked || turn.now.at < inquiry.next_off) return;
  ++inquiry.off_tries;
  if (fence == nullptr && inquiry.off_tries == 1) policy_.count_power_off(host, turn.now.at);
  inquiry.next_off =
      turn.now.at + (inquiry.off_tries < kPowerOffTries ? kPowerOffPause : kPowerOffLongPause);
  inquiry.off_asked = turn.ticket();
  inquiry.off_asked_at = turn.now.at;
  const std::string why =
      fence != nullptr ? "to be fenced, says " + fence->by : "silent on both links and on disk";
  turn.orders.switch_off.push_back(
      {*inquiry.off_asked, host, why, evidence_.identities().reported(host)});
  const char* consent = fence != nullptr                    ? ""
                        : evidence_.disagrees(host).empty() ? ", quorum agrees"
                                                            : ", a majority of the hosts agrees";
  turn.note({Severity::warning, "decider", host, GuestId{}, inquiry.recovery, Step::power_off,
             why + ", power on" + consent + ": powering it off"});
}

// The same at its outlets, where the BMC is absent, dead or without effect.
void Investigator::consider_outlets(HostId host, Inquiry& inquiry, const OperatorAsk* fence,
                                    const Authority& authority, Turn& turn) {
  const auto& member = evidence_.of(host);
  const Instant now = turn.now.at;
  if (member.outlets.empty() || now < inquiry.outlets_from) return;
  const bool requested = fence != nullptr;
  const bool bmc_usable = policy_.wrong_bmc_objection(host, requested).empty();
  const auto set = outlets_to_switch(member, inquiry, bmc_usable, evidence_.timing(), now);
  if (!set && inquiry.outlet_tries.empty()) return;
  const auto held = policy_.objection(host, inquiry, requested, authority, now, true);
  inquiry.outlets_barred = !held.empty();
  if (!set) return;
  const auto outlets = "outlets " + member.outlets[*set].settings.name;
  if (std::exchange(inquiry.outlets_held, held) != held && !held.empty())
    turn.note({Severity::notice, "decider", host, GuestId{}, inquiry.recovery, Step::held,
               outlets + " are on; no power-off yet: " + held});
  if (!held.empty()) return;
  if (!requested && inquiry.outlet_tries.empty()) policy_.count_power_off(host, now);
  auto& tries = inquiry.outlet_tries[*set];
  tries = {tries.count == 0 ? now : tries.first, now, tries.count + 1};
  turn.orders.outlets.push_back({turn.ticket(), host, *set, OutletAction::off});
  turn.note({Severity::warning, "decider", host, GuestId{}, inquiry.recovery, Step::power_off,
             (requested ? "to be fenced, says " + fence->by : "silent on both links and on disk") +
                 ", no proof by a BMC: switching " + outlets + " off"});
}

// A power-off comes first: it is a proof for all guests, and leaves no copy running.
void Investigator::consider_storage_fence(HostId host, Inquiry& inquiry, const Authority& authority,
                                          Turn& turn) {
  const Instant now = turn.now.at;
  const bool is_owner = host == authority.awaited_owner;
  if (!offers_fence(board_, host) || now < inquiry.outlets_from ||
      (!authority.deciding && !is_owner) ||
      storage_.find(host, evidence_.of(host).incarnation()) != nullptr ||
      !why_not_due(evidence_, host, now).empty())
    return;
  const auto is_recent = [&](const auto& tries) {
    return now - tries.second.first < kPowerOffPause;
  };
  if ((inquiry.off_tries == 1 && now - inquiry.off_asked_at < kPowerOffPause) ||
      std::ranges::any_of(inquiry.outlet_tries, is_recent))
    return;
  auto held = policy_.hang_objection(host, inquiry, authority, now);
  if (held.empty()) held = storage_.objection(host, inquiry.since, is_owner);
  if (std::exchange(inquiry.storage_held, held) != held && !held.empty())
    turn.note({Severity::notice, "decider", host, GuestId{}, inquiry.recovery, Step::held,
               "no storage fence yet: " + held});
  if (!held.empty()) return;
  policy_.count_power_off(host, now);
  storage_.begin(host, inquiry.recovery, authority.deciding, turn);
}

// The host has booted again, and its earlier boot had no guest to lose. It had said that it leaves,
// or was in maintenance.
bool Investigator::ended_as_planned(HostId host, const Incarnation& boot, Proof proof) const {
  const auto& member = evidence_.of(host);
  const auto& table = board_.table(host);
  const auto ran_there = [&](const GuestEntry& entry) {
    return is_active(entry.phase) && entry.holder == boot && entry.wanted == Wanted::running;
  };
  if (boot.number >= liveness_.newest_boot(host).number || table.in_doubt() ||
      std::ranges::any_of(table.record.guests, ran_there))
    return false;
  const auto& maintenance = table.record.maintenance;
  return member.left == boot || (proof == Proof::rebooted && maintenance && maintenance->on);
}

Investigator::Death Investigator::pronounce(HostId host, const Incarnation& incarnation,
                                            const ProofAbout& proof, const Inquiry* inquiry,
                                            Turn& turn) {
  WARDOM_CHECK(proof.stands());
  Verdict verdict;
  verdict.host = host;
  verdict.incarnation = incarnation;
  verdict.proof = proof.proof;
  verdict.version = cell_.wanted().version;
  verdict.recovery = inquiry != nullptr ? inquiry->recovery : RecoveryId{turn.random.bits()};
  if (const auto* barred = storage_.find(host, incarnation)) verdict.recovery = barred->recovery;
  verdict.first_sign = inquiry != nullptr ? inquiry->first_sign : turn.now.wall;
  verdict.judged = turn.now.wall;
  verdict.detail = proof.detail;
  verdict.unrecorded = died_unrecorded(evidence_, host, incarnation);
  verdict.changed = changed_unrecorded(evidence_, board_, host, incarnation);
  auto& decision = cell_.change();
  // The newest verdict on a host covers its earlier boots (board.hpp).
  std::erase_if(decision.verdicts, [&](const Verdict& v) { return v.host == host; });
  decision.verdicts.push_back(verdict);
  const bool planned = ended_as_planned(host, incarnation, proof.proof);
  if (planned)
    turn.note({Severity::notice, "decider", host, GuestId{}, verdict.recovery, Step::planned,
               "has rebooted as planned, with no protected guest running", WallTime{},
               Event::host_rebooted, incarnation});
  turn.note({planned ? Severity::info : Severity::warning, "decider", host, GuestId{},
             verdict.recovery, Step::verdict, verdict_text(proof.proof, verdict.detail), WallTime{},
             planned ? Event::none : Event::host_dead, incarnation});
  if (inquiry != nullptr && !inquiry->fence_requested) {
    const bool by_bmc = inquiry->off_tries > 0 && evidence_.of(host).power.last == Power::off;
    if ((by_bmc || !inquiry->outlet_tries.empty()) &&
        (proof.proof == Proof::power_off || proof.proof == Proof::lease_expired))
      restorer_.on_verdict(verdict, turn);
  }
  return {host, verdict.recovery};
}

std::vector<Investigator::Death> Investigator::pronounce_ended_boots(bool armed, Turn& turn) {
  if (std::exchange(holding_boots_at_, board_.revision()) != board_.revision())
    holding_boots_ = boots_that_hold_guests();
  Boots boots;
  const auto consider = [&](HostId host, const Incarnation& boot) {
    const auto* member = evidence_.find(host);
    if (member == nullptr) return;
    const auto& newest = liveness_.newest_boot(host);
    if ((boot.number < newest.number || member->released == boot) &&
        !liveness_.declared_dead(host, boot))
      boots.emplace(host, boot);
  };
  for (const auto& [host, boot] : holding_boots_) consider(host, boot);
  for (const auto& [host, fence] : board_.fences())
    if (fence.stage == FenceStage::fenced) consider(host, fence.boot);
  for (HostId host : evidence_.members()) {
    const auto& member = evidence_.of(host);
    if (member.disk.rebooted) consider(host, *member.disk.rebooted);
    if (member.released) consider(host, *member.released);
    if (member.successor && !liveness_.declared_dead(host, member.successor->of))
      boots.emplace(host, member.successor->of);
    // An idle host whose keeper is stopped is still heard, so there is no inquiry about it.
    const auto& disk = member.disk;
    if (disk.slot && says(*disk.slot, NoLease::idle) && !inquiries_.contains(host) &&
        disk.silence.lasted(evidence_.timing().feed_window) &&
        !liveness_.declared_dead(host, disk.incarnation))
      boots.emplace(host, disk.incarnation);
  }
  std::vector<Death> deaths;
  for (const auto& [host, boot] : boots) {
    if (!cell_.settled()) break;  // a verdict waits for the decisions before it
    // A disarmed domain starts no guest on this verdict. Without it a later boot would stay barred.
    const bool lifts_fence = board_.decided_fence(host, boot) != nullptr &&
                             later_boot(evidence_, host, boot) != LaterBoot::none;
    if (!armed && !lifts_fence) continue;
    const bool released = evidence_.of(host).released == boot;
    const auto proof = proof_about(evidence_, host, boot, turn.now.at);
    if (!proof.stands()) continue;
    const auto inquiry = inquiries_.find(host);
    deaths.push_back(pronounce(host, boot, proof,
                               released && inquiry != inquiries_.end() ? &inquiry->second : nullptr,
                               turn));
  }
  return deaths;
}

Investigator::Boots Investigator::boots_that_hold_guests() const {
  Boots boots;
  for (const auto& [guest, facts] : board_.guests())
    for (const auto& claim : facts.claims)
      if (is_active(claim.entry->phase) &&
          board_.verdict_on(claim.host, claim.entry->holder) == nullptr)
        boots.emplace(claim.host, claim.entry->holder);
  return boots;
}

// Later deciders and restarted daemons would otherwise trust these BMCs. Nothing that earlier
// deciders recorded is lost: every decision that is read adds to the evidence.
void Investigator::record_lying_bmcs() {
  if (auto liars = evidence_.lying_bmcs(); liars != cell_.wanted().lying_bmcs)
    cell_.change().lying_bmcs = std::move(liars);
}

void Investigator::record_observed_bmcs(Instant now) {
  const auto& wanted = cell_.wanted();
  if (wanted.level < kFourthLevel) return;
  if (auto seen = observe_bmcs(evidence_, wanted.observed_bmcs, now); seen != wanted.observed_bmcs)
    cell_.change().observed_bmcs = std::move(seen);
}

// Counts from the start of the inquiry. There may be none, as after a time in which this host could
// not act; the readings still hold then, and the start of the silence counts.
bool Investigator::knows_lying_bmcs(HostId silent) const {
  const auto inquiry = inquiries_.find(silent);
  const auto since = inquiry != inquiries_.end() ? std::optional(inquiry->second.since)
                                                 : evidence_.of(silent).last_life();
  return board_.unknown_word().empty() && (!since || board_.words_read_since(*since));
}

bool Investigator::urgent(Instant now) const {
  return std::any_of(inquiries_.begin(), inquiries_.end(), [&](const auto& inquiry) {
    return now - inquiry.second.since < kUrgentInquiry;
  });
}

Instant Investigator::next_deadline() const {
  auto next = Instant::never();
  if (!polling_) return next;
  const auto timeout = bmc_reply_timeout();
  for (const auto& [host, inquiry] : inquiries_) {
    if (inquiry.asked)
      next = std::min(next, inquiry.asked_at + timeout);
    else if (inquiry.off_asked)
      next = std::min(next, inquiry.off_asked_at + timeout);
    else
      next = std::min(next, inquiry.next_ask);
  }
  return next;
}

std::vector<Problem> Investigator::problems(Duration late_writes, Instant now) const {
  std::vector<Problem> list;
  for (const auto& [host, inquiry] : inquiries_) {
    const auto state = liveness_.judgement(host, now).state;
    const auto* fence = fencing_.wish(host, state);
    if (fence != nullptr && state == HostState::dead) continue;
    const auto life = evidence_.of(host).last_life();
    const auto proof = proof_about(evidence_, host, evidence_.of(host).incarnation(), now);
    const bool same_hold = inquiry.outlets_held == inquiry.held;
    const auto late = write_delay(evidence_, host, evidence_.of(host).incarnation(),
                                  Proof::lease_expired, late_writes);
    const bool waits = proof.lease_expires && late > Duration::zero();
    list.push_back(
        {"host-not-proved-dead"_problem,
         about(host),
         {{"fenced_by", fence != nullptr ? fence->by : ""},
          {"silent_for", fence == nullptr && life ? seconds_text(now - *life) : ""},
          {"never_heard", Flag{fence == nullptr && !life}},
          {"held", Phrase{inquiry.held}},
          {"outlets_held", Phrase{same_hold ? "" : inquiry.outlets_held}},
          {"storage_held", Phrase{inquiry.storage_held}},
          {"proof", proof.stands() ? to_text(proof.proof) : ""},
          {"lease_left", proof.lease_expires ? seconds_text(proof.lacks.lease_left) : ""},
          {"no_lease", Phrase{proof.stands() || proof.lease_expires ? "" : proof.missing()}},
          {"late_writes", waits ? wardom::to_text(late) : ""},
          {"bmc_error", Phrase{evidence_.of(host).power.error}}}});
  }
  return list;
}

}  // namespace wardom::core
