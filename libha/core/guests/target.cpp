#include "libha/core/guests/target.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_findings.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::core {

Target::Target(const Evidence& evidence, Board& board, const Capacity& capacity,
               const TargetSettings& settings, GuardSettings site)
    : table_(evidence, board),
      guests_(evidence.self()),
      kill_list_(table_, guests_),
      late_writes_(evidence, table_, guests_, kill_list_, settings.probes_stores),
      recorder_(board, table_, guests_, settings.failures),
      requests_(board, table_, guests_),
      releaser_(evidence, board, table_),
      gate_(evidence, board, table_),
      copies_(board, table_, guests_, kill_list_),
      replicator_(evidence, board, table_),
      starter_(evidence, board, table_, guests_, kill_list_, late_writes_, recorder_, requests_,
               gate_, copies_, replicator_, settings),
      stopper_(evidence.timing(), board, capacity, table_, guests_, late_writes_, starter_,
               recorder_, settings.isolation),
      pacemaker_(evidence.timing(), table_, guests_, late_writes_, requests_, starter_, stopper_),
      foreign_(evidence, table_, std::move(site)),
      migrator_(board, table_, guests_, starter_, pacemaker_, foreign_),
      queue_(table_, guests_, {evidence, board, capacity, table_, settings.migration}, migrator_),
      resumer_(board, table_, guests_, foreign_, idle()),
      reaper_(board, table_, guests_, recorder_, starter_, copies_),
      failures_(board, capacity, table_, guests_, late_writes_, stopper_, idle(),
                settings.failures),
      health_{{board, table_, settings.health},
              {table_, health_.own, queue_, idle()},
              {table_, guests_, capacity.demands(), settings}},
      moves_{
          {evidence.timing(), board, table_, guests_, stopper_, queue_, idle(), settings.migrates},
          {{evidence, board, capacity, settings}, table_, queue_, idle()}},
      relinquisher_(evidence.timing(), board, table_, guests_, starter_, stopper_, idle()),
      reclaimer_(board, table_, guests_, requests_, starter_, recorder_),
      operator_(board, table_, guests_, requests_, starter_, stopper_, idle(), reclaimer_,
                recorder_, capacity),
      protection_(board, table_, guests_, requests_, starter_),
      commands_(table_, moves_.evacuator, health_.own) {}

// ---- the tick -----------------------------------------------------------------------------------

void Target::tick(bool volume_ok, std::optional<Duration> isolated, Turn& turn) {
  // Requests time out even without the volume, so that no caller waits for ever.
  acting_ = false;
  protection_.expire(turn);
  pacemaker_.expire_stops(turn);
  operator_.expire(turn);
  queue_.expire(turn);
  replicator_.expire(turn);
  starter_.fail_outdated_starts(turn);
  requests_.tick(starter_.guests(), turn);
  pacemaker_.follow_volume(volume_ok, turn);
  commands_.follow_volume(volume_ok, turn.now.at);

  // Nothing else is done without the volume and the own table.
  if (!volume_ok) return late_writes_.on_unobserved(turn.now.at);
  if (table_.me().incarnation.is_none() || !ensure_loaded(turn)) return;
  acting_ = true;

  // Before the reaper removes what an earlier boot has left in the table.
  if (!table_.declared_dead()) follow_health(turn);

  // Before the claims, which the gate may refuse.
  releaser_.tick(turn);
  gate_.tick(turn.now.at);

  // The reaper comes first, since it finds a verdict on this host. After one, guests are only
  // killed.
  reaper_.tick(turn);
  if (!table_.declared_dead()) manage_guests(isolated, turn);

  // The keeper's list follows the table only while that has no unwritten change. The write comes
  // last, so that one write carries all changes of the tick.
  sync_kill_list(turn);
  table_.record_resources();
  table_.flush(turn);
}

void Target::sync_kill_list(Turn& turn) {
  auto starting = starter_.guests();
  copies_.add_guests(starting);
  kill_list_.sync(starting, turn);
}

void Target::follow_health(Turn& turn) {
  health_.own.tick(turn);
  health_.response.tick(turn);
  health_.own.store(turn.now.at);
}

void Target::manage_guests(std::optional<Duration> isolated, Turn& turn) {
  commands_.adopt_maintenance(turn);
  table_.age_missing(turn.now.at);

  // Before the claims: an unprotect is refused for a guest whose claim is in progress.
  protection_.tick(turn);
  reclaimer_.tick(relinquisher_.machine_stops(), turn);

  // Pacemaker's requests follow the claims, so that a stop also cancels a claim of this tick, and
  // they precede the migrations, which give way to a stop.
  pacemaker_.on_gone(starter_.tick(turn));
  copies_.tick(starter_.guests(), turn);
  recorder_.tick(turn);
  replicator_.tick(turn);
  pacemaker_.tick(turn);
  operator_.tick(turn);
  requests_.reply_to_fulfilled(turn);

  // Each failure is handled at once: it may change the table, and no guest is sent while that has
  // an unwritten change.
  migrator_.adopt_recorded(turn.now.at);
  for (const auto& [guest, by] : operator_.waiting_stops())
    migrator_.cancel(guest, "it is being stopped by " + by);
  for (const GuestId guest : migrator_.guests()) handle(migrator_.advance(guest, turn), turn);
  resumer_.tick(turn);
  moves_.balance.tick(turn);
  queue_.tick(turn);
  foreign_.tick(turn);
  pass_on_failed_evacuations(turn.now.at);

  // These three go by which guests are wanted running, so they wait for the recorder. Each takes
  // only idle guests, so the first one wins: a guest that has to leave is not restarted here.
  if (!recorder_.suspended()) {
    relinquisher_.tick(turn);
    moves_.evacuator.tick(turn);
    failures_.tick(turn);
  }

  // Last, since any of the above may have begun a stop, and isolation takes the remaining guests.
  pacemaker_.on_gone(stopper_.tick(isolated, turn));
}

void Target::give_all_up(bool volume_ok, Turn& turn) {
  acting_ = false;
  starter_.forget_all();
  copies_.forget_all();
  stopper_.forget_all();
  requests_.on_lease_ended(turn);
  protection_.on_lease_ended(turn);
  pacemaker_.on_lease_ended(turn);
  operator_.on_lease_ended(turn);
  migrator_.on_lease_ended();
  queue_.on_lease_ended(turn);
  moves_.evacuator.on_lease_ended();
  commands_.on_lease_ended(turn);
  replicator_.on_lease_ended();
  replicator_.expire(turn);
  if (!volume_ok || !table_.begin_release(turn.now.at) || !ensure_loaded(turn)) return;
  relinquisher_.relinquish_all(turn);
  kill_list_.sync({}, turn);
  table_.flush(turn);
}

bool Target::ensure_loaded(Turn& turn) {
  if (table_.loaded()) return true;
  if (!table_.load(turn)) return false;
  const std::string why = "wardom-keeper on " + host_text(table_.self()) +
                          " was restarted before this stood on the volume; try again";
  protection_.fail_unwritten(why, turn);
  commands_.fail_unwritten(why, turn);
  starter_.on_table_loaded(turn.now.at);
  releaser_.on_table_loaded(turn.now.at);
  recorder_.suspend(turn.now.at);
  recorder_.read_all_definitions();
  health_.own.on_table_loaded(turn);
  return true;
}

// The evacuator first: it ignores a guest that is being stopped.
void Target::handle(const Migrator::Outcome& outcome, Turn& turn) {
  if (!outcome) return;
  queue_.on_outcome(*outcome, turn);
  pass_on_failed_evacuations(turn.now.at);
  if (outcome->guest_lost) stopper_.give_up_lost(outcome->guest, outcome->why, turn);
  if (outcome->left_paused) resumer_.begin(outcome->guest, *outcome->left_paused, turn.now.at);
}

void Target::pass_on_failed_evacuations(Instant now) {
  for (const auto& failed : queue_.take_failed_evacuations()) {
    if (failed.for_balance)
      moves_.balance.on_migration_failed(failed);
    else
      moves_.evacuator.on_migration_failed(failed, now);
  }
}

// Only what tick() can act on: a deadline that has passed and stays would spin the loop.
Instant Target::next_deadline() const {
  auto next = std::min({requests_.next_deadline(starter_.guests()), pacemaker_.expiry_deadline(),
                        operator_.next_deadline(), protection_.next_deadline(),
                        replicator_.next_deadline()});
  if (!acting_) return std::min(next, pacemaker_.deadline_without_volume());
  next = std::min({next, table_.next_deadline(), releaser_.next_deadline(), gate_.next_deadline()});
  if (table_.declared_dead()) return std::min(next, reaper_.next_deadline());
  next = std::min({next, starter_.listing_deadline(), stopper_.next_deadline(),
                   pacemaker_.next_deadline(), migrator_.next_deadline(), failures_.next_deadline(),
                   moves_.evacuator.next_deadline(), reclaimer_.next_deadline(),
                   starter_.next_deadline(), queue_.next_deadline(), resumer_.next_deadline(),
                   recorder_.next_deadline(), copies_.next_deadline(), foreign_.next_deadline()});
  // libvirt's return is an input.
  return guests_.connected() ? std::min(next, reaper_.next_deadline()) : next;
}

// ---- inputs -------------------------------------------------------------------------------------

void Target::on_ready(const VolumeReady& ready, Instant now) {
  kill_list_.adopt(ready.listed);
  foreign_.on_ready(ready);
  if (!table_.on_ready(ready, now)) return;
  starter_.forget_all();
  copies_.forget_all();
  stopper_.forget_all();
  replicator_.on_table_reset();
  failures_.on_table_reset();
  migrator_.on_table_reset(now);
}

void Target::on_written(const CellWritten& written, Turn& turn) {
  if (!table_.on_written(written, turn)) return;
  requests_.reply_to_fulfilled(turn);
  commands_.on_table_written(turn);
  protection_.on_table_written(turn);
}

void Target::on_guest(const GuestSeen& seen, Turn& turn) {
  guests_.on_guest(seen, turn.now.at);
  starter_.on_guest(seen);
  copies_.on_guest(seen);
  migrator_.on_guest(seen, turn);
  stopper_.on_guest(seen, turn);
  resumer_.on_guest(seen);
  if (table_.loaded()) recorder_.record_state(seen, turn);
}

void Target::on_hypervisor_up(const HypervisorUp& up, Turn& turn) {
  guests_.on_connected();
  starter_.on_libvirt_back(turn.now.at);
  reaper_.on_libvirt_connected();
  recorder_.read_all_definitions();
  for (const auto& guest : up.guests) on_guest(guest, turn);
  turn.note({Severity::info, "libvirt", table_.self(), GuestId{}, RecoveryId{}, Step::none,
             "libvirt answers: " + std::to_string(up.guests.size()) + " guests defined"});
}

void Target::on_hypervisor_down(const HypervisorDown& down, Turn& turn) {
  guests_.on_disconnected(down.reason, turn);
  starter_.on_libvirt_disconnected(turn.now.at);
  copies_.on_libvirt_disconnected();
  stopper_.on_libvirt_disconnected();
  failures_.on_libvirt_disconnected();
  pacemaker_.on_libvirt_disconnected();
  migrator_.on_libvirt_disconnected();
  resumer_.on_libvirt_disconnected();
  recorder_.on_libvirt_disconnected();
}

void Target::on_hypervisor_silent(bool silent, Turn& turn) {
  if (guests_.on_silent(silent, turn) && !silent) starter_.on_libvirt_back(turn.now.at);
}

void Target::on_definition(const GuestDefinition& definition, Turn& turn) {
  // The result of a check is no news from libvirt.
  if (need::has_kind(definition.needs, need::kChecked))
    return recorder_.record_checked_needs(definition);
  guests_.on_definition(definition);
  recorder_.record_definition(definition, turn);
}

// Each part recognises the answers to its own calls by their tickets.
void Target::on_done(const ActDone& done, Turn& turn) {
  if (done.act == Act::describe) return recorder_.on_described(done, turn.now.at);
  guests_.on_call_answered();
  if (done.act == Act::abort_start) return starter_.on_cancel_done(done, turn);
  if (failures_.on_resume_done(done, turn)) return;
  if (done.act == Act::start || done.act == Act::resume) return starter_.on_start_done(done, turn);
  if (!done.ok)
    turn.note({Severity::warning, "libvirt", table_.self(), done.guest, RecoveryId{}, Step::none,
               "libvirt: " + done.error});
  if (done.act == Act::kill && done.ok && done.running == Running::no) guests_.mark_off(done.guest);
  reaper_.on_done(done);
  copies_.on_done(done, turn.now.at);
  operator_.on_done(done, turn);
  stopper_.on_done(done, turn.now.at);
  pacemaker_.on_done(done, turn.now.at);
  resumer_.on_done(done, turn.now.at);
  if (!starter_.on_define_done(done, turn)) handle(migrator_.on_done(done, turn), turn);
  starter_.on_cancel_done(done, turn);
}

void Target::on_please(const PleaseAssign& please, Turn& turn) {
  pacemaker_.on_assign_request(please, acting_, turn);
}

// ---- queries ------------------------------------------------------------------------------------

std::optional<Instant> Target::killed(GuestId guest) const {
  return starter_.contains(guest) || copies_.is_open(guest) ? std::nullopt
                                                            : kill_list_.killed_at(guest);
}

std::set<std::string> Target::wanted_authorities() const {
  std::set<std::string> wanted;
  copies_.add_authorities(wanted);
  foreign_.add_authorities(wanted);
  wanted.erase("");
  return wanted;
}

CopyFate Target::copy_fate(GuestId guest, Generation claimed_by) const {
  const auto* facts = table_.loaded() ? find_guest_facts(table_.board(), guest) : nullptr;
  const auto* record = facts == nullptr ? nullptr : facts->record();
  if (record == nullptr) return CopyFate::open;
  const auto* own = table_.find(guest);
  if (own != nullptr && !table_.is_mine(*own)) own = nullptr;  // it ended with an earlier boot
  const auto fate = core::copy_fate(record->entry, own, table_.self(), claimed_by);
  // A host that has only taken the record over withdraws nothing.
  const bool by_other = record->host != record->entry->local_disks.host;
  return fate == CopyFate::abandoned && by_other ? CopyFate::open : fate;
}

bool Target::busy() const {
  return !starter_.empty() || protection_.awaits_reads() || !table_.settled();
}

bool Target::hands_over() const {
  return busy() || !stopper_.empty() || migrator_.any_unsent() || copies_.any_open();
}

std::vector<Problem> Target::problems(Instant now) const {
  std::vector<Problem> list;
  table_.add_problems(list);
  guests_.add_problems(list);
  releaser_.add_problems(list);
  gate_.add_problems(list, now);
  starter_.add_problems(list, now);
  failures_.add_problems(list);
  resumer_.add_problems(list);
  migrator_.add_problems(list, now);
  stopper_.add_problems(list, now);
  pacemaker_.add_problems(list);
  reaper_.add_problems(list);
  recorder_.add_problems(list);
  add_finding_problems(table_.board(), list);
  moves_.evacuator.add_problems(list);
  return list;
}

}  // namespace wardom::core
