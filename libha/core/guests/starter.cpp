#include "libha/core/guests/starter.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/core/detect/outdated_record.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/guests/start_problems.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/replicas.hpp"

namespace wardom::core {
namespace {

constexpr Duration kCancelEndsWithin = std::chrono::seconds{20};
constexpr int kMaxResumeAttempts = 5;
constexpr const char* kInMaintenance = "this host is in maintenance";

// Its QEMU here may then hold the only copy of the guest's memory.
bool may_have_arrived(const GuestEntry* claim) {
  return claim != nullptr && claim->phase == GuestPhase::claimed_incoming && claim->hand_over &&
         claim->hand_over->done;
}

}  // namespace

Starter::Starter(const Evidence& evidence, Board& board, OwnTable& table, LocalGuests& guests,
                 KillList& kill_list, const LateWrites& late_writes, GuestRecorder& recorder,
                 ClaimRequests& requests, const LockReleaseGate& gate, IncomingCopies& copies,
                 Replicator& replicator, const TargetSettings& settings)
    : evidence_(evidence),
      board_(board),
      table_(table),
      guests_(guests),
      kill_list_(kill_list),
      late_writes_(late_writes),
      recorder_(recorder),
      requests_(requests),
      gate_(gate),
      copies_(copies),
      replicator_(replicator),
      checker_(evidence, board, table),
      lost_changes_(evidence, board, table, guests, recorder),
      writer_(board, table),
      parallel_starts_(settings.parallel_starts),
      other_domains_(settings.other_domains) {}

void Starter::on_table_loaded(Instant now) {
  for (const auto& entry : table_.entries()) {
    if (!table_.is_mine(entry)) continue;
    const bool incoming = entry.phase == GuestPhase::claimed_incoming;
    if (entry.phase != GuestPhase::claimed && entry.phase != GuestPhase::starting && !incoming)
      continue;
    PendingStart pending;
    if (incoming) pending.assignment.cause = Cause::migrate;
    pending.assignment.guest = entry.guest;
    pending.assignment.generation = entry.generation;
    pending.assignment.target = table_.self();
    pending.assignment.target_incarnation = table_.me().incarnation;
    pending.inherited = true;
    pending.step = Unsettled{};
    // The earlier daemon may have killed what ran.
    if (!incoming || may_have_arrived(&entry)) pending.progress.assume_run();
    // Any other claim may be of a guest that ran before it was claimed.
    if (!incoming && !entry.recovery.is_zero() && entry.manager != Manager::pacemaker)
      pending.watch = watch_of(entry, now);
    pending.unconfirmed = other_domains_ && !incoming && !pending.watch && !entry.renews;
    starts_[entry.guest] = std::move(pending);
  }
}

std::vector<GuestId> Starter::tick(Turn& turn) {
  take_assignments(turn);
  std::vector<GuestId> gone;
  for (auto at = starts_.begin(); at != starts_.end();) {
    const auto current = at++;  // advance() may remove it
    const GuestId guest = current->first;
    if (advance(guest, current->second, turn)) gone.push_back(guest);
  }
  return gone;
}

// ---- claiming -----------------------------------------------------------------------------------

void Starter::take_assignments(Turn& turn) {
  announcements_.tick(turn.now.at);
  const auto* leading = board_.leading_decision();
  if (leading == nullptr || machine_stops_) return;
  const auto& me = table_.me();
  for (const auto& assignment : leading->assignments) {
    if (assignment.target != table_.self() || assignment.target_incarnation != me.incarnation ||
        assignment.target_epoch != me.epoch || starts_.contains(assignment.guest))
      continue;
    if (copies_.is_open(assignment.guest) && !copies_.awaits(assignment)) continue;
    const auto* own = table_.find(assignment.guest);
    if (own != nullptr && own->generation >= assignment.generation) continue;
    if (own == nullptr && table_.entries().size() >= kMaxGuestsPerHost) continue;  // no room
    if (assignment.cause == Cause::start && lost_changes_.contains(assignment.guest)) continue;
    if (announcements_.admits(assignment, turn)) begin_claim(assignment, turn);
  }
}

void Starter::begin_claim(const Assignment& assignment, Turn& turn) {
  const GuestId guest = assignment.guest;
  if (assignment.cause == Cause::protect || assignment.cause == Cause::start) {
    // It may run already: the keeper must list it before other hosts rely on this host's lease.
    auto& pending = starts_[guest] = PendingStart{assignment, Listing{}};
    if (requests_.contains(guest))
      request_listing(guest, pending, true, turn);
    else
      claim_after_listing(assignment, turn);
    return;
  }
  if (assignment.cause == Cause::migrate) {
    if (checker_.open_offer(assignment) == nullptr)
      return read_source(assignment.from, turn.now.at);
    // The keeper must list it before it can arrive.
    auto& pending = starts_[guest] = PendingStart{assignment, Listing{}};
    return request_listing(guest, pending, true, turn);
  }
  auto claim = writer_.draft_recovery(guest);
  if (!claim) return read_source(assignment.from, turn.now.at);
  write_claim(assignment, std::move(*claim), turn);
}

// `assignment` must not be the pending start's own, which is replaced here.
void Starter::claim_after_listing(const Assignment& assignment, Turn& turn) {
  const GuestId guest = assignment.guest;
  const auto* request = requests_.find(guest);
  if (assignment.cause == Cause::protect) {
    // A start by the record brings no definition to protect.
    if (request != nullptr && request->start && request->entry.xml.empty()) request = nullptr;
    write_claim(assignment, ClaimWriter::draft_protection(guest, request), turn);
    if (request != nullptr && request->ticket == Ticket{})
      starts_.at(guest).reclaims = had_by(request->entry);
  } else if (assignment.cause == Cause::migrate) {
    const auto* source = checker_.open_offer(assignment);
    if (source == nullptr) return forget(guest);  // withdrawn meanwhile
    auto claim = ClaimWriter::draft_migration(*source);
    if (copies_.is_open(guest)) {
      if (!copies_.awaits(assignment)) return forget(guest);
      copies_.hand_to_claim(guest);
      claim.hand_over->done = true;
      claim.wanted = Wanted::running;
    }
    write_claim(assignment, std::move(claim), turn);
  } else {
    auto claim = writer_.draft_start(guest, request);
    const std::string refusal = claim.reason;
    const bool was_off = request != nullptr && request->entry.manager == Manager::wardom &&
                         request->entry.wanted == Wanted::stopped;
    write_claim(assignment, std::move(claim), turn);
    if (const auto begun = starts_.find(guest); begun != starts_.end())
      begun->second.was_off = was_off;
    if (!refusal.empty()) requests_.fail_start(guest, refusal, turn);
  }
}

void Starter::write_claim(const Assignment& assignment, GuestEntry claim, Turn& turn) {
  starts_.erase(assignment.guest);
  const auto* record = find_record(board_, assignment.guest);
  // The host of a first claim may have died before its confirmation.
  const bool was_held = record != nullptr && had_by(*record->entry) != Generation{} &&
                        (record->entry->phase != GuestPhase::claimed || record->entry->renews);
  announcements_.warn_of_missed(assignment, turn);
  if (!writer_.write(assignment, std::move(claim), turn)) return;
  auto& pending = starts_[assignment.guest] = {assignment, Claiming{table_.revision()}};
  pending.unconfirmed = other_domains_ && !(was_held && table_.find(assignment.guest)->renews);
}

std::vector<const GuestEntry*> Starter::unconfirmed() const {
  std::vector<const GuestEntry*> claims;
  for (const auto& [guest, pending] : starts_)
    if (pending.unconfirmed && (std::holds_alternative<Checking>(pending.step) ||
                                std::holds_alternative<Unsettled>(pending.step)))
      if (const auto* own = table_.find(guest)) claims.push_back(own);
  return claims;
}

// Earlier releases do not mark which claims are first ones, so a doubt ends no inherited claim.
void Starter::on_owners(const OwnersRead& read, Turn& turn) {
  const auto* own = table_.find(read.guest);
  if (!std::ranges::contains(unconfirmed(), own) || own->generation != read.generation) return;
  auto& pending = starts_.at(read.guest);
  if (read.unreadable && pending.inherited) return;
  pending.unconfirmed = false;
  if (read.objection.empty()) return;
  if (!own->renews || pending.assignment.cause == Cause::protect)
    withdraw_protection(read.guest, read.objection, turn);
  else
    refuse(read.guest, pending, read.objection, turn);
}

std::string Starter::outdated_objection(GuestId guest) const {
  return checker_.outdated_objection(*find_record(board_, guest));
}

void Starter::fail_outdated_starts(Turn& turn) {
  for (auto at = requests_.all().begin(); at != requests_.all().end();)
    if (const GuestId guest = (at++)->first; guests_.connected() && lost_changes_.contains(guest))
      requests_.fail_start(guest, outdated_objection(guest), turn);
}

// A host's beats announce each write of its table. The table of a host that is not heard has to be
// polled, which is done no more often than slots are read.
void Starter::read_source(HostId source, Instant now) {
  const auto& table = board_.table(source);
  const bool fresh = table.known() && now - *table.read_issued < evidence_.timing().disk_interval;
  if (!fresh) board_.want_table(source);
}

// Without its beats nothing announces the source's next write.
void Starter::poll_unheard_source(HostId source, Instant now) {
  const auto* sender = evidence_.find(source);
  if (sender == nullptr || !sender->heard(now, evidence_.timing())) read_source(source, now);
}

// ---- listing and checking -----------------------------------------------------------------------

// Takes one step if what it waits for is there. true: the guest was refused after a kill.
bool Starter::advance(GuestId guest, PendingStart& pending, Turn& turn) {
  if (cancel_if_overdue(guest, pending, turn)) return false;
  if (std::holds_alternative<Locked>(pending.step)) {
    retry_locked(guest, pending, turn);
  } else if (std::holds_alternative<Listing>(pending.step)) {
    retry_listing(guest, pending, turn.now.at);
  } else if (const auto* claiming = std::get_if<Claiming>(&pending.step)) {
    if (table_.acknowledged() >= claiming->revision) begin_check(pending, turn.now.at);
  } else if (std::holds_alternative<Checking>(pending.step)) {
    check(guest, pending, turn);
  } else if (std::holds_alternative<Arriving>(pending.step)) {
    await_arrival(guest, pending, turn);
  } else if (std::holds_alternative<Unsettled>(pending.step)) {
    if (pending.inherited)
      check_inherited(guest, pending, turn);
    else
      await_libvirt(guest, pending, turn);
  } else if (auto* cancelling = std::get_if<Cancelling>(&pending.step)) {
    return advance_cancelling(guest, *cancelling, turn);
  }
  return false;
}

void Starter::request_listing(GuestId guest, PendingStart& pending, bool before_claim, Turn& turn) {
  pending.step = Listing{kill_list_.list_start(guest, turn), {}, before_claim};
}

void Starter::on_start_listed(const StartListed& answer, Turn& turn) {
  const auto found = starts_.find(answer.guest);
  if (found == starts_.end()) return;
  auto& pending = found->second;
  auto* listing = std::get_if<Listing>(&pending.step);
  if (listing == nullptr || listing->asked != answer.ticket) return;
  if (answer.listed)
    return listing->before_claim ? claim_after_listing(Assignment(pending.assignment), turn)
                                 : start(pending, turn);
  *listing = {std::nullopt, turn.now.at + kActRetryPause, listing->before_claim};
  turn.note({Severity::warning, "target", table_.self(), answer.guest, pending.assignment.recovery,
             Step::none, "not listed, so not started: " + answer.error});
}

// The keeper's refusal may be long past, so all that allowed the start is checked again.
void Starter::retry_listing(GuestId guest, PendingStart& pending, Instant now) {
  const auto& listing = std::get<Listing>(pending.step);
  if (listing.asked || now < listing.retry_at) return;
  if (listing.before_claim) return forget(guest);  // taken up again while its assignment stands
  begin_check(pending, now);
}

void Starter::begin_check(PendingStart& pending, Instant now) {
  pending.step = Checking{now};
  board_.want_all();
}

// Guests start by priority, then by name, a limited number at a time. The next one begins when a
// start has ended or hangs.
bool Starter::has_turn(const PendingStart& pending, Instant now) const {
  const auto* own = table_.find(pending.assignment.guest);
  const auto rank = [](const GuestEntry& one) { return std::tuple(-one.priority, one.name); };
  std::size_t ahead = 0;
  for (const auto& [guest, other] : starts_) {
    const auto cause = other.assignment.cause;
    if (&other == &pending || cause == Cause::protect || cause == Cause::migrate) continue;
    const auto* theirs = table_.find(guest);
    const auto* listing = std::get_if<Listing>(&other.step);
    const auto* starting = std::get_if<Starting>(&other.step);
    const bool begun = (starting != nullptr && now - starting->since < kLongestUsualStart) ||
                       (listing != nullptr && !listing->before_claim);
    const bool first = std::holds_alternative<Checking>(other.step) && !other.unconfirmed &&
                       own != nullptr && theirs != nullptr && rank(*theirs) < rank(*own);
    if (begun || first) ++ahead;
  }
  return ahead < parallel_starts_;
}

void Starter::check(GuestId guest, PendingStart& pending, Turn& turn) {
  auto& checking = std::get<Checking>(pending.step);
  if (!board_.read_since(checking.since)) return;
  const Cause cause = pending.assignment.cause;
  const bool cold = cause != Cause::protect && cause != Cause::migrate;
  if (cold && machine_stops_) return refuse(guest, pending, "this host shuts down", turn);
  // The decider may not have known yet. A guest that no other host could start comes back.
  if (is_recovery(cause) && pending.assignment.from != table_.self() && table_.in_maintenance())
    return refuse(guest, pending, kInMaintenance, turn);
  // While the lock changes hands no decision leads, which says nothing against this claim. After
  // any wait the cells are read again.
  // A refusal would make Pacemaker ban this host, so its claims wait for the gate instead.
  const auto* claimed = table_.find(guest);
  const auto gated = gate_.objection(turn.now.at);
  const bool for_pacemaker = (cause == Cause::start || cause == Cause::migrate) &&
                             claimed != nullptr && claimed->manager == Manager::pacemaker &&
                             !may_have_arrived(claimed);
  const bool waits = pending.unconfirmed || board_.leading_decision() == nullptr ||
                     (for_pacemaker && !gated.empty()) ||
                     replicator_.is_promoting(guest, turn.now.at) ||
                     (cold && gated.empty() && !has_turn(pending, turn.now.at)) ||
                     (may_have_arrived(table_.find(guest)) && !guests_.responsive());
  if (std::exchange(checking.waited, waits) && !waits) {
    checking.since = turn.now.at;
    return board_.want_all();
  }
  if (waits) return;
  if (!board_.unknown_cell().empty()) {
    checking.since = turn.now.at;  // fail closed, and read again
    return board_.want_all();
  }
  const bool protect = cause == Cause::protect;
  if (const auto no = checker_.objection(pending.assignment); !no.empty())
    return protect ? withdraw_protection(guest, no, turn) : refuse(guest, pending, no, turn);
  const auto& facts = board_.guests().at(guest);
  const auto* record = facts.record();
  if (pending.reclaims && record != nullptr && had_by(*record->entry) > *pending.reclaims)
    return withdraw_protection(guest, host_text(record->host) + " has had it since", turn);
  const auto* unrecorded = board_.unrecorded_definition(guest);
  if (pending.reclaims && record != nullptr && record->host != table_.self() &&
      (unrecorded != nullptr ? unrecorded->xml : record->entry->xml) != table_.find(guest)->xml)
    return withdraw_protection(guest, host_text(record->host) + " has a newer definition", turn);
  if (cause != Cause::migrate) writer_.refresh_local_disks(guest, cause);
  if (const auto* claim = table_.find(guest); claim != nullptr && cause != Cause::migrate) {
    // One that is off may be held anywhere: the hook keeps it from starting.
    const auto no = disks_elsewhere(*claim, table_.self());
    if (!no.empty() && cold) return refuse(guest, pending, no, turn);
    if (!no.empty() && claim->wanted == Wanted::running)
      return withdraw_protection(guest, no, turn);
  }
  if (protect) {
    hold(guest, turn);
    recorder_.read_definition(guest);
    if (const auto* seen = guests_.find(guest)) recorder_.record_state(*seen, turn);
    return;
  }
  const auto* own = table_.find(guest);
  const bool by_operator =
      cause == Cause::start && own != nullptr && own->manager == Manager::wardom;
  if ((is_recovery(cause) || by_operator) && record != nullptr && is_tombstone(*record->entry))
    return refuse(guest, pending, "its protection has ended on " + host_text(record->host), turn);
  // Pacemaker's start defines a guest that it has stopped.
  if (cause == Cause::start && record != nullptr && record->host != table_.self() &&
      (by_operator || record->entry->phase == GuestPhase::holding) && has_outdated_record(guest))
    return refuse(guest, pending, checker_.outdated_objection(*record), turn);
  if (!guests_.responsive())
    return refuse(guest, pending, "libvirt does not answer on this host", turn);
  // What has arrived has its locks, and was let in by this check.
  if (!gated.empty() && !may_have_arrived(own)) return refuse(guest, pending, gated, turn);
  if (cause == Cause::migrate) {
    if (may_have_arrived(own) || promote(guest, pending, turn)) await_arrival(guest, pending, turn);
    return;
  }
  if (!promote(guest, pending, turn)) return;
  const auto* request = requests_.find(guest);
  const bool brings_xml = request != nullptr && !request->entry.xml.empty();
  if (cause != Cause::start || !brings_xml) {
    writer_.refresh_definition(pending.assignment, facts, turn);
  } else if (checker_.has_changed_since(request->followed_xml, guest)) {
    const std::string why = "a newer definition has arrived meanwhile";
    requests_.fail(guest, kNotYet, why, turn);  // the agent asks again, and Pacemaker bans no host
    return refuse(guest, pending, why, turn);
  }
  if (const auto no = checker_.fence_objection(pending.assignment); !no.empty())
    return refuse(guest, pending, no, turn);
  // The newer definition may have other disks.
  if (promote(guest, pending, turn)) request_listing(guest, pending, false, turn);
}

// true: its disks can be written here. Else it is refused, or checked again after the promotion.
bool Starter::promote(GuestId guest, PendingStart& pending, Turn& turn) {
  const auto* request = requests_.find(guest);
  const bool accepts =
      pending.assignment.cause == Cause::start && request != nullptr && request->accepts_old_copy;
  const auto [done, refusal] = replicator_.promote(guest, accepts, turn);
  if (!refusal.empty())
    refuse(guest, pending, refusal, turn);
  else if (!done)
    std::get<Checking>(pending.step).waited = true;
  return done;
}

void Starter::check_inherited(GuestId guest, PendingStart& pending, Turn& turn) {
  if (!guests_.connected()) return;  // what runs is unknown
  const auto* own = table_.find(guest);
  if (own == nullptr) return forget(guest);
  // An incoming guest that is paused has only arrived, and must not count as running.
  if (own->phase == GuestPhase::claimed_incoming)
    return check_inherited_arrival(guest, pending, turn);
  if (runs(guests_.find(guest))) {
    if (pending.unconfirmed) return;
    hold(guest, turn);
    recorder_.read_definition(guest);
  } else if (own->wanted == Wanted::stopped) {
    withdraw_protection(guest, "wardomd was restarted in the middle of it", turn);
  } else {
    refuse(guest, pending, "wardomd was restarted in the middle of the start", turn);
  }
}

// ---- starting -----------------------------------------------------------------------------------

void Starter::start(PendingStart& pending, Turn& turn) {
  const auto* own = table_.find(pending.assignment.guest);
  if (own == nullptr) return;
  const bool arrived = pending.assignment.cause == Cause::migrate;
  auto& act = order_act(arrived ? Act::resume : Act::start, *own, turn);
  act.xml = own->xml;
  pending.step = Starting{act.ticket, turn.now.at};
  pending.progress.on_ordered();
  if (pending.watch) return;  // another attempt after an image lock
  if (!arrived && !runs(guests_.find(own->guest))) pending.watch = watch_of(*own, turn.now.at);
  turn.note({Severity::info, "target", table_.self(), own->guest, own->recovery, Step::starting,
             own->name + (arrived ? ": all of it has arrived and was yielded, libvirt resumes it"
                                  : ": all claims read, the start is listed, libvirt starts it")});
}

void Starter::on_start_done(const ActDone& done, Turn& turn) {
  const GuestId guest = done.guest;
  const auto* starting = step_of<Starting>(guest);
  if (starting == nullptr || starting->ticket != done.ticket) return;
  auto& pending = starts_.at(guest);
  guests_.on_start_done(done, table_.find(guest));
  if (done.ok || done.running == Running::yes) {
    hold(guest, turn);
  } else if (done.act == Act::resume && done.settled && runs(guests_.find(guest))) {
    if (!retry_resume(guest, pending, turn.now.at))
      refuse(guest, pending, "libvirt: " + done.error, turn);
  } else if (done.settled && done.running == Running::no) {
    if (done.act == Act::start) pending.progress.on_failed();
    if (done.image_locked && pending.watch)
      return await_image_lock(guest, pending, done.error, turn);
    // A QEMU may have existed for a moment.
    begin_cancelling(guest, pending, "libvirt: " + done.error, turn, true);
  } else {
    pending.step = Unsettled{turn.now.at + kActRetryPause};
    turn.note({Severity::error, "libvirt", table_.self(), guest, RecoveryId{}, Step::none,
               "start left open, waiting for libvirt's word: " + done.error});
  }
}

// libvirt's answer to the start was lost. A second start would be safe, since libvirt refuses to
// start what runs, but it would prove nothing about the first one. So the guest is refused after a
// kill, unless it is seen to run.
void Starter::await_libvirt(GuestId guest, PendingStart& pending, Turn& turn) {
  if (!guests_.responsive() || turn.now.at < std::get<Unsettled>(pending.step).poll_at) return;
  const auto* seen = guests_.find(guest);
  const bool is_starting_up =
      seen != nullptr && seen->running == Running::paused && !seen->paused_by_user;
  if (pending.watch && is_starting_up) {
    pending.step = Unsettled{turn.now.at + kActRetryPause};
    return;
  }
  const bool arrived = pending.assignment.cause == Cause::migrate;
  if (arrived ? seen != nullptr && seen->running == Running::yes : runs(seen))
    hold(guest, turn);
  else if (!arrived || !retry_resume(guest, pending, turn.now.at))
    refuse(guest, pending, "the start's outcome was lost, and the guest is not seen to run", turn);
}

// A libvirtd that is back may not have got to the open starts yet.
void Starter::on_libvirt_back(Instant now) {
  for (auto& [guest, pending] : starts_)
    if (auto* open = std::get_if<Unsettled>(&pending.step); open != nullptr && pending.watch)
      open->poll_at = now + libvirt_grace(evidence_.timing());
}

// The lock is on the storage, so another host would do no better: the claim is kept.
void Starter::await_image_lock(GuestId guest, PendingStart& pending, const std::string& error,
                               Turn& turn) {
  pending.step = Locked{turn.now.at + kActRetryPause};
  if (!pending.watch->on_locked(turn.now.at)) return;
  writer_.report_delay(guest, Step::locked, image_lock_reason(error), turn);
  turn.note({Severity::notice, "target", table_.self(), guest, table_.find(guest)->recovery,
             Step::locked, kImageLockRemedy});
}

void Starter::retry_locked(GuestId guest, PendingStart& pending, Turn& turn) {
  if (!guests_.responsive() || turn.now.at < std::get<Locked>(pending.step).retry_at) return;
  if (machine_stops_) return refuse(guest, pending, "this host shuts down", turn);
  if (table_.in_maintenance()) return refuse(guest, pending, kInMaintenance, turn);
  start(pending, turn);
}

StartWatch Starter::watch_of(const GuestEntry& own, Instant now) const {
  const auto earlier = timeouts_.find(own.guest);
  return {start_timeout(evidence_.timing()), own.memory_kib,
          earlier == timeouts_.end() ? 0 : earlier->second, now};
}

bool Starter::cancel_if_overdue(GuestId guest, PendingStart& pending, Turn& turn) {
  if (!pending.watch || std::holds_alternative<Cancelling>(pending.step) ||
      turn.now.at < pending.watch->deadline())
    return false;
  ++timeouts_[guest];
  const auto why = "did not start within " + wardom::to_text(pending.watch->timeout()) +
                   (guests_.responsive() ? "" : ", and libvirt does not answer");
  writer_.report_delay(guest, Step::timeout, why + "; the start is called off", turn);
  begin_cancelling(guest, pending, "it " + why, turn);
  return true;
}

// ---- incoming migrations ------------------------------------------------------------------------

// Runs once all claims were read, and on every tick from then on.
void Starter::await_arrival(GuestId guest, PendingStart& pending, Turn& turn) {
  const auto* own = table_.find(guest);
  const auto* facts = find_guest_facts(board_, guest);
  if (own == nullptr || !own->hand_over || facts == nullptr)
    return refuse(guest, pending, "its claim is gone", turn);
  const HostId source = own->hand_over->other;
  // A dead host sends no beat that would have its table read.
  if (board_.table(source).in_doubt()) {
    if (auto* arriving = std::get_if<Arriving>(&pending.step)) arriving->post_copy.suspend();
    return read_source(source, turn.now.at);
  }
  const auto* seen = guests_.find(guest);
  const auto offer = checker_.offer(*facts, source, own->hand_over->generation, own->generation);
  const auto from = host_text(source);
  if (offer.state != MigrationOffer::State::none && own->hand_over->done) {
    const bool post_copy = own->hand_over->post_copy != PostCopy::no;
    if (post_copy != offer.committed())
      return refuse(guest, pending, from + " hands it over by another method now", turn);
    if (post_copy) return follow_post_copy(guest, pending, offer, turn);
  }
  switch (offer.state) {
    case MigrationOffer::State::none:
      return refuse(guest, pending, from + " hands it over no more", turn);
    case MigrationOffer::State::open:
      if (seen != nullptr && seen->running == Running::yes)
        return refuse(guest, pending, "it runs here, and " + from + " has not yielded it", turn);
      if (const auto no = why_no_current_copy(*offer.claim->entry, table_.self()); !no.empty())
        return refuse(guest, pending, no, turn);
      if (!std::holds_alternative<Arriving>(pending.step)) {
        if (machine_stops_) return refuse(guest, pending, "this host shuts down", turn);
        if (table_.in_maintenance()) return refuse(guest, pending, kInMaintenance, turn);
        Arriving arriving{};
        if (!own->hand_over->done && is_defined_first(own->xml)) {
          auto& act = order_act(Act::define, *own, turn);
          act.xml = own->xml;
          arriving.defining = act.ticket;
        }
        pending.step = arriving;
      }
      if (!own->hand_over->done && !std::get<Arriving>(pending.step).defining &&
          (pending.has_images || !copies_disks(*own))) {
        auto& ready = *table_.change(guest)->hand_over;
        ready.done = true;  // the source may send
        if (offer.committed())
          ready.post_copy = PostCopy::committed;
        else
          pending.progress.expect_pre_copy();
      }
      return poll_unheard_source(source, turn.now.at);
    case MigrationOffer::State::sent:
      if (!own->hand_over->done)
        return refuse(guest, pending, "what " + from + " has sent is not here any more", turn);
      writer_.adopt_source_record(*offer.claim->entry);
      replicator_.take_over(guest, turn.now.at);
      if (offer.claim->entry->hand_over->paused) {
        if (!guests_.responsive()) return;
        if (runs(seen)) return hold(guest, turn);
      }
      return request_listing(guest, pending, false, turn);
  }
}

void Starter::follow_post_copy(GuestId guest, PendingStart& pending, const MigrationOffer& offer,
                               Turn& turn) {
  auto& arrival = std::get<Arriving>(pending.step).post_copy;
  const bool yielded = offer.state == MigrationOffer::State::sent;
  if (!yielded) poll_unheard_source(offer.claim->host, turn.now.at);
  if (!guests_.responsive()) return arrival.suspend();
  const auto* seen = guests_.find(guest);
  const auto* own = table_.find(guest);
  if (PostCopyArrival::has_switched(seen) && own->hand_over->post_copy != PostCopy::switched) {
    table_.change(guest)->hand_over->post_copy = PostCopy::switched;
    turn.note({Severity::notice, "target", table_.self(), guest, RecoveryId{}, Step::none,
               own->name + " has switched here by post-copy, and needs " +
                   host_text(offer.claim->host) + " until all of its memory has arrived"});
  }
  const bool switched = own->hand_over->post_copy == PostCopy::switched;
  const auto finding = arrival.judge(seen, switched, yielded, turn.now.at);
  if (finding.kind == PostCopyArrival::Finding::Kind::lost)
    return refuse(guest, pending, finding.why, turn);
  // The job cannot switch before its QEMU is here. Pacemaker holds the shutdown up for its own job.
  if (machine_stops_ && own->manager == Manager::wardom && !switched && !yielded && !runs(seen))
    return refuse(guest, pending, "this host shuts down", turn);
  if (finding.kind != PostCopyArrival::Finding::Kind::whole) return;
  writer_.adopt_source_record(*offer.claim->entry);
  hold(guest, turn);
}

// An incoming copy that a person has resumed may be paused or gone again by the next tick. Its
// source must learn that it ran, and then does not resume its own QEMU.
void Starter::on_guest(const GuestSeen& seen) {
  if (const auto found = starts_.find(seen.guest); found != starts_.end())
    found->second.progress.on_guest(&seen);
  const auto* own = table_.find(seen.guest);
  if (seen.running != Running::yes || own == nullptr || own->up ||
      own->phase != GuestPhase::claimed_incoming)
    return;
  if (is_arriving(seen.guest) || step_of<Cancelling>(seen.guest) != nullptr)
    table_.change(seen.guest)->up = true;
}

bool Starter::on_define_done(const ActDone& done, Turn& turn) {
  const auto found = starts_.find(done.guest);
  auto* arriving = found == starts_.end() ? nullptr : std::get_if<Arriving>(&found->second.step);
  if (arriving == nullptr || arriving->defining != done.ticket) return false;
  arriving->defining.reset();
  if (!done.ok) refuse(done.guest, found->second, "libvirt: " + done.error, turn);
  return true;
}

void Starter::on_images(const ImagesCreated& created, Turn& turn) {
  const auto found = starts_.find(created.guest);
  if (found == starts_.end() || found->second.assignment.generation != created.generation) return;
  found->second.has_images = created.error.empty();
  if (!created.error.empty()) cancel(created.guest, created.error, turn);
}

// If the guest runs, the earlier daemon has resumed it, or a person has.
void Starter::check_inherited_arrival(GuestId guest, PendingStart& pending, Turn& turn) {
  const auto* own = table_.find(guest);
  const auto* seen = guests_.find(guest);
  // A job in progress goes on, or a restart would cost the guest its memory. No refusal can be in
  // flight while its QEMU exists, and the hook lets no other in.
  if (runs(seen) && own->hand_over && own->hand_over->done &&
      (seen->running == Running::paused || own->hand_over->post_copy != PostCopy::no)) {
    pending.step = Arriving{{turn.now.at, HookOp::start}};
    if (!own->up && own->hand_over->post_copy != PostCopy::switched) pending.progress = {};
    if (own->hand_over->post_copy == PostCopy::no) pending.progress.expect_pre_copy();
    pending.progress.on_guest(seen);
    return await_arrival(guest, pending, turn);
  }
  if (seen == nullptr || seen->running != Running::yes || !may_have_arrived(own))
    return refuse(guest, pending, "wardomd was restarted before it had arrived", turn);
  const HostId source = own->hand_over->other;
  const auto* facts = find_guest_facts(board_, guest);
  if (board_.table(source).in_doubt() || facts == nullptr) return read_source(source, turn.now.at);
  const auto offer = checker_.offer(*facts, source, own->hand_over->generation, own->generation);
  if (offer.state != MigrationOffer::State::sent)
    return refuse(guest, pending, "it runs here, and its source has not yielded it", turn);
  writer_.adopt_source_record(*offer.claim->entry);
  hold(guest, turn);
}

// What has arrived is the only copy of the guest's memory: a moment without libvirt must not cost
// it.
bool Starter::retry_resume(GuestId guest, PendingStart& pending, Instant now) {
  const auto* seen = guests_.find(guest);
  if (pending.inherited || seen == nullptr || seen->running != Running::paused) return false;
  if (++pending.failed_resumes >= kMaxResumeAttempts) return false;
  begin_check(pending, now);
  return true;
}

// ---- libvirt's hook -----------------------------------------------------------------------------

void Starter::on_hook(const HookAllowed& allowed, Instant now) {
  const auto found = starts_.find(allowed.guest);
  if (found == starts_.end()) return guests_.expect_start(allowed.guest, now);
  auto* arriving = std::get_if<Arriving>(&found->second.step);
  if (arriving != nullptr) arriving->hooks.on_allowed(allowed.op, now);
  if (found->second.assignment.cause != Cause::migrate) found->second.progress.on_hook(allowed.op);
}

StartAnswer Starter::may_arrive(GuestId guest, const std::string& name) const {
  const auto* arriving = step_of<Arriving>(guest);
  if (arriving == nullptr || arriving->defining || !table_.settled())
    return {false, true,
            name + " is protected, and nothing has assigned its migration to this host"};
  if (const auto* own = table_.find(guest);
      own != nullptr && copies_disks(*own) && !starts_.at(guest).has_images)
    return {false, true, "the images of " + name + " are not created here yet"};
  if (arriving->hooks.begun)
    return {false, true, name + " has begun to arrive here before: it is handed over anew"};
  return {true, true, ""};
}

bool Starter::is_prepare_overdue(GuestId guest, Instant now) const {
  const auto* arriving = step_of<Arriving>(guest);
  return arriving != nullptr && arriving->hooks.is_prepare_overdue(now);
}

bool Starter::expects_hook(GuestId guest, HookOp op, Instant now) const {
  const auto found = starts_.find(guest);
  if (found == starts_.end()) return false;
  const auto& pending = found->second;
  if (const auto* arriving = std::get_if<Arriving>(&pending.step))
    return arriving->hooks.expects(op, now);
  if (pending.inherited || pending.assignment.cause == Cause::migrate) return false;
  // libvirt may still be at a start whose answer was lost with the connection.
  return std::holds_alternative<Starting>(pending.step) ||
         std::holds_alternative<Unsettled>(pending.step);
}

// ---- outcomes -----------------------------------------------------------------------------------

void Starter::hold(GuestId guest, Turn& turn) {
  conclude(guest, GuestPhase::holding, "", turn);
  if (const auto* own = table_.find(guest)) order_act(Act::mark, *own, turn);
}

void Starter::cancel(GuestId guest, const std::string& reason, Turn& turn) {
  const auto found = starts_.find(guest);
  if (found == starts_.end()) return;
  auto& pending = found->second;
  const auto* listing = std::get_if<Listing>(&pending.step);
  if (listing != nullptr && listing->before_claim) return forget(guest);  // nothing is claimed yet
  if (std::holds_alternative<Cancelling>(pending.step) ||
      pending.assignment.cause == Cause::protect)
    return;
  refuse(guest, pending, reason, turn);
}

void Starter::refuse_without_kill(const GuestEntry& claim, const std::string& reason, Turn& turn) {
  if (claim.wanted == Wanted::stopped && claim.phase != GuestPhase::claimed_incoming)
    withdraw_protection(claim.guest, reason, turn);
  else
    conclude(claim.guest, GuestPhase::refused, reason, turn);
}

// A guest whose start was never listed was never started, and needs no kill.
void Starter::refuse(GuestId guest, PendingStart& pending, const std::string& reason, Turn& turn) {
  if (!kill_list_.start_listed(guest) && !runs(guests_.find(guest)))
    return conclude(guest, GuestPhase::refused, reason, turn);
  begin_cancelling(guest, pending, reason, turn);
}

// The request fails at once: by the time of the refusal the open one may be somebody else's.
void Starter::begin_cancelling(GuestId guest, PendingStart& pending, std::string reason, Turn& turn,
                               bool is_gone) {
  requests_.fail_start(guest, reason, turn);
  const auto grace = guests_.responsive() ? libvirt_grace(evidence_.timing()) : Duration::zero();
  pending.step = Cancelling(guest, std::move(reason), turn.now.at,
                            pending.watch ? turn.now.at + grace : Instant::never(), is_gone);
  // This cannot reach the refusal yet: a drain needs a later heartbeat.
  advance_cancelling(guest, std::get<Cancelling>(pending.step), turn);
}

// true: the guest is gone, and refused.
bool Starter::advance_cancelling(GuestId guest, Cancelling& cancelling, Turn& turn) {
  if (!cancelling.advance(parts(guest), turn)) return false;
  conclude(guest, GuestPhase::refused, std::string(cancelling.reason()), turn);
  return true;
}

void Starter::on_cancel_done(const ActDone& done, Turn& turn) {
  const auto found = starts_.find(done.guest);
  auto* step = found == starts_.end() ? nullptr : std::get_if<Cancelling>(&found->second.step);
  if (step != nullptr) step->on_done(done, parts(done.guest), turn);
}

void Starter::on_libvirt_disconnected(Instant now) {
  for (auto& [guest, pending] : starts_)
    if (auto* cancelling = std::get_if<Cancelling>(&pending.step))
      cancelling->on_libvirt_disconnected(now);
}

// The guest stays as it was before the request: running if it ran, and protected only if it was.
void Starter::withdraw_protection(GuestId guest, const std::string& reason, Turn& turn) {
  const auto* claimed = table_.find(guest);
  const bool renews = claimed != nullptr && claimed->renews;
  conclude(guest, GuestPhase::refused, reason, turn);
  if (auto* own = table_.change(guest)) {
    own->wanted = Wanted::stopped;
    if (!renews) own->xml.clear();
  }
  requests_.fail(guest, 3, reason, turn);
}

void Starter::conclude(GuestId guest, GuestPhase phase, const std::string& reason, Turn& turn) {
  const bool replied = step_of<Cancelling>(guest) != nullptr;
  const auto ended = starts_.extract(guest);
  const auto* own = table_.find(guest);
  const bool leaves_nothing = ended && ended.mapped().unconfirmed && own != nullptr &&
                              !own->renews &&
                              (!ended.mapped().inherited || board_.level() >= kFourthLevel);
  if (!writer_.conclude(guest, phase, reason, turn)) return;
  if (leaves_nothing) table_.change(guest)->xml.clear();
  if (phase == GuestPhase::refused && ended && (ended.mapped().was_off || leaves_nothing))
    table_.change(guest)->wanted = Wanted::stopped;
  if (phase == GuestPhase::holding)
    timeouts_.erase(guest);
  else if (!replied)
    requests_.fail_start(guest, reason, turn);
}

// ---- queries ------------------------------------------------------------------------------------

std::set<GuestId> Starter::guests() const {
  std::set<GuestId> all;
  for (const auto& [guest, pending] : starts_) all.insert(all.end(), guest);
  return all;
}

bool Starter::has_outdated_record(GuestId guest) const {
  const auto* record = find_record(board_, guest);
  return record != nullptr && is_outdated(evidence_, board_, *record);
}

bool Starter::is_draining(GuestId guest) const {
  const auto* cancelling = step_of<Cancelling>(guest);
  return cancelling != nullptr && cancelling->drains() && !runs(guests_.find(guest));
}

std::map<GuestId, Instant> Starter::ended_guests() const {
  std::map<GuestId, Instant> ended;
  for (const auto& [guest, pending] : starts_)
    if (const auto* cancelling = std::get_if<Cancelling>(&pending.step);
        cancelling != nullptr && cancelling->drains() && pending.progress.may_have_run())
      ended[guest] = cancelling->ended();
  return ended;
}

Instant Starter::listing_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, pending] : starts_)
    if (const auto* listing = std::get_if<Listing>(&pending.step);
        listing != nullptr && !listing->asked)
      next = std::min(next, listing->retry_at);
  return next;
}

// libvirt's answers are inputs, and need no deadline.
Instant Starter::next_deadline() const {
  auto next = announcements_.next_deadline();
  for (const auto& [guest, pending] : starts_) {
    if (const auto* cancelling = std::get_if<Cancelling>(&pending.step)) {
      next = std::min(next, cancelling->next_deadline(guests_.connected()));
      continue;
    }
    if (pending.watch) next = std::min(next, pending.watch->deadline());
    if (const auto* arriving = std::get_if<Arriving>(&pending.step))
      next = std::min(next, arriving->post_copy.next_deadline());
    if (!guests_.responsive()) continue;
    if (const auto* locked = std::get_if<Locked>(&pending.step))
      next = std::min(next, locked->retry_at);
    if (const auto* open = std::get_if<Unsettled>(&pending.step);
        open != nullptr && !pending.inherited)
      next = std::min(next, open->poll_at);
  }
  return next;
}

void Starter::add_problems(std::vector<Problem>& list, Instant now) const {
  add_start_problems(board_, evidence_, list);
  lost_changes_.add_problems(list);
  const auto ended = ended_guests();
  for (const auto& own : table_.entries()) {
    const auto* cancelling = step_of<Cancelling>(own.guest);
    if (cancelling == nullptr) continue;
    if (ended.contains(own.guest)) late_writes_.add_pending_write(own, list, now);
    // An arrival is not ended without libvirt, which alone knows whether the guest has run here.
    if (!cancelling->drains() && now - cancelling->since() >= kCancelEndsWithin &&
        own.phase == GuestPhase::claimed_incoming)
      list.push_back({"migration-stuck/arrival"_problem, about_guest(own.name)});
  }
}

}  // namespace wardom::core
