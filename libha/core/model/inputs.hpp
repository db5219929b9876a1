// What reaches the core, and what it orders. Data only.
//
// Member::step(input, now) and Member::tick(now) return Orders. The runtime carries the orders of
// one turn out in the order of the fields of `Orders`; an order that depends on another is given
// only after the input that confirms the first.
#pragma once

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "libha/core/base/event.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/base/power_fault.hpp"
#include "libha/core/base/step.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/base/volume_fault.hpp"
#include "libha/core/model/arrival_messages.hpp"
#include "libha/core/model/balance.hpp"
#include "libha/core/model/balance_records.hpp"
#include "libha/core/model/guest_change.hpp"
#include "libha/core/model/guest_disks.hpp"
#include "libha/core/model/health.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/core/model/outage_command.hpp"
#include "libha/core/model/outlets.hpp"
#include "libha/core/model/quorum_device.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

// The loop's single clock read of a turn.
struct Now {
  Instant at;
  WallTime wall;
};

// ---- inputs -------------------------------------------------------------------------------------

struct VolumeReady {
  Incarnation incarnation;
  DaemonEpoch epoch;
  Duration late_writes{std::chrono::seconds{10}};  // L_late of this volume
  Duration late_writes_after_off{0};               // L_late_after_off
  std::vector<ListedGuest> listed;                 // as the keeper has it
  std::uint32_t ballot_base{0};  // a host's ballot cell in this domain has index base + host
  std::uint16_t volume_hosts{0};  // host ids that the volume has room for: 1 to this
  bool stays_up{false};           // port::VolumeReady
  Level level{kFirstLevel};       // port::VolumeReady
};
struct VolumeLost {
  std::string reason;
  VolumeFault fault{VolumeFault::other};
};
// The keeper's own heartbeat was acknowledged.
struct OwnHeartbeat {
  Sequence sequence;
  LockVersion votes_under;  // as it states
};

// What the host's own lease allows: while now < act_until it may decide and start guests.
struct Rights {
  LeaseState lease{LeaseState::none};
  Instant act_until;
  Instant feed_until;
  bool granted{false};   // the window rests on others' grants, and not on a heartbeat
  Incarnation released;  // recorded as released by the keeper; none: no such word
};
// No heartbeat was acknowledged for a while: the keeper's note of the time, to ask others with.
struct AskStamp {
  Instant at;
};
// The keeper's answer to a ListStart.
struct StartListed {
  Ticket ticket;
  GuestId guest;
  bool listed{false};
  std::string error;
};

enum class CellHealth : std::uint8_t {
  valid, empty, damaged, foreign, unreadable, unknown_version
};

using CellContent = std::variant<std::monostate, Slot, Decision, HostTable, Ballot>;

struct CellSeen {
  Cell cell;
  CellHealth health{CellHealth::unreadable};
  HostId writer;
  Incarnation incarnation;
  Sequence sequence;
  CellContent content;  // set when valid, unless Member::has_content()
  std::string error;
  // The other extent cannot be judged, and may have been newer than this one.
  bool twin_damaged{false};
  Level level{kFirstLevel};  // where valid or of an unknown version
  Levels speaks;             // what its writer speaks, there as well
  DomainId domain;           // its writer's, there as well
};
struct CellsRead {
  Ticket ticket;
  std::vector<CellSeen> cells;
};
struct CellWritten {
  Ticket ticket;
  Cell cell;
  bool acknowledged{false};
  Sequence sequence;
  std::string error;
};

struct BeatSeen {
  Beat beat;
};

// A beat for this host, by the cluster's key, of a level that this host does not speak.
struct OtherLevel {
  HostId from;
  Level level;
  Levels speaks;
};

enum class Power : std::uint8_t { unknown, on, off };
struct PowerSeen {
  Ticket ticket;
  HostId host;
  Power power{Power::unknown};
  std::string error;
  PowerFault fault{PowerFault::other};
};
// port::BmcIdentified
struct BmcIdentified {
  HostId host;
  Bits128 guid;
};
struct PowerOffTaken {
  Ticket ticket;
  HostId host;
  bool accepted{false};
  std::string error;
  bool sent{true};  // to the BMC
};

struct RingMembers {
  std::vector<HostId> daemons;
  std::vector<HostId> gone_process;
  std::vector<HostId> gone_host;
};
struct RingQuorum {
  bool quorate{false};
  std::vector<HostId> nodes;
};
struct RingLost {
  std::string reason;
};

// Guests as libvirt reports them. `no`: it has no QEMU; `crashed`: its QEMU is left, and the guest
// in it does not go on.
enum class Running : std::uint8_t { no, yes, paused, io_error, crashed, unknown };
constexpr bool has_process(Running running) {
  switch (running) {
    case Running::yes:
    case Running::paused:
    case Running::io_error:
    case Running::crashed: return true;
    case Running::no:
    case Running::unknown: return false;
  }
  return false;
}
enum class Stopped : std::uint8_t { none, by_guest, by_admin, by_host, failed, migrated, saved };
struct GuestSeen {
  GuestId guest;
  std::string name;
  Running running{Running::unknown};
  Stopped stopped{Stopped::none};
  bool defined{false};
  GuestProcess process{};
  bool in_post_copy{false};       // only a part of it is here
  bool paused_by_libvirt{false};  // for a migration, or since libvirt could not resume it
  bool asleep{false};             // paused, since it has suspended itself to RAM
  bool out_of_space{false};       // paused by an error, which is that its storage is full
  bool paused_by_user{false};     // so it is past its start-up
};
// The guest's post-copy job waits for the target with nothing sent, or has switched and sent more.
struct PostCopyAdvanced {
  GuestId guest;
};
struct HypervisorUp {
  std::vector<GuestSeen> guests;
};
struct HypervisorDown {
  std::string reason;
};
// libvirtd does not answer, or does so again; the connection and the calls under way are kept.
struct HypervisorSilent {
  bool silent{true};
};
struct GuestDefinition {
  GuestId guest;
  std::string name;
  std::string xml;  // empty: the definition was removed
  std::uint64_t memory_kib{0};
  std::uint32_t vcpus{0};
  std::vector<std::string> needs{};  // GuestEntry
  // Only in the result of an audit: the entry's needs when that audit began.
  std::vector<std::string> audited_needs{};
};
// As another host has announced it (unrecorded.hpp).
struct UnrecordedDefinition {
  HostId host;
  std::uint64_t boot{0};  // the number of its incarnation
  Generation generation;  // by which it holds the guest
  Instant defined_at;     // GuestEntry
  GuestDefinition definition;
};
// What this host has for its guests (HostTable).
struct HostOffers {
  std::vector<std::string> names;
};
// What guests of this domain need, and what was looked for here, and not found (HostTable).
struct HostMisses {
  std::vector<std::string> names;
};
enum class Act : std::uint8_t {
  define, start, shutdown, kill, undefine, mark, unmark, migrate, abort_migration, resume,
  abort_start, resume_source, describe
};
struct ActDone {
  Ticket ticket;
  Act act{Act::start};
  GuestId guest;
  bool ok{false};
  bool settled{true};
  Running running{Running::unknown};
  Stopped stopped{Stopped::none};  // after migrate, abort_migration and abort_start
  std::string error;
  bool image_locked{false};  // a start has failed, since somebody holds the lock of an image
  bool not_converging{false};  // a pre-copy job was ended by its steering
  bool would_repeat{false};    // libvirt refuses this migration, however often it is asked
  bool in_post_copy{false};    // it has switched, and what is left here must not run
  bool paused_by_libvirt{false};  // as in GuestSeen
  Running sent_as{Running::unknown};  // the guest's own state when pre-copy had sent all of it
  bool busy{false};  // no migration has begun, since the guest has the job that `error` names
  bool sender_unknown{false};  // if the guest has migrated, a person's job may have sent it
};

// A local operator's request, already checked by the runtime (XML, host-local things).
struct Protect {
  Ticket request;
  GuestEntry entry;  // guest, name, xml, memory, vcpus, priority, waived, wanted
};
struct Unprotect {
  Ticket request;
  GuestId guest;
};
// A guest of this host, of that generation, is up: as its `up_when` says.
struct GuestUp {
  GuestId guest;
  Generation generation;
};

// One probe of a guest of this host that has a hang rule (guests/hang_detector.hpp).
struct GuestProbed {
  enum class Result : std::uint8_t {
    answers,  // its agent or its port, whichever its rule names
    lives,    // its agent answers, but not the port that its rule names
    silent,
    excused,  // it is paused, frozen or has a job, or libvirt could not tell
  };
  GuestId guest;
  Generation generation;
  Result result{Result::excused};
  std::uint64_t activity{0};  // disk requests completed and packets sent, so far
};

// This host has created the images for an incoming guest that it claims by that generation.
struct ImagesCreated {
  GuestId guest;
  Generation generation;
  std::string error;  // not empty: it could not
};

// What Pacemaker wants of this host with a guest that it manages (ocf:wardom:Guest). Answered once
// the outcome stands on the volume; as failed when `patience` is over, and then nothing is taken
// back: the next word about that guest says what is to become of it.
struct StartGuest {
  Ticket request;
  GuestEntry entry;  // as in Protect; no xml: as it is recorded
  Duration patience{};
  std::string followed_xml{};  // the newest known definition, whose disks the entry's has taken
};
struct StopGuest {
  Ticket request;
  GuestId guest;
  std::string name;
  Duration shutdown{};  // the guest's own time to shut down, before it is killed
  Duration patience{};
};

// What an operator wants of this host with a guest that Wardom manages (operator_guests.hpp).
enum class GuestVerb : std::uint8_t {
  start,    // it is to run here
  retry,    // the same, also where an I/O error has paused it; its failures are forgotten
  stop,     // it is to be off, and to stay so
  release,  // it is off, and is given up so that another host can start it
  adopt,    // no host has it: it is to be this host's, and off
  park,     // in a shutdown of the domain: it is shut down and given up, and stays wanted running
};
struct GuestCommand {
  Ticket request;
  GuestId guest;
  GuestVerb verb{GuestVerb::start};
  Duration timeout{};   // of the answer; what has begun by then goes on
  Duration shutdown{};  // stop: the guest's own time to shut down, before it is killed
  std::string by{};
  bool accepts_old_copy{false};  // start: on this host's copy of its DRBD disks, current or not
};

// The running guest of this host is to go on on that host (migration_queue.hpp). Answered once it
// runs there; as failed where it stays here, or when `patience` is over.
struct MigrateGuest {
  Ticket request;
  GuestId guest;
  HostId to;
  Duration patience{};
  MigrationSpec spec{};
  std::vector<HostId> other_targets{};  // for further attempts, in the order of preference
};
// Asks another domain whether it would take the guest. Member::arrival_reply() has its answer.
struct AskForArrival {
  GuestId guest;
  HostId target;
  ArrivalRequest::Kind kind{ArrivalRequest::Kind::named};
};
// The CAs that this host's QEMU trusts, as PEM.
struct MigrationTrust {
  std::string own;                  // as HostTable::authority
  std::vector<std::string> others;  // of Member::wanted_authorities()
  friend bool operator==(const MigrationTrust&, const MigrationTrust&) = default;
};
// Ends the guest's migration from this host, queued or begun, unless the guest has switched.
struct CancelMigration {
  Ticket request;
  GuestId guest;
  std::string by{};
};

// What libvirt asks its hook before a guest comes to life here, in this order: `migrate` only for
// one that arrives, then `prepare` and `start`; `restore` for one from a file.
enum class HookOp : std::uint8_t { migrate, restore, prepare, start };

// libvirt has asked this of a protected guest, and was told that it may.
struct HookAllowed {
  GuestId guest;
  HookOp op{};
};

// Has all records of the domain read anew; Member::has_read_since() says when that is done.
struct ReadRecords {};

// A message of another member's daemon that came over the ring (hints and requests).
// "Decider: give me this guest, I hold it and it is to be protected", or "it is to start here".
struct PleaseAssign {
  HostId from;
  Incarnation incarnation;
  DaemonEpoch epoch;
  GuestId guest;
  std::int32_t priority{0};
  bool start{false};
  HostId to{kNoHost};  // "I hold it, and it is to go there, live"
  std::optional<Link> link{};  // of that migration, from format level 2 on
};

// An operator's word to the whole domain. A daemon takes it from its own socket and carries it to
// the others over the ring; the decider acts on it and answers.
enum class Wish : std::uint8_t {
  confirm_dead = 0,
  arm = 1,
  disarm = 2,
  trust_bmc = 3,
  fence = 4,               // this host is to be powered off, whatever it does (fencing.hpp)
  fence_unless_split = 5,  // the same, while it does not live in another split group
  // To that host (evacuator.hpp): it is to be without guests, who go live, or where that
  // cannot be, are shut down and started elsewhere; no more; and they are to come home.
  maintain = 6,
  maintain_by_restart = 7,
  end_maintenance = 8,
  bring_home = 9,
  // What is said of a guest, anew: to the host that has it; kNoHost: to the decider, as none has.
  set_guest = 10,
  // To that host, from format level 2 on: its latched findings and its probation end.
  clear_health = 11,
  // From format level 3 on.
  shut_down = 12,  // disarms the domain for `time`, or until its hosts have booted again
  power_on = 13,   // this host is to be powered on
  power_off = 14,  // as `fence`, but it succeeds only if a power device reads off
};
constexpr bool is_for_one_host(Wish wish) {
  return wish >= Wish::maintain && wish <= Wish::clear_health;
}
struct OperatorAsk {
  HostId from;     // whose daemon took it
  Ticket request;  // of that daemon
  Wish wish{Wish::confirm_dead};
  // confirm_dead: this incarnation of this host was seen off; trust_bmc: this host's BMC is mended.
  HostId host;
  Incarnation incarnation;
  // disarm: how long, 0: until somebody arms. fence: for how long its asker waits.
  std::chrono::milliseconds time{0};
  std::string by;                     // for the record, at most 100 bytes
  GuestId guest{};                    // set_guest, as `change`
  GuestChange change{};
};
struct OperatorAnswer {
  HostId to;
  Ticket request;
  int exit_code{0};  // 0: done
  std::string text;  // why not, or how
};

// The answer to a PlanBalance.
struct BalancePlanned {
  Ticket ticket;
  BalancePlan plan;
};

// This host has begun to shut down, for which there is no way back: whatever guest it ends on the
// way is to run elsewhere.
struct MachineStops {};

// This daemon is about to be stopped in good order.
struct Leaving {
  bool machine_stops{false};  // and corosync with it: its vote is withdrawn before that
};

// The other domains' tables were read for a claim of Member::unconfirmed_claims().
struct OwnersRead {
  GuestId guest;
  Generation generation;
  std::string objection;  // empty: no other domain has the guest, or writes its disks
  bool unreadable{false};  // the objection is only a doubt
};
// The keeper's copies of the domain's tables, for a daemon that may lack the volume.
struct TablesRecalled {
  std::map<HostId, HostTable> tables;  // only the guests that are held and should run
};

using Input =
    std::variant<VolumeReady, VolumeLost, OwnHeartbeat, Rights, AskStamp, StartListed, CellsRead,
                 CellWritten, BeatSeen, OtherLevel, PowerSeen, PowerOffTaken, RingMembers,
                 RingQuorum, RingLost, GuestSeen, HypervisorUp, HypervisorDown, GuestDefinition,
                 HostOffers, HostMisses, ActDone, Protect, Unprotect, GuestUp, StartGuest,
                 StopGuest, GuestCommand, MigrateGuest, CancelMigration, MigrationConditions,
                 HookAllowed, ReadRecords, PleaseAssign, Load, OperatorAsk,
                 OperatorAnswer, DeviceSet, DeviceLost, RingFormed, VoteTaken, MachineStops,
                 BmcIdentified, OutletAnswer, ImagesCreated, OutageCommand,
                 HypervisorSilent, PostCopyAdvanced, HostHealth, HostDemand, BalanceAdvice,
                 BalancePlanned, Leaving, UnrecordedDefinition, GuestProbed, StoreAccess,
                 StoreAnswer, DisksWaiting, NfsClients, LocksReleased, OwnersRead, TablesRecalled,
                 WardRequest, GuardianReply, ArrivalRequest, ArrivalReply, AskForArrival,
                 MigrationTrust, ResourcesSeen, FencePeer>;

// ---- orders -------------------------------------------------------------------------------------

using DomainMessage = std::variant<WardRequest, GuardianReply, ArrivalRequest, ArrivalReply>;

struct WriteBallot {
  Ticket ticket;
  Ballot ballot;
};
struct WriteDecision {
  Ticket ticket;
  Decision decision;
};
struct WriteTable {
  Ticket ticket;
  HostTable table;
};
struct ReadCells {
  Ticket ticket;
  std::vector<Cell> cells;
};
struct AskPower {
  Ticket ticket;
  HostId host;
};
struct SwitchOff {
  Ticket ticket;
  HostId host;
  std::string why;
  Bits128 guid{};  // that its BMC has reported
};
// Answered like a power-off.
struct SwitchOn {
  Ticket ticket;
  HostId host;
  Bits128 guid{};
};
// The keeper's guest list, port/volume.hpp.
struct ListStart {
  Ticket ticket;
  GuestId guest;
};
struct SettleStart {
  GuestId guest;
  GuestProcess process;
};
struct GuestAct {
  Ticket ticket;
  Act act{Act::start};
  GuestId guest;
  std::string name;
  std::string xml;  // define, start
  Generation generation;  // mark
  HostId to{kNoHost};     // migrate
  MigrationSpec migration{};  // migrate
};
struct LimitMigration {
  GuestId guest;
  std::uint64_t rate_mib{0};
};
struct Publish {
  MemberSet sees_mgmt;
  MemberSet sees_storage;
  MemberSet sees_disk;
  Load load;
  std::vector<HostId> unasked;  // core/detect/outage.hpp
  std::optional<LockVersion> votes_under;  // port/volume.hpp, SelfView
  Incarnation yielded;                     // port/volume.hpp, SelfView
  Level level{kFirstLevel};                // port/volume.hpp, SelfView
  Levels speaks;
  bool seeks{false};                       // Slot
  MajorityTerms majority;                  // Slot
  std::vector<Bits128> off_boots;          // port/volume.hpp, SelfView
  Duration vote_lasts{};                   // port/volume.hpp, SelfView
  DomainId guardian{};                     // Slot
  WatchedDevices watched{};                // Slot
};

// From now on; see port/ring.hpp.
struct HurryRing {
  bool hurry{false};
};
struct FormRing {
  Duration silent{0};
};

// plan_balance() is to run off the loop's thread (core/balance/planner.hpp).
struct BalanceScene;
struct PlanBalance {
  Ticket ticket;
  std::shared_ptr<const BalanceScene> scene;
};

enum class Severity : std::uint8_t { debug, info, notice, warning, error };

// One fact for people: into the log, into `why` of the host or guest, and, with a recovery, into
// the timeline.
// What the audit trail has to tell apart among the notes of one source.
enum class NoteTopic : std::uint8_t { none, rearm, self_fence, format_upgrade };
struct Note {
  Severity severity{Severity::info};
  std::string source;  // beats, disk, power, ring, judge, decider, target, libvirt, operator
  HostId host;         // kNoHost: about no host
  GuestId guest;       // zero: about no guest
  RecoveryId recovery; // zero: part of no recovery
  Step step{Step::none};
  std::string text;
  WallTime at{};       // zero: now
  Event event{Event::none};
  Incarnation boot{};  // of the host, where the event can only be once about each: host_dead
  NoteTopic topic{NoteTopic::none};
};
struct Reply {
  Ticket request;
  bool ok{false};
  int exit_code{0};
  std::string text;  // why not, or how
};

// Carried out in the order of the fields.
struct Orders {
  std::vector<WriteBallot> ballots;
  std::vector<WriteDecision> decisions;
  std::vector<WriteTable> tables;
  std::vector<Beat> beats;  // the newest content; the runtime sends it to all members on both links
  std::vector<BeatWord> words;  // to each addressee of those beats
  std::vector<DomainMessage> domain_messages;  // by datagram, on both links
  std::vector<Publish> publish;
  std::vector<Grants> extends;
  std::vector<Vote> votes;
  std::vector<HurryRing> hurries;
  std::vector<FormRing> form_ring;
  std::vector<SwitchOff> switch_off;
  std::vector<SwitchOn> switch_on;
  std::vector<AskPower> ask_power;
  std::vector<OutletOrder> outlets;
  std::vector<StoreOrder> stores;
  std::vector<ReleaseLocks> lock_releases;
  std::vector<HostId> release_bmcs;
  std::vector<ReadCells> reads;
  std::vector<ListStart> list_starts;
  std::vector<SettleStart> settle_starts;
  std::vector<GuestId> unlist;
  std::vector<GuestAct> acts;
  std::vector<LimitMigration> migration_limits;
  std::vector<PleaseAssign> asks;
  std::vector<OperatorAsk> operator_asks;
  std::vector<OperatorAnswer> operator_answers;
  std::vector<HostDemand> demands;    // to the ring
  std::vector<BalanceAdvice> advice;  // likewise
  std::vector<PlanBalance> plans;
  std::vector<Note> notes;
  std::vector<MigrationEvent> migration_events;
  std::vector<Reply> replies;

  // The fields in their order, for what concerns all of them alike.
  template <class Visit>
  void each(Visit visit) {
    visit(ballots);
    visit(decisions);
    visit(tables);
    visit(beats);
    visit(words);
    visit(domain_messages);
    visit(publish);
    visit(extends);
    visit(votes);
    visit(hurries);
    visit(form_ring);
    visit(switch_off);
    visit(switch_on);
    visit(ask_power);
    visit(outlets);
    visit(stores);
    visit(lock_releases);
    visit(release_bmcs);
    visit(reads);
    visit(list_starts);
    visit(settle_starts);
    visit(unlist);
    visit(acts);
    visit(migration_limits);
    visit(asks);
    visit(operator_asks);
    visit(operator_answers);
    visit(demands);
    visit(advice);
    visit(plans);
    visit(notes);
    visit(migration_events);
    visit(replies);
  }
  bool empty() {
    bool none = true;
    each([&](const auto& list) { none = none && list.empty(); });
    return none;
  }
  // Keeps the room: most turns order nothing, the others much the same.
  void clear() {
    each([](auto& list) { list.clear(); });
  }
};

}  // namespace wardom::core
