// All that a host does with its own guests: claim, start, stop, migrate, and give up. Target passes
// each input to the parts that it concerns, and orders their work in a tick. The rules and the
// state are in the parts. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/balance_mover.hpp"
#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/demand_reporter.hpp"
#include "libha/core/guests/evacuator.hpp"
#include "libha/core/guests/failure_handler.hpp"
#include "libha/core/guests/guest_recorder.hpp"
#include "libha/core/guests/health_response.hpp"
#include "libha/core/guests/hook_gate.hpp"
#include "libha/core/guests/host_commands.hpp"
#include "libha/core/guests/idle_guests.hpp"
#include "libha/core/guests/kill_list.hpp"
#include "libha/core/guests/late_writes.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/lock_release_gate.hpp"
#include "libha/core/guests/lock_releaser.hpp"
#include "libha/core/guests/migration_queue.hpp"
#include "libha/core/guests/migrator.hpp"
#include "libha/core/guests/operator_guests.hpp"
#include "libha/core/guests/orphan_reaper.hpp"
#include "libha/core/guests/own_health.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/pacemaker_guests.hpp"
#include "libha/core/guests/protection_handler.hpp"
#include "libha/core/guests/reclaimer.hpp"
#include "libha/core/guests/relinquisher.hpp"
#include "libha/core/guests/replicator.hpp"
#include "libha/core/guests/source_resumer.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/guests/stopper.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/local_guest.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/target_settings.hpp"
#include "libha/core/model/turn.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

class Target {
 public:
  Target(const Evidence& evidence, Board& board, const Capacity& capacity,
         const TargetSettings& settings, GuardSettings site = {});
  Target(const Target&) = delete;  // the parts refer to one another
  Target& operator=(const Target&) = delete;

  // From the keeper.
  void on_ready(const VolumeReady& ready, Instant now);
  void on_written(const CellWritten& written, Turn& turn);
  void on_start_listed(const StartListed& answer, Turn& turn) {
    starter_.on_start_listed(answer, turn);
    copies_.on_start_listed(answer);
  }
  // The keeper self-fences: it kills all listed guests, or may have done so before this was known.
  void on_ladder(Instant now) { kill_list_.on_self_fence(now); }
  void on_ladder(GuestId guest, Instant now) { kill_list_.on_killed(guest, now); }
  void recall(const BootJournal& journal) { stopper_.recall(journal); }
  void write(BootJournal& journal) const { stopper_.write(journal); }

  // From libvirt and the probes.
  void on_guest(const GuestSeen& seen, Turn& turn);
  void on_hypervisor_up(const HypervisorUp& up, Turn& turn);
  void on_hypervisor_down(const HypervisorDown& down, Turn& turn);
  void on_hypervisor_silent(bool silent, Turn& turn);
  void on_definition(const GuestDefinition& definition, Turn& turn);
  void on_done(const ActDone& done, Turn& turn);
  void on_post_copy_advanced(GuestId guest, Instant now) { migrator_.on_advanced(guest, now); }
  void on_hook(const HookAllowed& allowed, Turn& turn) {
    if (!copies_.on_hook(allowed, turn.now.at)) starter_.on_hook(allowed, turn.now.at);
  }
  void on_offers(const HostOffers& offers) { table_.on_offers(offers); }
  void on_trust(const MigrationTrust& trust) { table_.on_trust(trust); }
  void on_access(const StoreAccess& access) { table_.on_access(access); }
  void on_owner_fence(const StorageFence& fence) { table_.on_owner_fence(fence); }
  void on_nfs_clients(const NfsClients& own) { releaser_.on_clients(own); }
  void on_locks(const LocksReleased& answer, Turn& turn) { releaser_.on_answer(answer, turn); }
  void on_missing(const HostMisses& misses, Instant now) { table_.on_missing(misses, now); }
  void on_probed(const GuestProbed& probed, Now now) { failures_.on_probed(probed, now); }
  void on_disks(const DisksWaiting& waiting) { guests_.on_disks(waiting); }
  void on_up(const GuestUp& up) { recorder_.record_up(up); }
  void on_images(const ImagesCreated& created, Turn& turn) { starter_.on_images(created, turn); }
  void on_owners(const OwnersRead& read, Turn& turn) { starter_.on_owners(read, turn); }
  std::vector<const GuestEntry*> unconfirmed_claims() const { return starter_.unconfirmed(); }
  std::map<GuestId, Instant> ended_guests() const {
    auto ended = stopper_.ended_guests();
    ended.merge(starter_.ended_guests());
    return ended;
  }

  // From wardom-drbd.
  void on_resources(const ResourcesSeen& seen) { replicator_.on_seen(seen); }
  void on_fence(const FencePeer& request, Turn& turn) { replicator_.on_fence(request, turn); }
  ResourceOrders resource_orders(Instant now) const { return replicator_.orders(now); }

  // From wardom-health.
  void on_health(const HostHealth& report, Turn& turn) { health_.own.on_report(report, turn); }
  // What is to be told of the guests' demands with this report, if anything.
  std::optional<HostDemand> demand_after(const HostHealth& report, Instant now) {
    return health_.demands.on_report(report, now);
  }
  void on_ring_changed() { health_.demands.tell_again(); }

  // From operators, Pacemaker and other hosts.
  void on_operator(const OperatorAsk& ask, Turn& turn) { commands_.on_command(ask, turn); }
  void on_protect(const Protect& protect, const LockView& lock, Turn& turn) {
    protection_.on_protect(protect, lock.decider, turn);
  }
  void on_unprotect(const Unprotect& unprotect, bool has_decider, Turn& turn) {
    protection_.on_unprotect(unprotect, has_decider, turn);
  }
  void on_start_guest(const StartGuest& start, Turn& turn) { pacemaker_.on_start(start, turn); }
  void on_stop_guest(const StopGuest& stop, Turn& turn) { pacemaker_.on_stop(stop, turn); }
  void on_guest_command(const GuestCommand& command, Turn& turn) {
    operator_.on_command(command, turn);
  }
  void on_please(const PleaseAssign& please, Turn& turn);
  void on_migrate_guest(const MigrateGuest& migrate, Turn& turn) {
    queue_.on_request(migrate, turn);
  }
  void on_cancel_migration(const CancelMigration& cancel, Turn& turn) {
    queue_.on_cancel(cancel, turn);
  }
  void on_conditions(const MigrationConditions& conditions) {
    table_.on_link_rates(conditions.link_mib);
    queue_.set_clock(conditions.clock);
    moves_.balance.set_clock(conditions.clock);
  }

  // This host shuts down: guests that are off are given up, and with `ends_guests` the others are
  // shut down first.
  void on_machine_stops(bool ends_guests) {
    relinquisher_.on_machine_stops(ends_guests);
    copies_.on_machine_stops();
    health_.own.on_machine_stops();
  }
  void on_volume_lacking(HostId host, Turn& turn) { migrator_.on_volume_lacking(host, turn); }
  void on_storage_failed(Instant now) { late_writes_.on_storage_failed(now); }
  void on_daemon_stalled(Instant now) { late_writes_.on_unobserved(now); }
  // No live migration goes on for longer.
  void hurry_moves(Instant until) { queue_.hurry(until); }
  // The domain has reached this format level.
  void keep_level(Level level) {
    table_.keep_level(level);
    queue_.set_level(level);
  }

  // `isolated`: for how long this host has been isolated, once that exceeds the isolation delay.
  void tick(bool volume_ok, std::optional<Duration> isolated, Turn& turn);
  // Replaces tick() once this incarnation is released: every guest is given up as soon as this
  // host's writes reach the volume again. Only then does the keeper begin a new incarnation.
  void give_all_up(bool volume_ok, Turn& turn);
  // The stored table shows no guest of this incarnation.
  bool gave_all_up() const { return table_.released_all(); }
  Instant next_deadline() const;

  // As Member::may_start, without regard to the lease.
  StartAnswer may_start(GuestId guest, const std::string& name, HookOp op, Instant now) const {
    if (auto no = gate_.objection(now); !no.empty()) return {false, true, std::move(no)};
    return HookGate(table_.board(), table_, kill_list_, requests_, starter_, copies_)
        .may_start(guest, name, op, now);
  }
  bool hypervisor_ok() const { return guests_.responsive(); }
  bool is_wanted_elsewhere(GuestId guest) const { return pacemaker_.is_wanted_elsewhere(guest); }
  bool loaded() const { return table_.loaded(); }
  // The own table has an entry of the guest.
  bool knows(GuestId guest) const { return table_.find(guest) != nullptr; }
  // When the keeper may last have killed the guest, so that its writes may be in flight. nullopt:
  // it has not, the guest was off before, or its start follows an assignment, which has waited.
  std::optional<Instant> killed(GuestId guest) const;
  CopyFate copy_fate(GuestId guest, Generation claimed_by) const;
  // A claim, a read or a write is in progress.
  bool busy() const;
  // Busy, or a guest is being stopped or sent away.
  bool hands_over() const;
  Sequence sequence() const { return table_.sequence(); }
  const HostTable& table() const { return table_.content(); }
  const std::optional<HealthRecord>& health() const { return health_.own.record(); }
  const GuestSeen* seen(GuestId guest) const { return guests_.find(guest); }
  const std::map<GuestId, GuestSeen>& all_seen() const { return guests_.all(); }
  const DisksWaiting& disks() const { return guests_.disks(); }
  std::optional<GuestHere> here(const std::string& guest) const { return kill_list_.locate(guest); }
  const MigrationQueue& migrations() const { return queue_; }
  ForeignTargets& foreign_targets() { return foreign_; }
  const IncomingCopies& incoming_copies() const { return copies_; }
  std::set<std::string> wanted_authorities() const;
  std::vector<UnrecordedDefinition> unrecorded() const { return recorder_.unrecorded(); }
  // Until then the keeper's slot goes on naming the guests that have changed.
  bool has_recorded_all() const {
    return acting_ && recorder_.has_recorded_all() && !starter_.lost_changes().any_waits();
  }
  bool stop_gives_up_change(GuestId guest) const {
    return starter_.lost_changes().contains(guest) ||
           (table_.find_held(guest) == nullptr && starter_.has_outdated_record(guest));
  }
  std::vector<Problem> problems(Instant now) const;

 private:
  struct Health {
    OwnHealth own;
    HealthResponse response;
    DemandReporter demands;
  };
  // The migrations that nobody has asked for.
  struct Moves {
    Evacuator evacuator;
    BalanceMover balance;
  };

  IdleGuests idle() const { return {table_, requests_, starter_, migrator_}; }
  bool ensure_loaded(Turn& turn);
  void sync_kill_list(Turn& turn);
  void follow_health(Turn& turn);
  void manage_guests(std::optional<Duration> isolated, Turn& turn);
  void handle(const Migrator::Outcome& outcome, Turn& turn);
  void pass_on_failed_evacuations(Instant now);

  // Each part uses only parts above it.
  OwnTable table_;
  LocalGuests guests_;
  KillList kill_list_;
  LateWrites late_writes_;
  GuestRecorder recorder_;
  ClaimRequests requests_;
  LockReleaser releaser_;
  LockReleaseGate gate_;
  IncomingCopies copies_;
  Replicator replicator_;
  Starter starter_;
  Stopper stopper_;
  PacemakerGuests pacemaker_;
  ForeignTargets foreign_;
  Migrator migrator_;
  MigrationQueue queue_;
  SourceResumer resumer_;
  OrphanReaper reaper_;
  FailureHandler failures_;
  Health health_;
  Moves moves_;
  Relinquisher relinquisher_;
  Reclaimer reclaimer_;
  OperatorGuests operator_;
  ProtectionHandler protection_;
  HostCommands commands_;
  bool acting_{false};  // the last tick had the volume and the table
};

}  // namespace wardom::core
