// A member of a detection domain: evidence, election, decider and target put together. The same
// code runs in wardomd and under test. step(input) takes one input in; tick() then moves everything
// that is due and returns what is to be done. No clock, no I/O, one thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/lock/domain_lock.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/lock/quorum_vote.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/member_views.hpp"
#include "libha/core/member/outage_limit.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/local_guest.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"
#include "libha/core/placement/placing.hpp"

namespace wardom::core {

class BeatSender;
class BmcPoller;
class Capacity;
class ChangeReporter;
class Decider;
class DownGuests;
class Election;
class FenceExchange;
class GrantExchange;
class IsolationTimer;
class MigrationPlanner;
class OperatorDesk;
class OutageOverride;
class OwnLease;
class RingControl;
class SelfFencePolicy;
class Shutdown;
class Target;
class TickScheduler;
class VolumePoller;
struct Candidacy;
struct TargetPlan;
struct TargetQuery;

class Member {
 public:
  explicit Member(MemberSettings settings);
  ~Member();

  // What the previous daemon of this boot has left. Before the first input.
  void recall(const BootJournal& stored, Instant now);
  // It was of another state volume. Before the first VolumeReady.
  void forget_recalled();
  // Brings it up to date. It allocates only for what is new.
  void write(BootJournal& journal, Instant now) const;

  void step(const Input& input, Now now, Orders& orders);
  // Nine inputs of ten are beats: the same, without a copy.
  void step(const BeatSeen& beat, Now now, Orders& orders);
  // Whether a valid cell of the read that is given to step() next need not be decoded: most tables
  // and decisions are read only to see that they have not changed.
  bool has_content(Ticket read, const CellSeen& cell) const;
  void tick(Now now, Orders& orders);
  // The latest instant at which tick() must run again although no input came.
  Instant next_deadline() const;

  // This host.

  // The keeper answers and has joined the volume.
  bool uses_volume() const;
  // And reads of the volume complete.
  bool reads_volume(Instant now) const;
  // It uses the volume, and has read its own table.
  bool ready() const;
  const Incarnation& incarnation() const;
  // As the keeper reports it; `none` while the keeper does not answer.
  LeaseState lease() const;
  // Nothing is decided and no guest is started at or after this.
  Instant act_until() const;
  // Since when its lease has rested on the others' grants; nullopt: it does not.
  std::optional<Instant> on_grants_since() const;
  bool hypervisor_answers() const;
  QuorumVoteView quorum_vote() const { return quorum_.view(); }
  // After Leaving: the others were told, and nothing of this host's has to reach the volume before
  // the process may end.
  bool left() const;
  // Guests are still being given up because this host shuts down, and that is worth waiting for.
  bool hands_over() const;

  // The domain.

  LockView lock(Instant now) const;
  LockVersion version() const { return board_.highest_version(); }
  // The owner of the domain lock's highest known version, gone or not.
  const LockWord& lock_word() const { return board_.lock(); }
  // The domain's format level, in which everything is written (core/base/level.hpp).
  Level level() const;
  const Levels& speaks() const { return settings_.speaks; }
  // The lowest level in which a cell of the domain is still written, as far as this host has read:
  // a release that does not support it cannot be installed yet.
  Level oldest_level() const;
  // Every table and decision of the domain was read, and made sense.
  bool reads_all() const { return board_.unknown_cell().empty(); }
  // The same, by reads that were issued at `since` or later.
  bool has_read_since(Instant since) const { return board_.read_since(since) && reads_all(); }
  // The split groups as the leading decider has recorded them, its own first; empty: the domain is
  // whole, or nobody decides.
  std::vector<std::vector<HostId>> split_groups() const;
  // As the leading decider has recorded it; nullopt: the domain is armed.
  std::optional<Disarmed> disarmed() const;
  // nullopt: not known yet.
  std::optional<OutageLimit> outage_limit(Instant now) const;
  std::vector<Problem> problems(Instant now) const;

  // Its hosts.

  std::vector<HostView> hosts(Instant now) const;
  const Evidence& evidence() const { return evidence_; }
  const std::vector<NfsClient>& nfs_clients(HostId host) const {
    return board_.table(host).record.nfs_clients;
  }
  // nullopt: the host is in service, and no guest is to return to it.
  std::optional<Maintenance> maintenance(HostId host) const { return board_.maintenance(host); }
  // By that host's table.
  bool lacks(HostId host, const std::string& need) const {
    return std::ranges::contains(board_.table(host).record.missing, need);
  }
  // The host could not be told of its maintenance, so the decider keeps that for it.
  bool maintenance_is_deferred(HostId host) const {
    return board_.deferred_maintenance(host) != nullptr;
  }
  const std::vector<std::string>& offers(HostId host) const {
    return board_.table(host).record.offers;
  }
  const std::vector<std::string>& missing(HostId host) const {
    return board_.table(host).record.missing;
  }
  std::vector<EndedHolder> ended_holders(GuestId guest) const;
  DomainHealth health(Instant now) const;
  // The incarnations that an operator may confirm dead, newest first.
  std::vector<Incarnation> boots(HostId host) const;
  // nullopt: it is no member.
  std::optional<HostState> host_state(HostId host, Instant now) const;
  // Nothing shows that its guests still run.
  bool is_silent(HostId host, Instant now) const;
  // nullptr: that boot is not proved to be over.
  const Verdict* verdict_on(HostId host, const Incarnation& boot) const {
    return board_.verdict_on(host, boot);
  }
  // What is proved about the newest incarnation of a member, and what is missing.
  ProofAbout proof(HostId host, Instant now) const;
  // Another host that is heard announces that its wardomd, or all of it, stops.
  bool another_stops() const;
  // Where the guests of these hosts would go if the hosts died now: by the planner that recovers
  // them, and by what this host knows of the others.
  std::vector<Foreseen> foresee(const std::vector<HostId>& lost, Instant now) const;
  // Where the same planner would start a guest that is off. `only`: kNoHost for any host.
  Place place_for(const GuestEntry& guest, HostId only, Instant now) const;
  // The hosts' room and demands, for trial placements (core/placement/capacity.hpp).
  const Capacity& capacity() const;
  // What plan_balance() goes by (core/balance/planner.hpp), as far as this host knows.
  BalanceScene balance_scene(Instant now) const;
  BalanceView balance(Instant now) const;

  // Its guests.

  std::vector<GuestView> guests() const;
  // The one of these with that name or UUID.
  std::optional<GuestView> guest_called(const std::string& guest) const;
  // Sorted by name.
  std::vector<DownGuest> down_guests(Instant now) const;
  // Every protected guest of the domain that is known now.
  std::vector<GuestId> protected_guests() const;
  // Whose table has the guest's newest record, also if that ends its protection; or kNoHost.
  HostId last_recorded_on(GuestId guest) const;
  // Of guests such as "ESXi host 2", which with_host_names() has to leave alone.
  std::vector<std::string> names_like_hosts() const;
  std::uint8_t newest_setting_tag(HostId host) const {
    return board_.table(host).record.newest_setting_tag;
  }
  // Grows when the answer of guests() and protected_guests() may have changed.
  std::uint64_t board_revision() const { return board_.revision(); }
  // All that the domain's guests need of their hosts (GuestEntry::needs).
  std::set<std::string> needs() const;
  // What this host records of its own guests on the volume, or is about to.
  const HostTable& own_table() const;
  // Stored claims that wait for OwnersRead.
  std::vector<const GuestEntry*> unconfirmed_claims() const;
  // The guests that may have run here and are being given up, each with when its QEMU was gone.
  // Their yield or refusal waits for a probe of their stores.
  std::map<GuestId, Instant> ended_guests() const;
  // Those of its definitions that are not on the volume yet.
  std::vector<UnrecordedDefinition> unrecorded_definitions() const;
  // Every definition has been read from libvirt, and is on the volume.
  bool has_recorded_all() const;
  // The guest's record is outdated, and a stop on this host would make it count again.
  bool stop_gives_up_change(GuestId guest) const;
  std::vector<GuestId> guests_with_local_disks() const;
  // Of the images that this host created for its claim by that generation.
  CopyFate copy_fate(GuestId guest, Generation claimed_by) const;
  std::vector<GuestId> replicated_guests() const;
  ResourceOrders resource_orders(Instant now) const;
  // The migrations that are asked of this host: those in progress, then the others in their order.
  std::vector<QueuedMigration> migration_queue(Instant now) const;
  // core/migration/planner.hpp. plan_migration() asks it for a new request to this host, with the
  // room that those in the queue will take.
  const MigrationPlanner& migration_planner() const;
  TargetPlan plan_migration(TargetQuery query, Instant now) const;
  Link migration_link(HostId to, Instant now) const;
  // To the guest's last AskForArrival; nullptr: none yet.
  const ArrivalReply* arrival_reply(GuestId guest) const;
  // The record of a guest that is about to arrive here from another domain; nullptr: none.
  const GuestEntry* foreign_offer(GuestId guest) const;
  // The CAs of other domains' hosts that migrations wait for, until MigrationTrust names them.
  std::set<std::string> wanted_authorities() const;
  // Why step() would refuse this request now; empty: it would be queued.
  std::string why_refused(const MigrateGuest& request, Now now) const;
  // libvirt's last report of a guest on this host; nullptr: it knows none.
  const GuestSeen* seen_here(GuestId guest) const;
  // The same of all guests that libvirt has reported here.
  const std::map<GuestId, GuestSeen>& all_seen_here() const;
  // What of a guest is on this host according to libvirt and the keeper's list, whether or not it
  // is protected. By name or UUID; nullopt: nothing is known of it here.
  std::optional<GuestHere> guest_here(const std::string& guest) const;
  // Answers libvirt's hook: may this guest come to life here? If it is allowed and known, step
  // HookAllowed before anything else: an arriving guest may be prepared and started once.
  StartAnswer may_start(GuestId guest, const std::string& name, HookOp op, Instant now) const;

 private:
  void take(const VolumeReady& ready, Turn& turn);
  void take(const VolumeLost& lost, Turn& turn);
  void take(const OwnHeartbeat& heartbeat, Turn& turn);
  void take(const Rights& rights, Turn& turn);
  void take(const AskStamp& stamp, Turn& turn);
  void take(const OutageCommand& command, Turn& turn);
  void take(const StartListed& answer, Turn& turn);
  void take(const CellsRead& read, Turn& turn);
  void take(const CellWritten& written, Turn& turn);
  void take(const BeatSeen& seen, Turn& turn);
  void take(const OtherLevel& seen, Turn& turn);
  void take(const WardRequest& request, Turn& turn);
  void take(const GuardianReply& reply, Turn& turn);
  void take(const ArrivalRequest& request, Turn& turn);
  void take(const ArrivalReply& reply, Turn& turn);
  void take(const AskForArrival& question, Turn& turn);
  void take(const MigrationTrust& trust, Turn& turn);
  void take(const Load& load, Turn& turn);
  void take(const BmcIdentified& bmc, Turn& turn);
  void take(const OutletAnswer& answer, Turn& turn);
  void take(const StoreAccess& access, Turn& turn);
  void take(const StoreAnswer& answer, Turn& turn);
  void take(const NfsClients& own, Turn& turn);
  void take(const LocksReleased& answer, Turn& turn);
  void take(const PowerSeen& answer, Turn& turn);
  void take(const PowerOffTaken& taken, Turn& turn);
  void take(const RingMembers& members, Turn& turn);
  void take(const RingQuorum& quorum, Turn& turn);
  void take(const RingLost& lost, Turn& turn);
  void take(const DeviceSet& device, Turn& turn);
  void take(const DeviceLost& lost, Turn& turn);
  void take(const RingFormed& formed, Turn& turn);
  void take(const VoteTaken& taken, Turn& turn);
  void take(const GuestSeen& seen, Turn& turn);
  void take(const HypervisorUp& up, Turn& turn);
  void take(const HypervisorDown& down, Turn& turn);
  void take(const HypervisorSilent& is, Turn& turn);
  void take(const GuestDefinition& definition, Turn& turn);
  void take(const UnrecordedDefinition& told, Turn& turn);
  void take(const HostOffers& offers, Turn& turn);
  void take(const HostMisses& misses, Turn& turn);
  void take(const GuestUp& up, Turn& turn);
  void take(const GuestProbed& probed, Turn& turn);
  void take(const DisksWaiting& waiting, Turn& turn);
  void take(const ImagesCreated& created, Turn& turn);
  void take(const ResourcesSeen& seen, Turn& turn);
  void take(const FencePeer& request, Turn& turn);
  void take(const OwnersRead& read, Turn& turn);
  void take(const TablesRecalled& recalled, Turn& turn);
  void take(const ActDone& done, Turn& turn);
  void take(const HookAllowed& allowed, Turn& turn);
  void take(const ReadRecords&, Turn&) { board_.want_all(); }
  void take(const Protect& protect, Turn& turn);
  void take(const Unprotect& unprotect, Turn& turn);
  void take(const MigrateGuest& migrate, Turn& turn);
  void take(const CancelMigration& cancel, Turn& turn);
  void take(const MigrationConditions& conditions, Turn& turn);
  void take(const PostCopyAdvanced& advanced, Turn& turn);
  void take(const HostHealth& health, Turn& turn);
  void take(const HostDemand& demand, Turn& turn);
  void take(const BalanceAdvice& advice, Turn& turn);
  void take(const BalancePlanned& planned, Turn& turn);
  void take(const StartGuest& start, Turn& turn);
  void take(const StopGuest& stop, Turn& turn);
  void take(const GuestCommand& command, Turn& turn);
  void take(const PleaseAssign& please, Turn& turn);
  void take(const OperatorAsk& ask, Turn& turn);
  void take(const OperatorAnswer& answer, Turn& turn);
  void take(const MachineStops& stops, Turn& turn);
  void take(const Leaving& leaving, Turn& turn);

  Turn begin_turn(Now now, Orders& orders);
  bool detect_stall(Instant now);
  bool needs_full_tick(const Input& input, Instant now) const;
  bool accept_level(Level level, Turn& turn);
  bool accept_formats(const CellsRead& read, Turn& turn);
  bool accept_change(Ticket request, Turn& turn) const;
  Candidacy candidacy() const;

  // The phases of a tick, in their order.
  void resume_after_stall(Turn& turn);
  void observe(Instant now);
  Groups elect(Turn& turn);
  void run_guests(const Groups& groups, bool acting, Turn& turn);
  void poll(Turn& turn);
  void vote(Turn& turn);
  void report(Turn& turn);
  void send_beat(Turn& turn);
  Beat make_beat(Instant now) const;
  Publish make_slot_content(const Beat& beat, Instant now) const;
  bool calm(const Groups& groups, Instant now) const;
  Instant next_full_tick(const Groups& groups, bool acting, Instant now) const;

  // What a Turn draws fresh ids from.
  struct IdSource {
    Random random;
    Ticket last_ticket{};
  };

  MemberSettings settings_;
  std::uint64_t devices_digest_;
  IdSource ids_;
  Evidence evidence_;
  Board board_;
  DomainLock domain_lock_;
  QuorumVote quorum_;
  // Behind pointers, so that a change of their headers compiles nothing outside the core. Each part
  // knows only what stands before it.
  const std::unique_ptr<Decider> decider_;
  const std::unique_ptr<Target> target_;
  const std::unique_ptr<OperatorDesk> desk_;
  const std::unique_ptr<TickScheduler> scheduler_;
  const std::unique_ptr<OwnLease> lease_;
  const std::unique_ptr<VolumePoller> volume_;
  const std::unique_ptr<Election> election_;
  const std::unique_ptr<IsolationTimer> isolation_;
  const std::unique_ptr<Shutdown> shutdown_;
  const std::unique_ptr<BmcPoller> bmcs_;
  const std::unique_ptr<RingControl> ring_;
  const std::unique_ptr<ChangeReporter> reporter_;
  const std::unique_ptr<DownGuests> down_;
  const std::unique_ptr<OutageOverride> override_;
  const std::unique_ptr<SelfFencePolicy> self_fence_;
  const std::unique_ptr<GrantExchange> grants_;
  const std::unique_ptr<FenceExchange> fences_;
  const std::unique_ptr<BeatSender> beats_;
};

}  // namespace wardom::core
