// The records that hosts leave for one another: beats on the wire, cells on the state volume.
// Plain data; libha/wire turns them into bytes and back. Any thread.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/level.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/balance_records.hpp"
#include "libha/core/model/guardian_records.hpp"
#include "libha/core/model/guest_filter.hpp"
#include "libha/core/model/health_records.hpp"
#include "libha/core/model/nfs_locks.hpp"
#include "libha/core/model/replication.hpp"
#include "libha/core/model/storage_fence.hpp"
#include "libha/core/model/tagged_settings.hpp"

namespace wardom {

inline constexpr std::size_t kMaxDomainHosts = 128;  // CPG's fixed arrays (libcpg) set this limit
inline constexpr std::size_t kMaxGuestXmlBytes = 256 * 1024;
inline constexpr std::size_t kMaxGuestsPerHost = 1024;
inline constexpr std::size_t kMaxAssignments = 2048;  // standing in one domain at a time
inline constexpr std::size_t kMaxRuleWords = 16;   // groups, or labels, of one guest
inline constexpr std::size_t kMaxWordBytes = 64;   // of a group or label
inline constexpr std::size_t kMaxNeeds = 64;       // of one guest
inline constexpr std::size_t kMaxOffers = 2048;    // of one host
inline constexpr std::size_t kMaxOfferBytes = 255; // of a need or offer
inline constexpr std::size_t kMaxMissing = 1024;   // needs of others' guests that a host names
inline constexpr std::size_t kMaxAfter = 16;       // guests that one guest starts after
inline constexpr std::size_t kMaxCopiedDisks = 32;  // of one guest
inline constexpr std::size_t kMaxDiskPathBytes = 1000;
inline constexpr std::size_t kMaxAddressBytes = 45;  // of an IPv4 or IPv6 address, as a text
inline constexpr std::size_t kMaxWishes = 32;      // in one decision
inline constexpr std::size_t kMaxTakeovers = 16;   // in one decision
inline constexpr std::size_t kMaxCeded = 4096;     // guests that one domain has lost to others
inline constexpr std::size_t kMaxSought = 2048;    // guests that one domain has no place for
inline constexpr std::size_t kMaxBids = 64;        // for such guests of others, at a time
inline constexpr std::size_t kMaxVerdicts = 512;
inline constexpr std::size_t kMaxUnasked = 8;  // dead hosts that a slot names; more: all are asked
inline constexpr std::size_t kMaxOperatorBytes = 100;  // who asked for something, for the record
inline constexpr std::uint64_t kMaxDisarmedMs = 24 * 3600 * 1000;  // longer: until somebody arms

enum class Link : std::uint8_t { mgmt = 0, storage = 1 };
inline constexpr std::size_t kLinks = 2;
// The speed of a host's interface on each link, in MiB/s; 0: unknown.
using LinkRates = std::array<std::uint32_t, kLinks>;

// Bit i: the domain's i-th member, members sorted by host id.
using MemberSet = std::bitset<kMaxDomainHosts>;

// What a host has to give, for placement.
struct Load {
  std::uint32_t cpu_permille{0};       // busy share of all cores over the last seconds, 0..1000
  std::uint32_t cpus{0};
  std::uint64_t memory_total_mib{0};
  std::uint64_t memory_free_mib{0};    // MemAvailable
  friend bool operator==(const Load&, const Load&) = default;
};

// Who ballots for the next version of a domain's lock, as one of its sides knows it.
struct DirectoryWord {
  LockVersion version;      // the highest DECIDED one that is known; 0: none
  std::uint64_t digest{0};  // of that version's directory, directory_digest()
  friend bool operator==(const DirectoryWord&, const DirectoryWord&) = default;
};

// Two files name the same members, by what beats say of them.
constexpr bool same_members(std::uint64_t a, std::uint64_t b) { return (a ^ b) >> 32 == 0; }

// A BMC that some host has seen to read off beside signs of life, in this boot of its host. That
// says nothing about a later boot, and stands for as long as this one lasts, unless an operator
// calls the BMC mended; then it may be seen to lie once more. These turns are counted, so that the
// newest word holds in whatever order words come.
struct LyingBmc {
  HostId host;            // whose BMC it is; kNoHost: none
  std::uint64_t boot{0};  // the number of that incarnation
  std::uint16_t turn{1};  // odd: it lies; even: it is mended
  bool lies() const { return turn % 2 == 1; }
  friend bool operator==(const LyingBmc&, const LyingBmc&) = default;
};

// What a beat says of its sender's BMC sessions, from format level 2 on (member/bmc_roster.hpp).
struct BmcSessions {
  MemberSet sessions;  // whose BMCs it polls, unless their last reading failed
  MemberSet crowded;   // whose BMCs it knows to hold two sessions of lost pollers
  bool waits{false};   // to poll another; a change has the others check their own sessions at once
  // One of the BMCs that it polls, each in turn, with the GUID that it reports; kNoHost: none.
  HostId host;
  Bits128 guid;
  friend bool operator==(const BmcSessions&, const BmcSessions&) = default;
};

// What a beat says to its one addressee alone.
struct BeatWord {
  HostId to;
  // The newest incarnation of the addressee that the sender knows, by its number; 0: none. Until a
  // verdict covers that one, the sender asks the addressee before it outlives its window.
  std::uint64_t knows{0};
  // A grant (outage.hpp): the sender has timed this life of the addressee anew since it had
  // the request. Zero: none.
  Incarnation granted_to;
  std::uint64_t granted{0};       // the request's own number
  DirectoryWord granted_under;
  FenceWord fence{};  // this and the reply from format level 3 on
  FenceReply fence_reply{};
  // From format level 4 on: OutageRecord::clock as heard of the boot `knows`. It dates the beats
  // of a host whose slot cannot. Zero: none.
  Instant echo{};
  // Likewise: the newest request of the life `granted_to` that the guardian has granted; 0: none.
  std::uint64_t guardian_granted{0};
  friend bool operator==(const BeatWord&, const BeatWord&) = default;
};

// What an operator has said during an outage (member/outage_override.hpp).
struct OverrideRecord {
  std::uint64_t serial{0};
  std::uint32_t hold_s{0};  // that are left
  MemberSet stays_off;
  friend bool operator==(const OverrideRecord&, const OverrideRecord&) = default;
};

// What a beat says of its sender's storage and grants, from format level 4 on.
struct OutageRecord {
  bool heartbeats_late{false};
  bool disks_wait{false};            // of one of its guests, or of all that it would take
  bool takes_none{false};            // it is in maintenance, or its domain is disarmed
  MemberSet grantees;                // it grants to no others before the next count
  std::uint64_t grantee_changes{0};  // in this run
  Instant clock;                     // its own, rounded down
  OverrideRecord by_operator;
  GuardianRecord guardian{};
  friend bool operator==(const OutageRecord&, const OutageRecord&) = default;
};

// One heartbeat datagram. Sent to every other member on both links, and at once when
// decision_sequence or table_sequence has grown: that is the nudge "look at my block".
struct Beat {
  Level level{kFirstLevel};          // that it is written in: the domain's, as its sender knows it
  Levels speaks;                     // what the sender's wardomd speaks
  HostId from;
  Incarnation incarnation;
  DaemonEpoch epoch;
  Link link{Link::mgmt};
  Sequence sequence;                 // per (sender's daemon run, link); strictly grows
  std::uint64_t run{0};              // drawn at each daemon start; a new run resets `sequence`
  // Of the sender's wardom.toml: the upper half of who the members are, views need equality; the
  // lower half of the whole file.
  std::uint64_t config_digest{0};
  MemberSet sees_mgmt;               // whom the sender hears on each link, itself included
  MemberSet sees_storage;
  MemberSet sees_disk;               // whose slot moves, as read by the sender
  Sequence slot_sequence;            // newest acknowledged write of its own slot, 0: none
  Sequence decision_sequence;        // newest acknowledged write of its own decision cell
  Sequence ballot_sequence;          // newest acknowledged write of its own ballot cell
  Sequence table_sequence;           // newest acknowledged write of its own host table
  LockVersion given_up;              // the sender's life never acts under it again; 0: none
  bool volume_ok{false};             // own writes and reads complete in time
  bool hypervisor_ok{false};         // libvirt answers
  bool leaving{false};               // "I am going": an orderly stop of the daemon
  // "I stop, and may be back at once": an orderly stop that is no leaving, as in an upgrade.
  bool restarting{false};
  // The proof `released` (proofs.md): the keeper has recorded that `incarnation` holds no guest,
  // that their I/O is drained, and that it will never start one again. Never taken back.
  bool released{false};
  Load load;
  // "My heartbeats are not acknowledged: who grants?" Its own number for that; 0: it does not
  // ask.
  std::uint64_t request{0};
  DirectoryWord request_under;
  // Of the sender's corosync, while Wardom is the quorum device there; zero: no such ring.
  RingId ring;
  // Outside that ring nobody casts the device's vote under an earlier version, nor ever will.
  LockVersion cleared;
  std::uint64_t device_digest{0};    // of what corosync.conf says of the device; 0: there is none
  // What the sender knows of it, where the leading decision does not say so yet. Several take
  // turns.
  LyingBmc lying_bmc;
  BmcSessions bmcs;
  std::uint64_t grants_given{0};     // in this run, to anybody; from format level 3 on
  WallTime sent;                     // by its sender's wall clock; from format level 3 on
  BeatWord word;                     // to this host; sent ones are made for each addressee
  OutageRecord outage{};
  std::uint64_t announcements{0};    // digest of its unrecorded definitions; 0: none; level 4
  bool lacks_volume() const { return outage.heartbeats_late || request != 0; }
  friend bool operator==(const Beat&, const Beat&) = default;
};

// Cells of the state volume. Every cell is an A/B pair of extents and has exactly one writer.
enum class Region : std::uint8_t {
  superblock = 0,
  directory = 1,  // index: domain
  slot = 2,       // index: host
  ballot = 3,     // index: domain * hosts + host
  decision = 4,   // index: host
  table = 5,      // index: host
};

struct Cell {
  Region region{Region::slot};
  std::uint32_t index{0};
  friend auto operator<=>(const Cell&, const Cell&) = default;
};

// Life of a slot, as its own host states it. `released`: as in a beat.
enum class SlotState : std::uint8_t { joining = 0, up = 1, left = 2, released = 3 };

// The grants of a majority of this directory may extend a host's lease for so long after its last
// heartbeat, or the last grants from all (detect/majority.hpp). From format level 3 on.
struct MajorityTerms {
  std::uint32_t timeout_ms{0};  // M; 0: they may not
  std::uint64_t directory{0};   // by its digest
  std::uint64_t machines{0};    // a digest of the hardware in those hosts' slots
  friend bool operator==(const MajorityTerms&, const MajorityTerms&) = default;
};

// Hosts have granted since the keeper noted `stamp`.
struct Grants {
  Instant stamp;
  std::vector<HostId> unasked;   // members that were not asked; at most kMaxUnasked
  std::uint64_t majority_of{0};  // the digest of a directory; 0: all others have granted
  std::uint64_t off_in{0};       // the same, if off readings stand for some of all those grants
  DomainId guardian{};           // whose hosts have granted too; 0: nobody's
  friend bool operator==(const Grants&, const Grants&) = default;
};

// Whose power devices a host has read `on` for as long as that member lived
// (detect/watched_devices.hpp). From format level 4 on.
struct WatchedDevices {
  std::uint64_t digest{0};  // of the members and their devices in its wardom.toml
  MemberSet bmcs{};
  MemberSet outlets{};  // every set of that member
  friend bool operator==(const WatchedDevices&, const WatchedDevices&) = default;
};

// The disk heartbeat. The keeper writes it; part of it comes from wardomd. The incarnation, the
// host and the sequence stand in the cell's header.
struct Slot {
  SlotState state{SlotState::joining};
  Bits128 boot_id;                // /proc/sys/kernel/random/boot_id
  Bits128 machine_id;             // /etc/machine-id
  Bits128 dmi_uuid;               // zero where the machine has none
  std::uint64_t raw_ns{0};        // CLOCK_MONOTONIC_RAW just before this write was submitted
  std::uint32_t t_f_ms{0};        // feed window; 0 with no_lease
  std::uint32_t w_ms{0};          // watchdog's measured worst time; 0: no lease is published
  std::uint64_t w_fingerprint{0};
  DaemonEpoch daemon_epoch;
  // A start that a daemon of an earlier epoch had listed is not settled: its claim still counts.
  bool start_listed{false};
  std::uint64_t daemon_progress{0};  // grows with wardomd's turns; 0: no daemon connected
  // A vote of this host's for the quorum device may count that it has cast under this lock version
  // or a later one (quorum_vote.hpp); 0: none does. Outlives daemon and keeper, as votes do.
  LockVersion votes_under;
  MemberSet sees_mgmt;
  MemberSet sees_storage;
  MemberSet sees_disk;
  Load load;
  // It may outlive its window by the grants of others (outage.hpp), so its silence proves
  // nothing to whoever is not asked for one; and of the directory, it asks all but these.
  bool rides_out{false};
  std::vector<HostId> unasked;    // at most kMaxUnasked
  // The change of the volume (VolumeUse) for which it writes nothing but this slot, and publishes
  // no lease; 0: none. `reaches`: and it can use the volume that this one is being moved to.
  std::uint64_t held{0};
  bool reaches{false};
  bool seeks{false};              // it decides, and its decision names guests that seek a place
  std::string host_name;          // for people; at most 64 bytes
  MajorityTerms majority;
  // Its keeper found an earlier boot of this very machine in the slot, and saw that stand still.
  // From format level 3 on.
  bool follows_own_boot{false};
  // This incarnation never stays up beyond a lease that it publishes. From format level 4 on.
  bool resets{false};
  // The guests that its keeper saw change while nothing could be recorded. Likewise.
  GuestFilter changed{};
  // How often a rollback has undone a hold, as far as this machine knows. Likewise.
  std::uint32_t lost_holds{0};
  // With `rides_out`: the domain whose grants it needs too, and which may so time it. Likewise.
  DomainId guardian{};
  WatchedDevices watched{};
  friend bool operator==(const Slot&, const Slot&) = default;
};

// Where a host stands with its own lease. `none`: no watchdog is fed, so no lease is published, and
// the host's silence proves nothing. `ending`: its protected guests are being killed. `ended`: the
// watchdog is fed no more. `released`: its guests are gone, it stays up, and its incarnation is
// over.
enum class LeaseState : std::uint8_t { none = 0, held = 1, ending = 2, ended = 3, released = 4 };

// Why acting is allowed. `none` never stands on the volume.
enum class Proof : std::uint8_t {
  none = 0, power_off = 1, lease_expired = 2, rebooted = 3, released = 4, operator_word = 5
};

// A stored, never-withdrawn statement about an incarnation: dead, with its proof.
struct Verdict {
  HostId host;
  Incarnation incarnation;
  Proof proof{Proof::none};
  LockVersion version;
  RecoveryId recovery;
  WallTime first_sign;
  WallTime judged;
  std::string detail;  // for people, at most 200 bytes
  // It may have changed its guests' definitions, and neither stored nor announced that; level 3.
  bool unrecorded{false};
  GuestFilter changed{};  // as its last slot had it; level 4
  friend bool operator==(const Verdict&, const Verdict&) = default;
};

// Completes "host 3 ..." for such a verdict.
inline constexpr const char* kUnrecordedDeath =
    "died while its wardomd could not record changes of guests";

enum class Cause : std::uint8_t {
  protect = 0, verdict = 1, retry = 2, operator_word = 3, yielded = 4, start = 5,
  migrate = 6,  // `from` holds it, and hands it over live
  fenced = 7    // no verdict: a storage fence has ended the claim of `from`; level 3
};
// The guest is started from its record, and nobody on the target has asked for that.
constexpr bool is_recovery(Cause cause) {
  return cause != Cause::protect && cause != Cause::start && cause != Cause::migrate;
}

// "Guest g, generation n, now belongs to host t." Sticky until t yields, refuses or is proved dead.
struct Assignment {
  GuestId guest;
  Generation generation;
  HostId target;
  Incarnation target_incarnation;
  DaemonEpoch target_epoch;
  LockVersion version;
  Cause cause{Cause::protect};
  HostId from;                   // whose table holds the guest's XML; kNoHost: the target's own
  Incarnation from_incarnation;
  // The claims that no longer count: (host, incarnation) of every earlier claim ended by a verdict,
  // a yield or a refusal known to the decider.
  struct Ended {
    HostId host;
    Incarnation incarnation;
    Generation generation;
    friend bool operator==(const Ended&, const Ended&) = default;
  };
  std::vector<Ended> ended;
  RecoveryId recovery;
  std::int32_t priority{0};
  std::optional<Link> link{};  // of a migration, from format level 2 on
  // A definition newer than the record, without which the target does not claim. Level 4.
  std::optional<DefinitionStamp> announced{};
  // A migration to another domain, whose hosts' boots are unknown here. Level 4.
  bool leaves_domain() const { return cause == Cause::migrate && target_incarnation.is_none(); }
  friend bool operator==(const Assignment&, const Assignment&) = default;
};

// The domain observes and reports, and acts on nothing (`wardomctl disarm`). A duration, not a
// moment: every decider counts it down on its own clock and records what is left.
struct Disarmed {
  std::chrono::milliseconds left{0};  // 0: until somebody arms
  WallTime since;
  std::string by;  // for people, at most 100 bytes
  // Of `domain shutdown`, from format level 3 on: the hosts' boots at that time. The domain arms
  // itself once more than half of these hosts have booted again. Empty: it is no shutdown.
  struct Boot {
    HostId host;
    std::uint64_t number{0};
    Bits128 id{};  // Slot::boot_id; from format level 4 on, else zero
    friend bool operator==(const Boot&, const Boot&) = default;
  };
  std::vector<Boot> boots{};
  bool is_shutdown() const { return !boots.empty(); }
  friend bool operator==(const Disarmed&, const Disarmed&) = default;
};

// Where a guest may go, as its operator says. Hosts by id.
struct GuestRules {
  std::vector<HostId> prefer;       // there before all others, while they can take it
  std::vector<HostId> avoid;        // never there
  std::vector<std::string> apart;   // never beside another guest of one of these groups
  std::vector<std::string> labels;  // only on hosts that have all of these
  // From format level 3 on.
  bool apart_soft{false};  // `apart` gives way where the guest would otherwise not run
  std::string apart_by{};  // nor on two hosts that share a label with this prefix
  std::string together{};  // with the other guests of this group, where there is room
  friend bool operator==(const GuestRules&, const GuestRules&) = default;
};

// By what a started guest shows that it is up, for those that start after it.
enum class UpSign : std::uint8_t {
  started = 0,  // its QEMU runs
  lasts = 1,    // it has run for so many seconds
  agent = 2,    // the guest agent in it answers
  port = 3,     // something takes TCP connections at that address
};
struct UpWhen {
  UpSign sign{UpSign::started};
  std::uint16_t number{0};  // lasts: seconds; port: which
  std::string address;      // port: IPv4 or IPv6
  friend bool operator==(const UpWhen&, const UpWhen&) = default;
};

// What becomes of a guest whose host is cut off from those that decide (apart.hpp): it stays;
// it is asked to shut down, and killed when it does not; or it is killed at once. What was ended is
// yielded.
enum class IsolationResponse : std::uint8_t { leave = 0, shutdown = 1, kill = 2 };

// How a guest that is wanted running fails on a host that lives.
enum class Failure : std::uint8_t {
  crash = 0,     // its system panicked, its watchdog fired, or its QEMU died
  io_error = 1,  // QEMU has paused it, since a disk did not do what it should
  shutdown = 2,  // shut down from inside, or by its power button
};
inline constexpr std::size_t kFailures = 3;
// What becomes of it (FailureHandler): nothing; it starts anew, on this host or another; it
// starts on another host if any other is fit; or, after an I/O error, it is resumed where it is.
enum class FailureResponse : std::uint8_t { leave = 0, restart = 1, elsewhere = 2, resume = 3 };
using FailureResponses = std::array<std::optional<FailureResponse>, kFailures>;

// A guest's own settings for live migration; none: as the holder's wardom.toml says. Level 2.
struct MigrationSettings {
  std::optional<Duration> max_pause{};
  std::optional<bool> post_copy{};
  friend bool operator==(const MigrationSettings&, const MigrationSettings&) = default;
};

// When a guest counts as hung, and what becomes of it (core/guests/hang_detector.hpp). Level 3.
struct HangRule {
  UpWhen alive_when{};  // `agent` or `port`; `started`: it is not watched
  FailureResponse response{FailureResponse::restart};
  bool watches() const { return alive_when.sign != UpSign::started; }
  friend bool operator==(const HangRule&, const HangRule&) = default;
};

// What its operator has said of a guest.
struct GuestWishes {
  std::int32_t priority{0};                    // higher starts first; -1000..1000
  std::optional<IsolationResponse> isolation;  // none: as the holder's wardom.toml says
  FailureResponses on_failure{};               // by Failure; none: as the holder's wardom.toml says
  GuestRules rules;
  std::vector<GuestId> after;                  // it starts once these are up (waves.hpp)
  UpWhen up_when;
  MigrationSettings migration{};
  bool pinned{false};  // balancing leaves it where it is; level 2
  HangRule hang{};
  bool storage_fence{true};  // a storage fence is proof enough to start it elsewhere; level 3
  TaggedSettings tagged{};
  friend bool operator==(const GuestWishes&, const GuestWishes&) = default;
};

// The newer word on a guest that no living host has: who claims it next takes it over.
struct WishesOf {
  GuestId guest;
  GuestWishes wishes;
  friend bool operator==(const WishesOf&, const WishesOf&) = default;
};

// Of a guardian's bid for one guest (overflow.hpp): no other bid of that domain ever has it.
struct BidNumber {
  LockVersion version;     // of the lock by which it decides; 0: no bid
  std::uint32_t count{0};  // of that owner's bids
  friend bool operator==(const BidNumber&, const BidNumber&) = default;
};
struct Bid {
  BidNumber number;
  DomainId domain;  // whose guest it is
  GuestId guest;
  // From format level 4 on: the migration that is to bring it, as its domain has assigned that.
  HostId from{};
  HostId to{};  // kNoHost: the guest does not run
  Generation generation{};
  bool is_live() const { return to != kNoHost; }
  friend bool operator==(const Bid&, const Bid&) = default;
};

// A guest that a guardian has taken over, since its domain is dead (guard.hpp) or has given it
// to a bid.
struct TakenGuest {
  GuestId guest;
  Generation generation;  // by which it was its host's last
  HostId from;            // whose table has its record
  // By which it counts here, as a guest that was given up: above all that was known of it here.
  Generation as;
  bool here{false};       // a host of the new domain has had it since: that record is history
  BidNumber bid{};        // none: its domain was dead
  friend bool operator==(const TakenGuest&, const TakenGuest&) = default;
};
struct Takeover {
  DomainId domain;
  LockVersion version;  // of that domain's lock: what is decided there later is not concerned
  bool stands{false};   // else it is asked for, and nothing follows from it
  std::vector<TakenGuest> guests;
  friend bool operator==(const Takeover&, const Takeover&) = default;
};
// The same, as the guest's first domain has it: once a host of it is back, or since it gave it.
struct CededGuest {
  GuestId guest;
  Generation generation;
  DomainId domain;    // whose guest it is
  HostId to;          // of which this host has taken it over
  bool there{false};  // as TakenGuest::here
  BidNumber bid{};    // to which it was given; none: it was taken over without
  // The domain that bid has died with it: its next decider is not to take the guest.
  bool asked_back{false};
  friend bool operator==(const CededGuest&, const CededGuest&) = default;
};

// A host that is to be without guests for a while, by its operator's word (evacuator.hpp).
struct Maintenance {
  bool on{true};        // else it is over, and the guests that went for it are to come home
  bool restart{false};  // those that cannot go live may be shut down, and start elsewhere
  WallTime since;
  std::string by;       // for people, at most 100 bytes
  friend bool operator==(const Maintenance&, const Maintenance&) = default;
};

// A maintenance of a host that could not be told. That host adopts it when it is back. Level 3.
struct DeferredMaintenance {
  HostId host;
  Maintenance maintenance;
  friend bool operator==(const DeferredMaintenance&, const DeferredMaintenance&) = default;
};

// A host that was removed from its domain (decision 0088). Level 4. Of two records of one host, the
// greater one holds.
struct Retirement {
  HostId host;
  LockVersion version;  // under which this was decided
  // Its ended entries of lower lock versions, and of boots up to this one, count no more.
  LockVersion void_below;
  std::uint64_t void_boot{0};
  // Its table has the newest record of some guest, and is still read.
  bool keeps_records() const { return void_below < version; }
  friend auto operator<=>(const Retirement&, const Retirement&) = default;
};
inline constexpr std::size_t kMaxRetirements = 512;

// A BMC that was seen to go off with its host (detect/observed_bmcs.hpp). Level 4.
struct ObservedBmc {
  HostId host;
  std::uint64_t pairing{0};  // a digest of that BMC and that machine
  friend bool operator==(const ObservedBmc&, const ObservedBmc&) = default;
};

// What a host has decided while it was decider.
struct Decision {
  LockVersion version;
  std::vector<Verdict> verdicts;
  std::vector<Assignment> assignments;
  std::optional<Disarmed> disarmed{};  // none: armed
  // The split groups, each by host id, the deciding one first; empty: the domain is whole.
  std::vector<std::vector<HostId>> groups{};
  DomainId domain{};  // whose lock `version` is of
  std::vector<LyingBmc> lying_bmcs{};  // by host id, each host once; at most kMaxDomainHosts
  std::vector<WishesOf> wishes{};      // each guest once; at most kMaxWishes
  // Who takes this domain's guests over once all its hosts are dead; 0: nobody.
  DomainId guardian{};
  // They may have been since the last decision: nothing is assigned until the guardian's word is
  // known.
  bool looks_back{false};
  std::vector<Takeover> takeovers{};   // from others, at most kMaxTakeovers
  std::vector<CededGuest> ceded{};     // to others, each guest once; at most kMaxCeded
  std::vector<GuestId> seeks{};        // have no place here; at most kMaxSought
  std::vector<Bid> bids{};             // for such guests of others; at most kMaxBids
  // That it is written in. The highest one of a domain's decisions is the domain's level.
  Level level{kFirstLevel};
  core::HealthRuling health{};  // from format level 2 on
  // Likewise: the round under way and the moves before it, the oldest first.
  std::vector<core::RecordedMove> balance{};
  std::vector<DeferredMaintenance> maintenances{};  // each host once
  std::vector<StorageFence> fences{};               // the newest of each host
  std::vector<Retirement> retirements{};            // each host once
  std::vector<ObservedBmc> observed_bmcs{};         // by host id; at most kMaxDomainHosts
  // Why guests of dead wards are not taken over; at most kMaxRecordedStamps. Level 4.
  std::vector<DefinitionStamp> ward_changes{};
  friend bool operator==(const Decision&, const Decision&) = default;
};

// One life of a host's wardomd: what may own the domain lock.
struct Owner {
  HostId host;  // kNoHost: nobody
  Incarnation incarnation;
  DaemonEpoch epoch;
  friend bool operator==(const Owner&, const Owner&) = default;
};

// One host that may ballot for a domain's lock.
struct Proposer {
  HostId host;
  bool guardian{false};     // of another domain
  std::uint8_t weight{1};   // 0..15
  friend bool operator==(const Proposer&, const Proposer&) = default;
};
inline constexpr std::size_t kMaxProposers = 128;
inline constexpr std::uint8_t kMaxProposerWeight = 15;

// Equal of two directories if and only if (but for chance) they have the same judges.
std::uint64_t directory_digest(const std::vector<Proposer>& directory);

// What a ballot decides: who owns the lock, and who ballots for the next version.
struct LockValue {
  Owner owner;
  std::vector<Proposer> directory;  // by host id
  friend bool operator==(const LockValue&, const LockValue&) = default;
};

// The payload of a ballot cell: what a host knows to be decided and, apart from it, the ballot that
// it takes part in. Neither is ever erased by the other.
struct Ballot {
  LockVersion decided;   // the highest known; 0: none
  LockValue value;       // of `decided`
  bool released{false};  // its owner has given the lock up
  LockVersion version;   // of the ballot; 0: none
  BallotNumber mbal;     // the highest number begun with
  BallotNumber bal;      // the number under which `input` was proposed; 0: none was
  LockValue input;
  friend bool operator==(const Ballot&, const Ballot&) = default;
};

// Where a guest stands on a host. The transitions stand in core/model/guest_life.hpp.
enum class GuestPhase : std::uint8_t {
  assigned = 0, claimed = 1, starting = 2, holding = 3, yielded = 4, refused = 5,
  claimed_incoming = 6
};

enum class Wanted : std::uint8_t { running = 0, stopped = 1 };

// A guest that is given up after a failure starts anew: anywhere, or rather on another host.
enum class Anew : std::uint8_t { no = 0, anywhere = 1, elsewhere = 2 };

// Who has a guest started and stopped: Wardom itself recovers it, or Pacemaker asks for each start.
enum class Manager : std::uint8_t { wardom = 0, pacemaker = 1 };

// Of a hand-over, from format level 2 on (decision 0047). At the source, `committed` lets the guest
// run at `other` before it is yielded. The destination repeats that when it is ready, and records
// `switched` once the guest runs there.
enum class PostCopy : std::uint8_t { no = 0, committed = 1, switched = 2 };

// A live migration, as the tables of both its hosts have it (core/guests/migrator.hpp).
//   holding, not done: it is to go to `other`, which claims it by `generation`
//   yielded, done: all of it has arrived there; it has not run here since, and never will
//   claimed_incoming: it comes from `other`, which holds it by `generation`; done: may be sent
struct HandOver {
  HostId other;
  Generation generation;
  bool done{false};
  PostCopy post_copy{PostCopy::no};
  bool evacuates{false};  // for a maintenance or for health, so `recovered_from` stays; level 2
  bool paused{false};     // the guest is not to be resumed at `other`; level 3
  friend bool operator==(const HandOver&, const HandOver&) = default;
};

// The host that a guest has left for that host's maintenance or ill health, which began then;
// kNoHost: none.
struct Home {
  HostId host;
  WallTime since;
  friend bool operator==(const Home&, const Home&) = default;
};

// An image file that is not shared, as a migration's target has to create it.
struct DiskImage {
  enum class Format : std::uint8_t { raw = 0, qcow2 = 1 };
  std::string target;  // such as "vdb"
  std::string path;
  Format format{Format::raw};
  std::uint64_t capacity{0};  // bytes that the guest sees
  std::uint64_t space{0};     // bytes that a copy takes
  std::uint32_t uid{0};
  std::uint32_t gid{0};
  std::uint16_t mode{0};
  friend bool operator==(const DiskImage&, const DiskImage&) = default;
};

// A host that had a guest's current images until it sent them on.
struct StaleCopy {
  HostId host;
  Generation generation;  // by which it held the guest last
  friend bool operator==(const StaleCopy&, const StaleCopy&) = default;
};

// Which host has a guest's current images, from the first migration that copies them on
// (core/model/local_disks.hpp). Level 2.
struct LocalDisks {
  HostId host;         // kNoHost: nothing is recorded
  Generation since;    // by which the guest was held when this record began
  Generation offered;  // of the newest hand-over that was to copy them
  std::vector<DiskImage> images{};
  std::vector<StaleCopy> stale{};  // each host once
  friend bool operator==(const LocalDisks&, const LocalDisks&) = default;
};

// A guest that a guardian has taken from another domain. Level 4.
struct Away {
  HostId from;               // that had it last in its own domain; kNoHost: it is there
  bool had_no_place{false};  // else that domain was dead
  friend bool operator==(const Away&, const Away&) = default;
};

// One protected guest in its host's table.
struct GuestEntry : GuestWishes {
  GuestId guest;
  std::string name;               // libvirt's name, at most 255 bytes
  Generation generation;
  GuestPhase phase{GuestPhase::assigned};
  // Claimed, or refused since, by a host that had it before: by which generation that was. So what
  // it recorded then goes on to be the newest that is known of the guest. 0: it never had it.
  Generation held_before;
  Incarnation holder;             // of the host that put the guest into this phase; a later
                                  // incarnation keeps the entry as history, and owns nothing by it
  DaemonEpoch epoch;              // of the daemon that claimed it
  Wanted wanted{Wanted::running};
  Manager manager{Manager::wardom};
  // New starts in a row that followed from its own failures. Under Pacemaker: 1 from a failure
  // until it runs again.
  std::uint16_t failures{0};
  Anew anew{Anew::no};        // while it parts for one, and in the yield
  // Its isolation response has begun, or it has failed, or, where it is wanted stopped, Pacemaker
  // has it stopped: its holder ends it and will yield it, come what may.
  bool parting{false};
  // Claimed, and it was protected before, here or elsewhere: a claim that comes to nothing leaves
  // that as it was.
  bool renews{false};
  std::optional<HandOver> hand_over;
  bool up{false};                 // since its start here, by `up_when`; refused arrival: it ran
  Home home;
  // What its definition takes for granted, each as "KIND:NAME": "bridge:br0", "machine:pc-q35-7.2".
  std::vector<std::string> needs;
  std::uint64_t memory_kib{0};
  std::uint32_t vcpus{0};
  LockVersion under;              // the lock version of the assignment it rests on
  RecoveryId recovery;            // zero unless it came here by a recovery
  WallTime since;                 // of the phase
  std::string reason;             // why refused or yielded, for people, at most 500 bytes
  std::vector<std::string> waived;  // host-local things that the operator accepted by name
  LocalDisks local_disks{};
  HostId recovered_from{};        // the dead host that balancing takes it back to; level 2
  std::string xml;                // full libvirt XML, inactive, secrets included
  Instant defined_at{};           // when `holder` saw that change, on its clock; level 3
  bool broke_apart{false};        // until the shutdown of the domain stopped it; level 4
  Away away{};
  std::optional<Failure> failed_by{};  // under Pacemaker, until it runs again; level 4
  Replicas replicas{};
  friend bool operator==(const GuestEntry&, const GuestEntry&) = default;
};

// A guest's QEMU. The number alone could be anybody's by now: with the start time (proc(5), stat,
// field 22) it names one process for the whole boot. All zero: unknown, or there is none.
struct GuestProcess {
  std::int32_t pid{0};
  std::uint64_t start_time{0};
  std::string cgroup;  // path below /sys/fs/cgroup; empty: unknown
  friend bool operator==(const GuestProcess&, const GuestProcess&) = default;
};

// A guest that this host may be running, as the keeper lists it for its ladder.
struct ListedGuest {
  GuestId guest;
  GuestProcess process;
  // The daemon that asked for its start; none: that start is settled.
  std::optional<DaemonEpoch> start;
  friend bool operator==(const ListedGuest&, const ListedGuest&) = default;
};

// core/guests/guest_findings.hpp. Level 3.
struct GuestFinding {
  enum class Kind : std::uint8_t { ran_twice = 0, old_record = 1 };
  Kind kind{Kind::ran_twice};
  GuestId guest;
  std::string name;
  HostId other;  // on which it ran too, or whose record that was
  friend bool operator==(const GuestFinding&, const GuestFinding&) = default;
};
inline constexpr std::size_t kMaxGuestFindings = 64;  // of one host
inline constexpr std::size_t kMaxSilences = 64;       // of one host

// The paused QEMU that a migration from another domain makes on its target. It is no claim, and no
// record of its guest (core/guests/incoming_copies.hpp). Level 4.
struct IncomingCopy {
  enum class State : std::uint8_t {
    preparing = 0,
    ready = 1,      // the source may send
    receiving = 2,  // the hook has let one migration in
    claimed = 3,    // the guest is this domain's now, and the QEMU belongs to this host's claim
    resumed = 4,
    ended = 5  // no QEMU is left
  };
  GuestId guest;
  HostId from;
  Generation generation;  // of the migration in its source's domain
  BidNumber bid;
  Incarnation holder;
  State state{State::preparing};
  bool ran{false};       // somebody has resumed it out of turn
  std::string reason{};  // why it has ended, for people
  bool is_open() const { return state < State::claimed; }
  friend bool operator==(const IncomingCopy&, const IncomingCopy&) = default;
};
inline constexpr std::size_t kMaxIncomingCopies = 2 * kMaxBids;
inline constexpr std::size_t kMaxAuthorityBytes = 4096;

// Everything that a host owns or has claimed. The incarnation stands in the cell's header.
struct HostTable {
  std::vector<GuestEntry> guests;
  // What guests may need and find here, spelled like their needs, sorted. A kind that this host has
  // looked for stands there as "KIND:" too; of any other kind it is unknown what there is.
  std::vector<std::string> offers{};
  // What it has looked for, since guests of this domain need it, and has not found; sorted.
  std::vector<std::string> missing{};
  std::optional<Maintenance> maintenance{};
  LinkRates link_mib{};  // from format level 2 on
  // Likewise. None: its mode is `off`, or it is `advise` and its wardom-health has never reported.
  std::optional<core::HealthRecord> health{};
  std::vector<core::AbandonedMove> abandoned_moves{};  // likewise; of one round of balancing
  std::vector<GuestFinding> findings{};
  // When each of its guests fell silent that may hang, the newest first. Level 3.
  std::vector<WallTime> silences{};
  // Level 3, as the rest.
  StoreAccess access{};
  Incarnation access_of{};  // which has published that
  // Of the lock's owner, by a host that has no decision to write it in.
  std::optional<StorageFence> owner_fence{};
  // Level 4.
  std::vector<NfsClient> nfs_clients{};
  std::vector<LockRelease> lock_releases{};
  std::uint8_t newest_setting_tag{0};  // that its writer obeys
  std::vector<IncomingCopy> incoming{};  // each guest once
  // The CA of its certificate for migrations, as PEM, where `tls-setup` has made that and the
  // cluster has other domains.
  std::string authority{};
  friend bool operator==(const HostTable&, const HostTable&) = default;
};

// What the formatter wrote, in the superblock.
struct Geometry {
  Bits128 volume_uuid;
  std::string cluster;            // cluster.name, at most 64 bytes
  std::uint32_t hosts{0};         // highest host id, 2..2000
  std::uint32_t domains{0};       // highest domain id, 1..250
  std::uint32_t decision_blocks{0};  // 4 KiB blocks of one decision extent
  std::uint32_t table_blocks{0};     // 4 KiB blocks of one table extent
  std::uint32_t t_f_ms{0};
  std::uint32_t w_ms{0};
  std::uint32_t l_late_ms{0};
  std::uint32_t l_late_after_off_ms{0};
  WallTime formatted;
  friend bool operator==(const Geometry&, const Geometry&) = default;
};
// Whether the volume may be used: an operator's tool that changes it as a whole says so in the
// superblocks (libha/adapters/volume/disk/hold.hpp).
enum class VolumeUse : std::uint8_t {
  in_use,
  held,      // every host says so in its slot (Slot::held), and writes nothing else
  incoming,  // being filled with what another one holds: nobody begins with it
  moved,     // for good: another one has taken its place
};
struct VolumeState {
  VolumeUse use{VolumeUse::in_use};
  std::uint64_t change{0};  // which one; 0 only while in use
  // Of a move, the other volume: the old one names the new one, and an incoming one names the old
  // one. Empty: only the values of the superblock are changed. At most kMaxVolumePathBytes.
  std::string path;
  // Where the command runs that makes this change: its host, as `uname -n` says, and its boot.
  // Empty and zero while in use.
  std::string by;
  Bits128 boot_id;
  friend bool operator==(const VolumeState&, const VolumeState&) = default;
};
inline constexpr std::size_t kMaxVolumePathBytes = 200;

}  // namespace wardom
