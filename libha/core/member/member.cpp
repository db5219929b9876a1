#include "libha/core/member/member.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "libha/core/balance/planner.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_names.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/decider/decider.hpp"
#include "libha/core/decider/fencing.hpp"
#include "libha/core/detect/apart.hpp"
#include "libha/core/detect/majority.hpp"
#include "libha/core/detect/watched_devices.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/health/health_view.hpp"
#include "libha/core/member/absent_hosts.hpp"
#include "libha/core/member/beat_sender.hpp"
#include "libha/core/member/bmc_poller.hpp"
#include "libha/core/member/change_reporter.hpp"
#include "libha/core/member/down_guests.hpp"
#include "libha/core/member/election.hpp"
#include "libha/core/member/fence_exchange.hpp"
#include "libha/core/member/grant_exchange.hpp"
#include "libha/core/member/host_journal.hpp"
#include "libha/core/member/isolation_timer.hpp"
#include "libha/core/member/member_status.hpp"
#include "libha/core/member/mixed_versions.hpp"
#include "libha/core/member/operator_desk.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/member/peers.hpp"
#include "libha/core/member/quorum_voting.hpp"
#include "libha/core/member/ring_control.hpp"
#include "libha/core/member/shutdown.hpp"
#include "libha/core/member/tick_scheduler.hpp"
#include "libha/core/member/volume_poller.hpp"
#include "libha/core/model/host_note.hpp"
#include "libha/core/model/replicas.hpp"
#include "libha/core/model/unrecorded.hpp"

namespace wardom::core {

Member::Member(MemberSettings settings)
    : settings_(std::move(settings)),
      devices_digest_(devices_digest(settings_.members, settings_.bmc_names, settings_.outlets)),
      ids_{Random{settings_.seed}},
      evidence_(settings_.members, settings_.self, settings_.timing),
      board_(settings_.members),
      domain_lock_(settings_.self, settings_.members, settings_.timing, board_),
      quorum_(settings_.self, settings_.members, settings_.timing, board_),
      decider_(std::make_unique<Decider>(evidence_, board_, settings_.placing, settings_.speaks,
                                         settings_.stay_up, settings_.guard, settings_.guests)),
      target_(std::make_unique<Target>(evidence_, board_, decider_->capacity(), settings_.guests,
                                       settings_.guard)),
      desk_(std::make_unique<OperatorDesk>(evidence_, board_, *decider_, *target_)),
      scheduler_(std::make_unique<TickScheduler>(settings_.timing)),
      lease_(std::make_unique<OwnLease>(settings_, evidence_, board_)),
      volume_(std::make_unique<VolumePoller>(evidence_, board_, *lease_)),
      election_(std::make_unique<Election>(settings_, evidence_, board_, domain_lock_, quorum_,
                                           *decider_, *lease_, *volume_)),
      isolation_(std::make_unique<IsolationTimer>(evidence_)),
      shutdown_(std::make_unique<Shutdown>(settings_, domain_lock_, quorum_, *target_, *lease_)),
      bmcs_(std::make_unique<BmcPoller>(settings_, evidence_, board_, *decider_)),
      ring_(std::make_unique<RingControl>(evidence_, board_, election_->membership(),
                                          settings_.hurry_ring)),
      reporter_(std::make_unique<ChangeReporter>(settings_, evidence_, board_, *lease_, *volume_,
                                                 *election_)),
      down_(std::make_unique<DownGuests>(board_, *target_, settings_.self)),
      override_(std::make_unique<OutageOverride>(settings_, evidence_, *lease_)),
      self_fence_(std::make_unique<SelfFencePolicy>(settings_, evidence_, board_, *lease_, *target_,
                                                    decider_->capacity())),
      grants_(std::make_unique<GrantExchange>(settings_, evidence_, board_, domain_lock_, *lease_,
                                              *self_fence_, *override_)),
      fences_(std::make_unique<FenceExchange>(settings_, evidence_, board_, *lease_, *target_)),
      beats_(std::make_unique<BeatSender>(settings_.timing)) {
  for (const auto& [host, guid] : settings_.bmc_guids) evidence_.expect_bmc_guid(host, guid);
  for (const auto& [host, address] : settings_.bmc_names)
    if (evidence_.has(host)) evidence_.set_bmc_address(host, address);
}

Member::~Member() = default;

void Member::recall(const BootJournal& stored, Instant now) {
  const auto journal = still_valid(stored, settings_, now);
  recall_hosts(journal, evidence_, now);
  grants_->recall(journal, now);
  override_->recall(journal, now);
  target_->recall(journal);
}

void Member::forget_recalled() {
  evidence_.forget_recalled();
  grants_->forget_recalled();
}

void Member::write(BootJournal& journal, Instant now) const {
  journal.level = std::max(journal.level, level());
  write_hosts(journal, settings_, evidence_, board_, now);
  grants_->write(journal);
  override_->write(journal);
  target_->write(journal);
  renew_watch(journal, settings_.timing, now);
}

// ---- the tick -----------------------------------------------------------------------------------

void Member::tick(Now now, Orders& orders) {
  if (!scheduler_->dirty() && now.at < next_deadline()) return;
  Turn turn = begin_turn(now, orders);
  // Before anything reads the evidence: the time of a stall is nobody's silence.
  if (detect_stall(now.at)) resume_after_stall(turn);
  if (!scheduler_->begin_tick(now.at)) return send_beat(turn);

  // Observe. Every proof below depends on whether this host is fit to time a silence.
  observe(now.at);
  // Elect, so that a host which has lost the lock decides nothing more in this tick.
  const Groups groups = elect(turn);
  // Decide. The decider and the target go by one answer to whether this host may act.
  const bool acting = volume_->may_act(now.at) && !shutdown_->leaving();
  const BmcRoster::Standing standing{level(), shutdown_->leaving() || shutdown_->restarting(),
                                     lease_->heartbeats_late(now.at)};
  const LockView lock = bmcs_->plan(election_->last_view(), standing, turn);
  decider_->tick(lock, acting, target_->hypervisor_ok(), turn);
  // Run guests. Isolation responses depend on whether this host decides after its decider's tick.
  run_guests(groups, acting, turn);
  // Poll. All of the above only ask the board for records; one read fetches them together.
  poll(turn);
  // Report what the tick has led to, the decider's power-offs included.
  report(turn);
  // Send. The beat carries the outcome, and its request for grants the newest state of the lease.
  override_->tick(now.at);
  self_fence_->tick(override_->holds(now.at), now.at);
  grants_->tick(turn);
  send_beat(turn);

  // Last, since every phase may have moved a deadline.
  scheduler_->schedule(next_full_tick(groups, acting, now.at), acting, now.at);
}

Instant Member::next_deadline() const {
  return std::min(beats_->next_deadline(), scheduler_->next_full_tick());
}

Turn Member::begin_turn(Now now, Orders& orders) {
  return {now, orders, ids_.last_ticket, ids_.random};
}

bool Member::detect_stall(Instant now) {
  if (!scheduler_->stalled(now)) return false;
  if (const auto length = scheduler_->record_stall(now)) {
    evidence_.on_stall(now, *length);
    decider_->others().on_stall(now, *length);
  }
  return true;
}

// Inputs that have waited since before the stall say nothing about the time since. They have been
// taken by now, so the evidence forgets once more.
void Member::resume_after_stall(Turn& turn) {
  const Instant now = turn.now.at;
  evidence_.on_stall(now, {});
  decider_->others().on_stall(now, {});
  isolation_->on_stall();
  target_->on_daemon_stalled(now);
  scheduler_->mark_dirty();
  turn.note(host_note(Severity::warning, "beats", settings_.self,
                      "this wardomd was stalled for " +
                          wardom::to_text(now - *scheduler_->last_tick()) +
                          ": that time does not count as anybody's silence"));
}

// The pace comes first: it sets how old a read of the slots may be.
void Member::observe(Instant now) {
  volume_->set_pace(election_->last_view(), target_->busy() || quorum_.waits_for_slots(), now);
  grants_->follow_directory(now);
  evidence_.on_tick(now);
  if (const bool fit = volume_->may_time(now); fit || !evidence_.resumes(now))
    evidence_.on_observer(fit);
  else
    evidence_.pause_observer();
}

// Which records have to be reread depends on the outcome.
Groups Member::elect(Turn& turn) {
  Groups groups = election_->tick(candidacy(), turn);
  const LockView& lock = election_->last_view();
  volume_->request_unannounced(lock, decider_->sequence(), turn.now.at);
  volume_->request_ballots(lock, turn.now.at);
  return groups;
}

Candidacy Member::candidacy() const { return {beats_->beats_sent(), target_->loaded()}; }

void Member::run_guests(const Groups& groups, bool acting, Turn& turn) {
  const Instant now = turn.now.at;
  const LockView& lock = election_->last_view();
  const OwnStanding own{acting, lock.mine || decider_->deciding(), lock.decider};
  // A disarmed domain assigns nothing elsewhere, so nothing is given up here.
  isolation_->update(stands_apart(evidence_, groups, own, now) && !disarmed(), now);
  target_->keep_level(level());
  if (const auto& fence = decider_->storage().owner_fence()) target_->on_owner_fence(*fence);
  for (const HostId host : grants_->hosts_on_grants(now)) target_->on_volume_lacking(host, turn);
  if (!lease_->released() && volume_->has_failed(now)) target_->on_storage_failed(now);
  if (lease_->released())
    target_->give_all_up(lease_->may_relinquish(now) && volume_->reads_ok(now), turn);
  else
    target_->tick(acting, isolation_->expired(now), turn);
  // After the target, which may just have given up the last guest.
  shutdown_->tick(beats_->beats_sent(), turn);
  // After the decider and the target, whose answers to this host's operators need no ring.
  desk_->tick(turn);
  desk_->keep_own(turn);
}

void Member::poll(Turn& turn) {
  const Instant now = turn.now.at;
  const LockView& lock = election_->last_view();
  bmcs_->poll(lock, volume_->may_act(now), turn);
  // Afterwards, since that poller takes all requests for readings as its own.
  decider_->guard().poll_power(turn);
  vote(turn);  // it may ask for the ballots
  ring_->tick(lock.decider, shutdown_->begun(), turn);
  volume_->read_slots(decider_->urgent(now), turn);
  // No beat announces this host's own writes to it. Without this, one failed read of the own table
  // would leave an older one on the board.
  board_.promise(settings_.self, {}, {}, target_->sequence());
  volume_->read_records(turn);
}

void Member::vote(Turn& turn) {
  const Instant now = turn.now.at;
  VoteStanding standing;
  if (quorum_.is_set()) {
    const bool own_lock = board_.lock().value.owner.host == settings_.self;
    standing.able = volume_->may_act(now);
    standing.condemned = lease_->has_verdict();
    standing.owner_gone = own_lock ? !domain_lock_.holds() : election_->owner_gone(now);
    add_other_votes(standing, evidence_, board_, quorum_, now);
  }
  for (const auto& vote : quorum_.tick(standing, turn)) turn.orders.votes.push_back(vote);
}

void Member::report(Turn& turn) {
  reporter_->report_hosts(turn);
  reporter_->report_links(turn);
  bmcs_->review(election_->last_view(), turn);
  reporter_->report_decider(candidacy(), turn);
  reporter_->report_volume(turn);
  if (down_->is_due(turn.now.at)) down_->check(hosts(turn.now.at), turn.now.at);
}

void Member::send_beat(Turn& turn) {
  Beat beat = make_beat(turn.now.at);
  const auto due = beats_->take_due(beat, quorum_.states(), turn.now.at);
  if (due.slot) turn.orders.publish.push_back(make_slot_content(beat, turn.now.at));
  if (!due.beat) return;
  auto& words = turn.orders.words = grants_->replies(beat, turn.now.at);
  fences_->add_words(words, turn);
  // A host that has booted behind a fence, or in an outage, cannot read the domain's level.
  if (std::ranges::any_of(words, [](const auto& word) { return word.fence_reply.token != 0; }))
    beat.level = std::max(beat.level, kThirdLevel);
  beats_->send(beat, turn);
}

Beat Member::make_beat(Instant now) const {
  Beat beat;
  beat.level = lease_->unsupported_level() ? settings_.speaks.newest : level();
  beat.speaks = settings_.speaks;
  beat.from = settings_.self;
  beat.incarnation = lease_->incarnation();
  beat.epoch = lease_->joined().epoch;
  beat.config_digest = settings_.config_digest;
  beat.sees_mgmt = evidence_.fresh_on(Link::mgmt, now);
  beat.sees_storage = evidence_.fresh_on(Link::storage, now);
  beat.sees_disk = evidence_.fresh_on_disk(now);
  beat.slot_sequence = lease_->slot_sequence();
  beat.decision_sequence = decider_->sequence();
  beat.ballot_sequence = domain_lock_.sequence();
  beat.table_sequence = target_->sequence();
  beat.given_up = domain_lock_.given_up();
  // Also while it begins to watch the slots, as all do at a death: the decider places guests then.
  beat.volume_ok = now < act_until() && reads_volume(now) && target_->loaded();
  beat.hypervisor_ok = target_->hypervisor_ok();
  beat.leaving = shutdown_->leaving();
  beat.restarting = shutdown_->restarting();
  beat.released = lease_->released();
  beat.load = beats_->load();
  grants_->add_request(beat, now);
  beat.outage.takes_none = disarmed() || board_.in_maintenance(settings_.self);
  beat.outage.disks_wait = !target_->disks().guests.empty() || target_->disks().peers_guests;
  beat.ring = announced_ring(evidence_, quorum_, now);
  beat.cleared = quorum_.cleared();
  beat.device_digest = quorum_.device_digest();
  beat.announcements = digest_of(board_.unrecorded_stamps());
  beat.lying_bmc = bmcs_->unrecorded_liar(beats_->beats_sent());
  if (beat.level >= kSecondLevel) beat.bmcs = bmcs_->announcement(beats_->beats_sent());
  return beat;
}

Publish Member::make_slot_content(const Beat& beat, Instant now) const {
  Publish slot;
  slot.sees_mgmt = beat.sees_mgmt;
  slot.sees_storage = beat.sees_storage;
  slot.sees_disk = beat.sees_disk;
  slot.load = beat.load;
  slot.unasked = grants_->dead_proposers();
  slot.votes_under = quorum_.states();
  slot.vote_lasts = quorum_.states_for();
  if (lease_->released() && target_->gave_all_up()) slot.yielded = lease_->incarnation();
  slot.level = lease_->stored_level();
  slot.speaks = settings_.speaks;
  slot.seeks = decider_->seeks();
  slot.majority = published_terms(evidence_);
  slot.guardian = settings_.guard.guardian;
  if (slot.guardian != DomainId{} || !settings_.guard.wards.empty())
    slot.watched = watched_devices(evidence_, devices_digest_, now);
  if (!lease_->ready()) slot.off_boots = credibly_off_boots(evidence_, now);
  return slot;
}

// Every host is heard or gone, and nothing is under way that time alone could move.
bool Member::calm(const Groups& groups, Instant now) const {
  const LockView& lock = election_->last_view();
  const bool usual_pace = (lock.mine || lock.backup) == volume_->watching();
  return !shutdown_->leaving() && usual_pace && lock.decider != kNoHost && !groups.split() &&
         !isolation_->running() && !election_->outside_ring() && !quorum_.waits_for_slots() &&
         !any_peer_silent(evidence_, board_, now) && !target_->busy() && !grants_->active() &&
         !decider_->storage().busy();
}

// When everything has to be evaluated again if no input asks for it. Unless this host acts and the
// domain is calm, that is with every beat.
Instant Member::next_full_tick(const Groups& groups, bool acting, Instant now) const {
  auto next = std::min({volume_->next_deadline(), bmcs_->next_deadline(),
                        evidence_.first_silence(now), quorum_.next_deadline()});
  if (!acting || !calm(groups, now)) next = std::min(next, beats_->next_deadline());
  if (!acting) return next;
  next = std::min(next, act_until());
  return std::min({next, domain_lock_.next_deadline(), decider_->next_deadline(),
                   target_->next_deadline(), isolation_->next_deadline(now)});
}

// ---- inputs -------------------------------------------------------------------------------------

void Member::step(const Input& input, Now now, Orders& orders) {
  if (const auto* beat = std::get_if<BeatSeen>(&input)) return step(*beat, now, orders);
  if (!scheduler_->dirty() && needs_full_tick(input, now.at)) scheduler_->mark_dirty();
  Turn turn = begin_turn(now, orders);
  detect_stall(now.at);
  std::visit([&](const auto& one) { take(one, turn); }, input);
}

void Member::step(const BeatSeen& beat, Now now, Orders& orders) {
  Turn turn = begin_turn(now, orders);
  detect_stall(now.at);
  take(beat, turn);
}

// Whether an input can change what a tick decides. An own heartbeat that went well cannot: the next
// beat carries its sequence, and a right to act that only lasts longer moves nothing that a tick
// has postponed. Nor can a routine power reading.
bool Member::needs_full_tick(const Input& input, Instant now) const {
  if (const auto* own = std::get_if<OwnHeartbeat>(&input)) return quorum_.is_news(own->votes_under);
  if (const auto* taken = std::get_if<VoteTaken>(&input)) return quorum_.is_news(*taken);
  if (std::holds_alternative<CellsRead>(input)) return false;  // take() goes by what was read
  if (std::holds_alternative<HostDemand>(input)) return false;
  if (const auto* power = std::get_if<PowerSeen>(&input))
    return !evidence_.has(power->host) || !bmcs_->is_routine(*power);
  if (const auto* rights = std::get_if<Rights>(&input))
    return !scheduler_->was_acting() || !lease_->only_prolongs(*rights, now);
  return true;
}

void Member::take(const VolumeReady& ready, Turn& turn) {
  const bool supported = !lease_->unsupported_level() && accept_level(ready.level, turn);
  lease_->on_ready(ready);
  if (!supported) return;
  volume_->abandon_reads();
  grants_->on_ready(ready);
  evidence_.set_own(ready.incarnation);
  evidence_.expect_heartbeats(turn.now.at);
  evidence_.set_late_after_off(ready.late_writes_after_off);
  board_.set_domain(settings_.domain);
  board_.set_ballot_base(ready.ballot_base);
  domain_lock_.on_ready(ready, turn.now.at);
  quorum_.on_volume_lost();  // it forgets what was stated on an earlier connection
  decider_->on_ready(ready, settings_.domain);
  target_->on_ready(ready, turn.now.at);
  target_->on_ladder(turn.now.at);  // the keeper may have killed guests while it was not heard
  board_.want_all();
  turn.note(host_note(Severity::info, "disk", settings_.self,
                      "state volume ready, incarnation " + to_text(ready.incarnation)));
}

void Member::take(const VolumeLost& lost, Turn& turn) {
  lease_->on_lost(lost, turn);
  evidence_.on_observer(false);  // also if the volume is back before the next tick
  evidence_.on_volume_lost();
  domain_lock_.on_lost();
  quorum_.on_volume_lost();
  volume_->abandon_reads();
}

// false: the domain is at a format level that this daemon does not support, and the volume is lost.
bool Member::accept_level(Level level, Turn& turn) {
  if (level <= settings_.speaks.newest) return true;
  if (const auto lost = lease_->on_unsupported_level(level)) take(*lost, turn);
  return false;
}

void Member::take(const OwnHeartbeat& heartbeat, Turn& turn) {
  lease_->on_heartbeat(heartbeat, turn.now.at);
  quorum_.on_stated(heartbeat.votes_under, turn.now.at);
  evidence_.on_own_heartbeat(turn.now.at);
}

void Member::take(const Rights& rights, Turn& turn) {
  const bool self_fencing = lease() == LeaseState::ending || rights.lease == LeaseState::ending;
  lease_->on_rights(rights, turn);
  if (self_fencing) target_->on_ladder(turn.now.at);
}

void Member::take(const AskStamp& stamp, Turn&) { grants_->on_stamp(stamp); }
void Member::take(const OutageCommand& command, Turn& turn) {
  override_->on_command(command, turn);
}
void Member::take(const StartListed& answer, Turn& turn) { target_->on_start_listed(answer, turn); }

bool Member::has_content(Ticket read, const CellSeen& cell) const {
  return volume_->record_read_issued(read) && board_.has_content(cell);
}

void Member::take(const CellsRead& read, Turn& turn) {
  const Instant now = turn.now.at;
  if (decider_->others().on_read(read, now) || target_->foreign_targets().on_read(read, now))
    return scheduler_->mark_dirty();
  if (const auto issued = volume_->slot_read_issued(read.ticket)) {
    if (!accept_formats(read, turn)) return;
    const bool notable = volume_->on_slots(read, scheduler_->before_last_stall_ended(*issued), now);
    // To a host that does not act, this may be the read that was missing.
    if (notable || !scheduler_->was_acting()) scheduler_->mark_dirty();
    return scheduler_->schedule_no_later_than(volume_->next_slot_read());
  }
  auto issued = domain_lock_.reading_since(read.ticket);
  if (!issued) issued = volume_->record_read_issued(read.ticket);
  if (!issued) return;  // it was abandoned: an answer that comes too late says nothing
  if (!accept_formats(read, turn)) return;
  volume_->store_records(read, *issued);
  scheduler_->mark_dirty();
  if (!domain_lock_.on_read(read.ticket, turn)) volume_->on_records_read(now);
}

// false: a cell is in a format that keeps this host from taking part, and the volume is lost.
bool Member::accept_formats(const CellsRead& read, Turn& turn) {
  for (const auto& cell : read.cells) {
    if (cell.health != CellHealth::unknown_version) continue;
    const bool decision = cell.cell.region == Region::decision && cell.domain == settings_.domain;
    if (decision && !accept_level(cell.level, turn)) return false;
    if (auto why = why_release_is_unfit(settings_, cell); !why.empty()) {
      take(VolumeLost{std::move(why)}, turn);
      return false;
    }
    // The decisions tell whether the domain has gone on to that level.
    if (cell.level > settings_.speaks.newest) board_.want_words();
  }
  return true;
}

void Member::take(const CellWritten& written, Turn& turn) {
  if (written.cell.region == Region::ballot) domain_lock_.on_written(written, turn);
  if (written.cell.region == Region::decision) decider_->on_written(written, turn);
  if (written.cell.region == Region::table) target_->on_written(written, turn);
}

// The hot path: a routine beat allocates nothing, and causes no full tick.
void Member::take(const BeatSeen& seen, Turn& turn) {
  const Beat& beat = seen.beat;
  BeatNews news = BeatNews::none;
  if (beat.word.fence.token != 0 || beat.word.fence_reply.token != 0) {
    fences_->on_beat(beat, turn);
    grants_->on_identity_reply(beat);
    scheduler_->mark_dirty();
  }
  if (same_members(beat.config_digest, settings_.config_digest)) {
    news = evidence_.on_beat(beat, turn.now.at);
  } else {  // its bits may mean other hosts
    Beat bare = beat;
    bare.sees_mgmt.reset();
    bare.sees_storage.reset();
    bare.sees_disk.reset();
    bare.bmcs = {};
    if (bare.outage.grantees.any()) bare.outage.grantees.set();
    bare.cleared = {};  // it has not looked at the votes of hosts that its file lacks
    news = evidence_.on_beat(bare, turn.now.at);
  }
  if (news == BeatNews::none) return;
  if (news == BeatNews::changed) {
    scheduler_->mark_dirty();
    election_->on_changed_beat(beat, turn);
  }
  override_->on_beat(beat, turn.now.at);
  grants_->on_beat(beat, turn.now.at);
  bmcs_->on_beat(beat, turn.now.at);
  const bool wanted = board_.wants();
  board_.promise(beat.from, beat.decision_sequence, beat.ballot_sequence, beat.table_sequence);
  board_.on_given_up({beat.from, beat.incarnation, beat.epoch}, beat.given_up);
  if (board_.wants() != wanted) scheduler_->mark_dirty();
}

// An unreadable beat is no sign of life: only its sender's format levels are taken from it. Whether
// the domain has gone on without this host is for the decisions to say: one member with a release
// that is too new must not silence all others.
void Member::take(const OtherLevel& seen, Turn&) {
  if (!evidence_.has(seen.from) || seen.from == settings_.self) return;
  evidence_.on_other_level(seen.from, seen.speaks);
  if (seen.level > settings_.speaks.newest) board_.want_words();
}

// The ward's silence is timed anew before the reply can leave.
void Member::take(const WardRequest& request, Turn& turn) {
  const Instant now = turn.now.at;
  auto& guard = decider_->guard();
  if (settings_.speaks.newest < kFourthLevel || !guard.on_request(request, now)) return;
  auto reply = grants_->reply_to(request, now);
  reply.could_take_over = decider_->deciding() && decider_->armed() &&
                          guard.could_take_over(request.from, now) &&
                          !lease_->heartbeats_late(now) && target_->disks().guests.empty();
  turn.orders.domain_messages.emplace_back(std::move(reply));
}
void Member::take(const GuardianReply& reply, Turn& turn) { grants_->on_reply(reply, turn.now.at); }

void Member::take(const ArrivalRequest& request, Turn& turn) {
  decider_->on_arrival_request(request, turn.now.at);
}

void Member::take(const ArrivalReply& reply, Turn& turn) {
  target_->foreign_targets().on_reply(reply, turn.now.at);
}

void Member::take(const AskForArrival& question, Turn& turn) {
  target_->foreign_targets().ask(question, turn.now.at);
}

void Member::take(const MigrationTrust& trust, Turn&) { target_->on_trust(trust); }

void Member::take(const Load& load, Turn&) { beats_->on_load(load); }

void Member::take(const BmcIdentified& bmc, Turn& turn) {
  if (!evidence_.has(bmc.host)) return decider_->others().on_bmc_guid(bmc.host, bmc.guid);
  bmcs_->on_identified(bmc, turn.now.at);
}
void Member::take(const OutletAnswer& answer, Turn& turn) {
  if (!decider_->others().on_outlets(answer, turn.now.at)) bmcs_->on_outlets(answer, turn);
}
void Member::take(const StoreAccess& access, Turn&) { target_->on_access(access); }
void Member::take(const StoreAnswer& answer, Turn& turn) { decider_->on_store(answer, turn); }
void Member::take(const NfsClients& own, Turn&) { target_->on_nfs_clients(own); }
void Member::take(const LocksReleased& answer, Turn& turn) { target_->on_locks(answer, turn); }
void Member::take(const PowerSeen& answer, Turn& turn) {
  if (!decider_->others().on_power(answer, turn.now.at)) bmcs_->on_power(answer, turn);
}
void Member::take(const PowerOffTaken& taken, Turn& turn) { decider_->on_power_off(taken, turn); }

void Member::take(const RingMembers& members, Turn& turn) {
  ring_->on_members(members, turn);
  target_->on_ring_changed();
}
void Member::take(const RingQuorum& quorum, Turn& turn) { ring_->on_quorum(quorum, turn); }
void Member::take(const RingLost& lost, Turn& turn) { ring_->on_lost(lost, turn); }
void Member::take(const DeviceSet& device, Turn&) { quorum_.on_device(device); }
void Member::take(const DeviceLost& lost, Turn& turn) { quorum_.on_device_lost(lost, turn); }
void Member::take(const RingFormed& formed, Turn& turn) { quorum_.on_ring(formed, turn.now.at); }
void Member::take(const VoteTaken& taken, Turn& turn) { quorum_.on_taken(taken, turn.now.at); }

// A guest that ends by force after the right to act has run out may have been killed by the keeper.
void Member::take(const GuestSeen& seen, Turn& turn) {
  const bool forced = seen.stopped == Stopped::by_host || seen.stopped == Stopped::failed;
  if (forced && turn.now.at >= act_until()) target_->on_ladder(seen.guest, turn.now.at);
  target_->on_guest(seen, turn);
}

void Member::take(const HypervisorUp& up, Turn& turn) { target_->on_hypervisor_up(up, turn); }
void Member::take(const HypervisorDown& down, Turn& turn) {
  target_->on_hypervisor_down(down, turn);
}
void Member::take(const HypervisorSilent& is, Turn& turn) {
  target_->on_hypervisor_silent(is.silent, turn);
}
void Member::take(const GuestDefinition& definition, Turn& turn) {
  target_->on_definition(definition, turn);
}
void Member::take(const UnrecordedDefinition& told, Turn&) { board_.on_unrecorded(told); }
void Member::take(const HostOffers& offers, Turn&) { target_->on_offers(offers); }
void Member::take(const HostMisses& misses, Turn& turn) {
  target_->on_missing(misses, turn.now.at);
}
void Member::take(const GuestProbed& probed, Turn& turn) { target_->on_probed(probed, turn.now); }
void Member::take(const DisksWaiting& waiting, Turn&) { target_->on_disks(waiting); }
void Member::take(const GuestUp& up, Turn&) { target_->on_up(up); }
void Member::take(const ImagesCreated& created, Turn& turn) { target_->on_images(created, turn); }
void Member::take(const ResourcesSeen& seen, Turn&) { target_->on_resources(seen); }
void Member::take(const FencePeer& request, Turn& turn) { target_->on_fence(request, turn); }
void Member::take(const OwnersRead& read, Turn& turn) { target_->on_owners(read, turn); }
void Member::take(const TablesRecalled& recalled, Turn&) { self_fence_->recall(recalled.tables); }
void Member::take(const ActDone& done, Turn& turn) { target_->on_done(done, turn); }
void Member::take(const HookAllowed& allowed, Turn& turn) { target_->on_hook(allowed, turn); }

// false: the lease allows no change of the own table, and the request has been refused.
bool Member::accept_change(Ticket request, Turn& turn) const {
  auto why = lease_->why_no_change(target_->loaded(), turn.now.at);
  if (why.empty()) return true;
  turn.orders.replies.push_back({request, false, 1, std::move(why)});
  return false;
}

void Member::take(const Protect& protect, Turn& turn) {
  if (accept_change(protect.request, turn)) target_->on_protect(protect, lock(turn.now.at), turn);
}
void Member::take(const Unprotect& unprotect, Turn& turn) {
  if (accept_change(unprotect.request, turn))
    target_->on_unprotect(unprotect, election_->owner_lives(turn.now.at), turn);
}
void Member::take(const MigrateGuest& migrate, Turn& turn) {
  if (accept_change(migrate.request, turn)) target_->on_migrate_guest(migrate, turn);
}
void Member::take(const CancelMigration& cancel, Turn& turn) {
  if (accept_change(cancel.request, turn)) target_->on_cancel_migration(cancel, turn);
}
void Member::take(const PostCopyAdvanced& advanced, Turn& turn) {
  target_->on_post_copy_advanced(advanced.guest, turn.now.at);
}
void Member::take(const HostHealth& health, Turn& turn) {
  target_->on_health(health, turn);
  auto demand = target_->demand_after(health, turn.now.at);
  if (!demand) return;
  take(*demand, turn);
  if (level() >= kSecondLevel) turn.orders.demands.push_back(std::move(*demand));
}
void Member::take(const HostDemand& demand, Turn& turn) {
  if (evidence_.has(demand.host)) decider_->on_demand(demand, turn.now.at);
}
void Member::take(const BalanceAdvice& advice, Turn& turn) {
  decider_->balance().on_advice(advice, turn.now.at);
}
void Member::take(const BalancePlanned& planned, Turn&) { decider_->balance().on_planned(planned); }
void Member::take(const MigrationConditions& conditions, Turn&) {
  target_->on_conditions(conditions);
  decider_->balance().set_clock(conditions.clock);
}
void Member::take(const GuestCommand& command, Turn& turn) {
  if (accept_change(command.request, turn)) target_->on_guest_command(command, turn);
}

// These two are not refused, but wait until their timeout: Pacemaker blames a failure on the host.
void Member::take(const StartGuest& start, Turn& turn) { target_->on_start_guest(start, turn); }
void Member::take(const StopGuest& stop, Turn& turn) { target_->on_stop_guest(stop, turn); }

void Member::take(const PleaseAssign& please, Turn& turn) {
  decider_->on_please(please, turn);
  target_->on_please(please, turn);
}

// Any daemon may have to judge by the power reading that follows a fencing.
void Member::take(const OperatorAsk& ask, Turn& turn) {
  if (asks_to_fence(ask)) evidence_.on_power_off_ordered(ask.host, turn.now.at);
  desk_->on_ask(ask, turn);
}
void Member::take(const OperatorAnswer& answer, Turn& turn) { desk_->on_answer(answer, turn); }

void Member::take(const MachineStops&, Turn& turn) { shutdown_->on_host_stops(turn); }
void Member::take(const Leaving& leaving, Turn& turn) {
  shutdown_->on_daemon_stops(leaving, beats_->beats_sent(), turn);
}

// ---- queries ------------------------------------------------------------------------------------

bool Member::uses_volume() const { return lease_->ready(); }

bool Member::reads_volume(Instant now) const {
  return lease_->ready() && (volume_->reads_ok(now) || volume_->catching_up(now));
}

bool Member::ready() const { return lease_->ready() && target_->loaded(); }
const Incarnation& Member::incarnation() const { return lease_->incarnation(); }
LeaseState Member::lease() const { return lease_->rights().lease; }
Instant Member::act_until() const { return lease_->act_until(); }
std::optional<Instant> Member::on_grants_since() const { return grants_->on_grants_since(); }
std::optional<OutageLimit> Member::outage_limit(Instant now) const { return grants_->limit(now); }
bool Member::hypervisor_answers() const { return target_->hypervisor_ok(); }
bool Member::left() const { return shutdown_->announced(beats_->beats_sent()) && !hands_over(); }

bool Member::hands_over() const {
  const auto now = scheduler_->last_tick();
  return now && shutdown_->hands_over(*now);
}

LockView Member::lock(Instant now) const { return election_->view(candidacy(), now); }
Level Member::level() const { return lease_->level(); }
Level Member::oldest_level() const { return oldest_stored_level(evidence_, board_, level()); }

std::vector<std::vector<HostId>> Member::split_groups() const {
  return recorded_split_groups(board_);
}

std::optional<Disarmed> Member::disarmed() const { return recorded_disarm(board_); }

// This host's own problems first, then those of the domain, of other hosts, and of guests.
std::vector<Problem> Member::problems(Instant now) const {
  if (is_removed(evidence_, board_, now)) return {{"host-removed"_problem, about(settings_.self)}};
  std::vector<Problem> list;
  add_level_problems(list, settings_, evidence_, *lease_);
  fences_->add_problems(list, now);
  if (auto problem = lease_->volume_problem())
    list.push_back(std::move(*problem));
  else if (!volume_->reads_ok(now) && !volume_->catching_up(now))
    list.push_back({"volume-reads-stall"_problem, about(settings_.self)});
  grants_->add_problems(list, now);
  self_fence_->add_guest_problems(list, now);
  override_->add_problems(list, now);
  if (auto problem = lease_->release_problem()) list.push_back(std::move(*problem));
  // Without the volume, as during a hold, the slots that were read last are out of date.
  if (uses_volume()) add_lease_problems(list, evidence_);
  if (auto problem = isolation_->problem(now)) list.push_back(std::move(*problem));
  if (const auto cell = board_.unknown_cell();
      uses_volume() && volume_->reads_ok(now) && !volume_->doubt_may_pass() && !cell.empty())
    list.push_back({board_.on_other_copy() == kNoHost ? "volume-damaged"_problem
                                                      : "volume-damaged/copy"_problem,
                    {},
                    {{"cell", Phrase{cell}}, {"other", board_.on_other_copy()}}});
  add_domain_problems(list, board_);
  if (uses_volume() && lock(now).decider == kNoHost)
    list.push_back(
        {lease_->heartbeats_late(now) ? "no-decider/volume"_problem : "no-decider"_problem,
         {},
         {{"why", Phrase{election_->why_no_decider(candidacy(), now)}}}});
  add_quorum_problems(list, evidence_, quorum_, now);
  bmcs_->add_problems(list, election_->last_view(), now);
  if (!evidence_.ring_up()) list.push_back({"no-ring"_problem, about(settings_.self)});
  auto views = hosts(now);
  // The usual remedies would have it powered on.
  std::erase_if(views, [&](const HostView& one) { return override_->stays_off(one.host); });
  add_host_problems(list, views);
  if (uses_volume()) add_absent_host_problems(list, board_, views);
  election_->membership().add_file_problems(list);
  if (uses_volume()) election_->membership().add_directory_problems(list, now);
  for (auto& problem : decider_->problems(now)) list.push_back(std::move(problem));
  for (auto& problem : target_->problems(now)) list.push_back(std::move(problem));
  add_left_behind_problems(list, board_, *target_);
  return list;
}

std::vector<HostView> Member::hosts(Instant now) const {
  return view_hosts(settings_, evidence_, board_, *lease_, volume_->reads_ok(now), now);
}

std::optional<HostState> Member::host_state(HostId host, Instant now) const {
  if (!evidence_.has(host)) return std::nullopt;
  return judge_member(host, evidence_, board_, *lease_, volume_->reads_ok(now), now).state;
}

bool Member::is_silent(HostId host, Instant now) const {
  const auto state = host_state(host, now);
  return state && gives_no_sign_of_guests(*state);
}

std::vector<DownGuest> Member::down_guests(Instant now) const {
  return down_->list(hosts(now), ready() && reads_volume(now), now);
}

DomainHealth Member::health(Instant now) const {
  return view_health(board_, settings_.self, settings_.guests.health.mode, target_->health(),
                     [&](HostId host) { return evidence_.of(host).heard(now, settings_.timing); });
}

std::vector<EndedHolder> Member::ended_holders(GuestId guest) const {
  return view_ended_holders(board_, guest);
}

std::vector<Incarnation> Member::boots(HostId host) const { return desk_->boots(host); }

ProofAbout Member::proof(HostId host, Instant now) const {
  return proof_about(evidence_, host, evidence_.of(host).incarnation(), now);
}

bool Member::another_stops() const {
  const auto now = scheduler_->last_tick();
  return now && any_peer_stopping(evidence_, *now);
}

std::vector<Foreseen> Member::foresee(const std::vector<HostId>& lost, Instant now) const {
  return decider_->foresee(lost, now);
}

Place Member::place_for(const GuestEntry& guest, HostId only, Instant now) const {
  return decider_->capacity().place_start(guest, only, now);
}

const Capacity& Member::capacity() const { return decider_->capacity(); }

BalanceScene Member::balance_scene(Instant now) const { return decider_->balance().scene(now); }
BalanceView Member::balance(Instant now) const { return decider_->balance().view(now); }

std::vector<GuestView> Member::guests() const {
  return view_guests(board_, *target_, settings_.self);
}

std::optional<GuestView> Member::guest_called(const std::string& guest) const {
  return view_guest(guest, board_, *target_, settings_.self);
}

std::vector<std::string> Member::names_like_hosts() const {
  std::vector<std::string> names;
  for (const auto& [guest, facts] : board_.guests())
    if (const auto* claim = facts.newest(); claim != nullptr && refers_to_host(claim->entry->name))
      names.push_back(claim->entry->name);
  for (const auto& [guest, seen] : target_->all_seen())
    if (refers_to_host(seen.name)) names.push_back(seen.name);
  return names;
}

std::vector<GuestId> Member::protected_guests() const { return protected_guest_ids(board_); }

HostId Member::last_recorded_on(GuestId guest) const {
  const auto* newest = find_newest_claim(board_, guest);
  return newest == nullptr ? kNoHost : newest->host;
}

std::set<std::string> Member::needs() const { return needs_of_guests(board_); }
const HostTable& Member::own_table() const { return target_->table(); }
std::vector<const GuestEntry*> Member::unconfirmed_claims() const {
  return target_->unconfirmed_claims();
}
std::map<GuestId, Instant> Member::ended_guests() const { return target_->ended_guests(); }
std::vector<GuestId> Member::guests_with_local_disks() const {
  return guest_ids(board_, copies_disks);
}
std::vector<GuestId> Member::replicated_guests() const { return guest_ids(board_, is_replicated); }
ResourceOrders Member::resource_orders(Instant now) const { return target_->resource_orders(now); }
CopyFate Member::copy_fate(GuestId guest, Generation claimed_by) const {
  return target_->copy_fate(guest, claimed_by);
}
const GuestSeen* Member::seen_here(GuestId guest) const { return target_->seen(guest); }
const std::map<GuestId, GuestSeen>& Member::all_seen_here() const { return target_->all_seen(); }

std::vector<QueuedMigration> Member::migration_queue(Instant now) const {
  return target_->migrations().view(now);
}

bool Member::has_recorded_all() const { return target_->has_recorded_all(); }
bool Member::stop_gives_up_change(GuestId guest) const {
  return target_->stop_gives_up_change(guest);
}

// Below format level 3 a record does not tell whether it is newer than an announcement.
std::vector<UnrecordedDefinition> Member::unrecorded_definitions() const {
  return level() >= kThirdLevel ? target_->unrecorded() : std::vector<UnrecordedDefinition>{};
}

std::string Member::why_refused(const MigrateGuest& request, Now now) const {
  auto why = lease_->why_no_change(target_->loaded(), now.at);
  return why.empty() ? target_->migrations().why_refused(request, now) : why;
}

const MigrationPlanner& Member::migration_planner() const {
  return target_->migrations().routes().planner();
}

TargetPlan Member::plan_migration(TargetQuery query, Instant now) const {
  return target_->migrations().plan_targets(std::move(query), now);
}

const ArrivalReply* Member::arrival_reply(GuestId guest) const {
  return target_->foreign_targets().reply(guest);
}

const GuestEntry* Member::foreign_offer(GuestId guest) const {
  return target_->incoming_copies().offer_of(guest);
}

std::set<std::string> Member::wanted_authorities() const { return target_->wanted_authorities(); }

Link Member::migration_link(HostId to, Instant now) const {
  return target_->migrations().routes().choose_link(to, std::nullopt, now);
}

std::optional<GuestHere> Member::guest_here(const std::string& guest) const {
  return target_->here(guest);
}

StartAnswer Member::may_start(GuestId guest, const std::string& name, HookOp op,
                              Instant now) const {
  return lease_->may_start({name, target_->may_start(guest, name, op, now), target_->knows(guest),
                            target_->killed(guest)},
                           now);
}

}  // namespace wardom::core
