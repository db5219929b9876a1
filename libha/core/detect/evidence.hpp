// Evidence: what this host has observed of every member of its domain, each fact with its time.
// Pure data and bookkeeping; judging is judge.hpp's. One thread.
#pragma once

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/power_fault.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/core/detect/abstention.hpp"
#include "libha/core/detect/announced_heartbeats.hpp"
#include "libha/core/detect/bmc_identities.hpp"
#include "libha/core/detect/own_heartbeats.hpp"
#include "libha/core/model/boot_journal.hpp"
#include "libha/core/model/inputs.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

// Beats of one member. A beat counts only if its sequence grew within the sender's daemon run.
struct BeatEvidence {
  std::array<std::optional<Instant>, kLinks> last;  // arrival of the newest beat on each link
  std::array<Sequence, kLinks> sequence;
  std::uint64_t run{0};
  std::array<std::uint64_t, 8> past_runs{};  // runs that ended: their beats are replays
  std::size_t past_at{0};
  std::optional<Beat> newest;
  std::uint64_t stale{0};  // beats refused as old or replayed
  // The daemon of the boot before `newest`. It beats on if a copy of the machine has taken its id.
  struct EarlierBoot {
    std::uint64_t run{0};
    Sequence sequence;
    std::optional<Instant> heard{};
  };
  std::optional<EarlierBoot> earlier_boot;

  std::optional<Instant> last_any() const;
};

// A member's slot as read. Timer zero is the completion of the first read that showed `sequence`.
struct SlotEvidence {
  // A silence as this host has timed it since it last began to time anew (proofs.md, the observer's
  // side).
  struct Silence {
    std::optional<Instant> since;        // completion of the first read that showed it
    std::optional<Instant> seen_issued;  // issue of the newest read that still did
    void seen(Instant issued, Instant completed);
    // Leaves out a stall of this host, which ended `now`. A read issued since has to show it again.
    void leave_out(Duration stall, Instant now);
    // A read issued so long after the first one's completion still showed it.
    bool lasted(Duration d) const { return since && seen_issued && *seen_issued - *since >= d; }
  };
  struct Earlier {
    Incarnation incarnation;
    Slot slot;
  };
  std::optional<Slot> slot;
  Incarnation incarnation;
  Sequence sequence;
  std::optional<Instant> timer_zero;       // none: never seen to grow or to stand
  bool grew{false};                        // seen to grow at least once since this daemon's start
  std::optional<Instant> progress_moved;   // when daemon_progress last differed
  std::optional<Instant> same_read_issued; // issue of the newest read that still showed `sequence`
  // The newest read that showed `sequence`, by its issue and its completion. Members that neither
  // decide nor stand by read seldom (VolumePoller): "not read lately" is not "silent".
  std::optional<Instant> shown_issued;
  std::optional<Instant> shown;
  // The issue of the last read that showed an older sequence: no part of the newest write landed
  // before. That is as much as the slot tells of when its host was last alive.
  std::optional<Instant> not_before;
  // Nor was that write issued after this, by the time between two of them on its host's clock.
  // Long before timer zero where this host could not read meanwhile.
  std::optional<Instant> not_after;
  std::optional<Instant> empty_issued;     // of the newest read that found it never written
  CellHealth health{CellHealth::empty};    // of the newest read
  bool twin_damaged{false};                // of the newest read of `sequence`
  Levels speaks;                           // of its host, as that says
  Level level{kFirstLevel};                // of the slot as it stands there
  std::optional<Instant> read_ok;          // completion of the newest read that was not unreadable
  // The earlier boot that is proved over, because the same machine has booted since its last sign.
  std::optional<Incarnation> rebooted;
  Silence silence;                 // of (incarnation, sequence): neither has grown
  Silence later_boot;              // of every boot before `incarnation`: the slot shows none
  std::optional<Earlier> earlier;  // the boot that the slot showed before this one
  Duration longest_stood{0};       // of `sequence`; a stall of this host does not reset it
  bool knows_machines{false};      // this boot's terms have named the machines that are known here
  bool read_in_turn{false};        // with long pauses, also while its host is not heard

  // For how long it was seen to stand: from timer zero to the issue of a read that still showed the
  // same; zero: not at all.
  Duration stood() const {
    return timer_zero && same_read_issued ? *same_read_issued - *timer_zero : Duration{0};
  }
};

struct PowerEvidence {
  Power last{Power::unknown};
  std::optional<Instant> last_answered;
  std::optional<Instant> asked;             // when the newest reading was, whatever it said
  std::optional<Instant> on_answered;       // newest reading "on"
  std::optional<Instant> on_asked;          // of the newest "on"; a stall does not void it
  std::optional<Instant> off_asked;         // of the newest "off"
  // Power-offs that this host has sent, or that a fencing has asked for, about one silence.
  struct Ordered {
    Instant first;
    Instant last;
  };
  std::optional<Ordered> off_ordered;
  // The host that fell silent when this BMC went off, in this boot; kNoHost: none did.
  HostId silenced;
  // A run of readings "off" without a life sign after the first one was asked.
  int offs{0};
  std::optional<Instant> first_off_asked;
  // When "off" was first answered with no "on" since, whatever gave signs of life meanwhile.
  std::optional<Instant> off_since;
  std::optional<Instant> unanswered_since;  // no reading has been "on" or "off" since
  // Seen here to read off beside a life sign in this incarnation.
  bool lied{false};
  // The number of the newest boot in which some host has seen that, this one or another; 0: none.
  // And what the newest word about it says (LyingBmc).
  std::uint64_t lied_in{0};
  std::uint16_t turn{0};
  std::string error;
  bool silent{false};  // the error is no refusal
};

// One outlet set. Its readings are never mixed with another device's. What PowerEvidence says of
// lies and ordered power-offs is kept for the whole host, in MemberEvidence::power.
struct OutletEvidence {
  OutletSetSettings settings;
  OutletState state{OutletState::unknown};  // of the newest reading
  PowerEvidence readings{};                 // partly on counts as unknown
  std::optional<Instant> switched{};        // when this host last ordered it off
};

// An operator says that this incarnation was seen switched off. A later sign of its life voids it.
struct OperatorEvidence {
  Incarnation incarnation;
  std::string by;
};

// One life of a host's wardomd.
struct DaemonLife {
  Incarnation incarnation;
  DaemonEpoch epoch;
  friend bool operator==(const DaemonLife&, const DaemonLife&) = default;
};

struct MemberEvidence {
  HostId host;
  BeatEvidence beats;
  SlotEvidence disk;
  AnnouncedHeartbeats announced;
  PowerEvidence power;  // its BMC
  std::string bmc_address;
  std::vector<OutletEvidence> outlets;
  std::optional<OperatorEvidence> operator_word;
  // The newest life that has told this daemon that it knows this host's present incarnation.
  std::optional<DaemonLife> knows_me;
  Instant knows_since{};  // when that life's first beat that said so came
  // The newest incarnation that its own host has called released, by beat or slot. Nothing voids
  // it.
  std::optional<Incarnation> released;
  // Another boot has answered a word about the storage fence of this one (fence_exchange.hpp).
  struct Successor {
    Incarnation of;
    bool same_machine{false};
  };
  std::optional<Successor> successor;
  // The boot whose last beat said that it leaves.
  std::optional<Incarnation> left;
  // As its newest beat has said, where that cannot be read or names no boot; nothing else counts.
  std::optional<Levels> foreign_speaks;
  // When a wardomd there was heard last that has no keeper yet: the host runs, in whichever boot.
  std::optional<Instant> boots;
  std::optional<Instant> boot_seen;  // when its newest incarnation first showed
  std::optional<Instant> lost_by_peer;  // when another member last ceased to say that it hears it
  // The last long silence on links and volume that has ended without a new boot.
  struct Gap {
    Instant from;
    Instant to;
  };
  std::optional<Gap> gap;
  // Of another domain's host: when it was last heard, or its domain asked for a grant.
  std::optional<Instant> domain_heard;
  Abstention abstention;
  std::optional<Instant> dead_since;  // a verdict says that its newest boot has stopped
  // This host may have given it a long grant that lasts until then (member/long_grants.hpp).
  Instant promised_until;
  JournalHost recalled;  // what the previous daemon of this boot knew
  bool daemon_in_ring{false};
  bool node_in_ring{false};
  std::uint64_t ring_joins{0};  // so often its node was seen to come into the ring

  // The newest sign that the host's software ran: a beat's arrival or the first read of a grown
  // slot. None: never heard of since this daemon started.
  std::optional<Instant> last_life() const;
  // The same, but a heartbeat is dated by when it was written at the latest.
  std::optional<Instant> last_activity() const {
    return std::max({beats.last_any(), disk.grew ? disk.not_after : std::nullopt, domain_heard});
  }
  // The newest incarnation that beats or slot have shown.
  const Incarnation& incarnation() const {
    const bool by_beat = beats.newest && beats.newest->incarnation.number > disk.incarnation.number;
    const auto& shown = by_beat ? beats.newest->incarnation : disk.incarnation;
    // No slot here shows a boot that has joined another copy of the volume.
    const bool elsewhere = recalled.on_other_copy && recalled.newest.number > shown.number;
    return elsewhere ? recalled.newest : shown;
  }
  // The same, or the one that the previous daemon knew.
  const Incarnation& newest_boot() const {
    return recalled.newest.number > incarnation().number ? recalled.newest : incarnation();
  }
  // The slot of that boot has been read, so its machine is known.
  bool machine_is_known() const {
    return newest_boot() == (disk.slot ? disk.incarnation : recalled.slot_boot) &&
           (disk.read_ok || !newest_boot().is_none());
  }
  const Bits128& machine_id() const {
    return disk.slot ? disk.slot->machine_id : recalled.machine_id;
  }
  const Bits128& dmi_uuid() const { return disk.slot ? disk.slot->dmi_uuid : recalled.dmi_uuid; }
  // Device 0 is the BMC; the outlet sets follow.
  const PowerEvidence& readings_of(std::size_t device) const {
    return device == 0 ? power : outlets[device - 1].readings;
  }
  // One of its power devices lies: nothing that any of them says about this boot, or an earlier
  // one, counts. Of a boot that only others have seen yet, they know more than this host.
  bool bmc_distrusted() const {
    return power.lied || (power.turn % 2 == 1 && power.lied_in >= incarnation().number);
  }
  bool link_fresh(Link link, Instant now, const Timing& timing) const {
    const auto& last = beats.last[static_cast<std::size_t>(link)];
    return last && now - *last <= timing.suspect_after;
  }
  bool heard(Instant now, const Timing& timing) const {
    return link_fresh(Link::mgmt, now, timing) || link_fresh(Link::storage, now, timing);
  }
  bool earlier_boot_heard(Instant now, const Timing& timing) const {
    return beats.earlier_boot && beats.earlier_boot->heard >= now - timing.suspect_after;
  }
  bool heard_booting(Instant now, const Timing& timing) const {
    return boots && now - *boots <= timing.suspect_after;
  }
  // The slot has been read once, and since then it was seen to stand for too long, or it has not
  // been seen for `horizon`, although it should have been.
  bool slot_stands(Instant now, const Timing& timing, Duration horizon) const;
  bool slot_fresh(Instant now, const Timing& timing, Duration horizon) const {
    return disk.grew && !slot_stands(now, timing, horizon);
  }
  // Its slot says that wardomd works there; one that is read in turn, as of its last read.
  bool daemon_progresses(Instant now, const Timing& timing) const {
    if (disk.read_in_turn && disk.shown) now = std::min(now, *disk.shown);
    return disk.progress_moved && now - *disk.progress_moved <= disk_silent_after(timing);
  }
};

// The slot of a host that is still in the lock's directory, but no longer in wardom.toml. Its beats
// are not accepted, so nothing else is known of it.
struct FormerSlot {
  Incarnation incarnation;  // none: it has never started
  bool left{false};
};

// A beat that echoes the clock of this host's boot `own` left after that time.
std::optional<Instant> echoed_time(const Beat& beat, const Incarnation& own, Instant now);

// What a beat added to what was known of its sender.
enum class BeatNews : std::uint8_t {
  none,     // stale or replayed: counted, nothing else
  alive,    // it says what its last beat said, on a link on which it was heard anyway
  changed,
};

// What a read of a slot added to what was known of its host.
enum class SlotNews : std::uint8_t {
  stands,   // it reads as it did
  grew,     // one heartbeat more, which says what the last one said
  changed,  // anything else
};

class Evidence {
 public:
  // members: every host of the domain, sorted by id, self included.
  Evidence(std::vector<HostId> members, HostId self, Timing timing);

  // Before any other input, and after set_own().
  void recall(const JournalHost& known, Instant now);
  void forget_recalled();
  BeatNews on_beat(const Beat& beat, Instant now);
  // A beat that cannot be read says what its sender speaks.
  void on_other_level(HostId host, const Levels& speaks) { at(host).foreign_speaks = speaks; }
  SlotNews on_slot(const CellSeen& cell, Instant issued, Instant now);
  // One read of the slots, for those of former members: it replaces all that earlier ones showed.
  void on_former_slots(const std::vector<CellSeen>& slots);
  void on_power(HostId host, Power power, const std::string& error, Instant asked, Instant now,
                PowerFault fault = PowerFault::other);
  void expect_outlets(HostId host, const std::vector<OutletSetSettings>& sets);
  void on_outlets(HostId host, std::size_t set, const OutletAnswer& answer, Instant asked,
                  Instant now);
  void on_outlets_switched(HostId host, std::size_t set, Instant now);
  // This host stops polling that BMC. Only its last reading `on` still counts, for that time.
  void on_bmc_released(HostId host);
  // Of another domain's host. device: as for MemberEvidence::readings_of.
  void on_read_on_elsewhere(HostId host, std::size_t device, Instant then);
  void forget_device(HostId host, std::size_t device);
  // What wardom.toml says that the BMC must report, and what it does report in a new session.
  void expect_bmc_guid(HostId host, const Bits128& guid) { identities_.set_configured(host, guid); }
  void on_bmc_guid(HostId host, const Bits128& guid);
  void set_bmc_address(HostId host, const std::string& address) { at(host).bmc_address = address; }
  // As the newest decision has them.
  void set_observed_bmcs(const std::vector<ObservedBmc>& list) { observed_bmcs_ = list; }
  const std::vector<ObservedBmc>& observed_bmcs() const { return observed_bmcs_; }
  const BmcIdentities& identities() const { return identities_; }
  void on_power_off_ordered(HostId host, Instant now);
  // device: as for MemberEvidence::readings_of.
  void set_silenced(HostId host, HostId witness, std::size_t device = 0) {
    auto& member = at(host);
    (device == 0 ? member.power : member.outlets.at(device - 1).readings).silenced = witness;
  }
  // Since when this host has held the domain lock without a break; none: it does not.
  void set_deciding(bool holds, Instant now) {
    deciding_since_ = holds ? std::optional(deciding_since_.value_or(now)) : std::nullopt;
  }
  std::optional<Instant> deciding_since() const { return deciding_since_; }
  // Some host has seen a BMC lie, or an operator calls it mended, as a beat or a decision says.
  // true: that is news.
  bool on_lying_bmc(const LyingBmc& liar);
  // An operator's word has come to this host that a BMC is mended: what it and its host were seen
  // to say up to now counts no more. `decides`: this host says so for all others from now on.
  void on_mended_bmc(HostId host, bool decides);
  // What counts of BMCs that have lied in the present boot of their hosts, by host id.
  std::vector<LyingBmc> lying_bmcs() const;
  void on_operator(HostId host, const Incarnation& incarnation, std::string by);
  void on_successor(HostId host, const MemberEvidence::Successor& one) { at(host).successor = one; }
  void on_ring_members(const std::vector<HostId>& daemons);
  void on_quorum(bool quorate, const std::vector<HostId>& nodes);
  void on_ring_lost();
  // This host was stalled: it cannot know what it has missed. What BMCs read before says nothing
  // about a silence that began meanwhile. The timing of leases goes on without `length`
  // (docs/internals/decisions/0036).
  void on_stall(Instant now, Duration length);
  // This host was fit until a stall, and has not had the time to show it again.
  bool resumes(Instant now) const { return now < resumes_by_; }
  // Meanwhile nothing expires, and no timer is restarted.
  void pause_observer() { observer_fit_ = false; }
  // Within this time every slot is read again as long as reads complete.
  void set_read_horizon(Duration horizon, bool in_turn = false);
  // How long after a power-off a write of that host may still land: L_late_after_off.
  void set_late_after_off(Duration late) { late_after_off_ = late; }
  Duration late_after_off() const { return late_after_off_; }
  // Whether this host can time others' silence now: it reads the volume, and is within half the
  // feed window of its own lease. When it cannot, every lease is timed anew from then on.
  void on_observer(bool fit);
  bool observer_fit() const { return observer_fit_; }
  // This host's own incarnation, once it has one.
  void set_own(const Incarnation& incarnation);
  const Incarnation& own() const { return own_; }
  // This host's own heartbeat was acknowledged.
  void on_own_heartbeat(Instant now) { heartbeats_.on_written(now); }
  // Since when that has gone on without a gap above T_F/2: the storage has not stood still since.
  std::optional<Instant> written_since() const { return heartbeats_.written_since(); }
  // For how long, up to the newest of them; zero in such a gap.
  Duration written_for(Instant now) const { return heartbeats_.written_for(now); }
  bool written_after(Instant then) const { return heartbeats_.written_after(then); }
  // Own heartbeats are to be told from now on.
  void expect_heartbeats(Instant now) { heartbeats_.expect(now); }
  // Outages and holds of the volume, as this host has watched them (own_heartbeats.hpp).
  void on_tick(Instant now) {
    note_turn(now);
    heartbeats_.on_tick(now);
  }
  void on_volume_lost() { heartbeats_.on_volume_lost(); }
  bool in_outage() const { return heartbeats_.in_outage(); }
  std::optional<Instant> last_outage() const { return heartbeats_.last_outage(); }
  // A stall is a gap between them for which another's slot would count as silent.
  bool storage_stalls(Instant now) const { return heartbeats_.stalled(now); }
  // The last moment of one; nullopt: none so far.
  std::optional<Instant> storage_stalled(Instant now) const { return heartbeats_.last_stall(now); }
  // By how much those that have ended were too long, in all.
  Duration stalled_for() const { return heartbeats_.stalled_for(); }
  // Its slot was seen to stand for longer than that, and has had time to grow after the last stall:
  // the storage does not come back for all in the same moment. Where one stall follows another,
  // it has stood over the ends of three.
  bool slot_stood(const MemberEvidence& member, Duration least, Instant now) const;
  // A grant is a heartbeat seen: whatever has been timed of this member's silence is forgotten, and
  // what is being read now counts as no part of it.
  void grant(HostId host);
  // The same for all hosts of a ward.
  void grant_domain(Instant now);
  // A host of another domain has sent a request.
  void on_heard_elsewhere(HostId host, Instant now);
  // Of another domain: that of the observer.
  void set_observing_domain(DomainId domain) { observing_domain_ = domain; }
  DomainId observing_domain() const { return observing_domain_; }
  void set_promised(HostId host, Instant until) { at(host).promised_until = until; }
  // Since when without a break this host has known itself to be among those whom a member asks
  // before it outlives its window (core/detect/outage.hpp); none: it is not.
  void set_asked_since(std::optional<Instant> since) { asked_since_ = since; }
  std::optional<Instant> asked_since() const { return asked_since_; }
  // The hosts of the lock's directory, and the terms that this host would publish for it.
  void set_directory(std::vector<HostId> hosts, const MajorityTerms& terms);
  // The directories that this daemon has seen to name this host, by their digests.
  void note_own_directory(std::uint64_t digest) { own_directories_.insert(digest); }
  bool is_own_directory(std::uint64_t digest) const { return own_directories_.contains(digest); }
  const std::set<std::uint64_t>& own_directories() const { return own_directories_; }
  const std::vector<HostId>& directory() const { return directory_; }
  // Their `machines` are 0 until the own slot has been read.
  const MajorityTerms& majority_terms() const { return majority_terms_; }
  void set_dead(HostId host, bool dead, Instant now) {
    auto& since = at(host).dead_since;
    since = dead ? std::optional(since.value_or(now)) : std::nullopt;
  }

  const std::vector<HostId>& members() const { return members_; }
  HostId self() const { return self_; }
  const Timing& timing() const { return timing_; }
  Duration read_horizon() const { return read_horizon_; }
  // Only of a member.
  const MemberEvidence& of(HostId host) const {
    const auto* member = find(host);
    if (member == nullptr) std::abort();
    return *member;
  }
  const MemberEvidence* find(HostId host) const {
    return has(host) ? &table_[places_[host.value]] : nullptr;
  }
  // nullptr: the newest read does not tell.
  const FormerSlot* former_slot(HostId host) const;
  std::size_t index_of(HostId host) const;
  bool has(HostId host) const {
    return host.value < places_.size() && places_[host.value] != kNoPlace;
  }
  bool quorate() const { return quorate_; }
  // Most of the members are in corosync's ring here, whatever quorum it has.
  bool ring_has_most() const;
  // To the loss of this host most of the members may agree by themselves; kNoHost: to nobody's.
  void set_counted(HostId host) { counted_ = host; }
  // What speaks against it that corosync's ring agrees to the loss of this host; empty: nothing.
  std::string disagrees(HostId host) const;
  bool ring_up() const { return ring_up_; }

  MemberSet fresh_on(Link link, Instant now) const;  // self included
  MemberSet fresh_on_disk(Instant now) const;
  // When the first sign of life that counts now will be too old to count.
  Instant first_silence(Instant now) const;

 private:
  void note_turn(Instant now);
  static constexpr std::uint8_t kNoPlace = kMaxDomainHosts;
  MemberEvidence& at(HostId host);
  void note_life(MemberEvidence& member, Instant not_before, Duration late);
  void note_lost_hosts(const Beat& before, const Beat& beat, Instant now);
  void note_return(MemberEvidence& member, Instant now) const;
  static void note_lie(MemberEvidence& member);
  static void note_released(MemberEvidence& member, const Incarnation& incarnation);
  static void new_boot(MemberEvidence& member);
  void forget_disabled_bmcs();
  void digest_machines();
  void note_machines_known(SlotEvidence& disk) const;
  static void weigh_anew(MemberEvidence& member);
  static void time_anew(MemberEvidence& member);
  static void note_reboot(MemberEvidence& member, const CellSeen& cell, const Slot& slot,
                          Instant now);

  std::vector<HostId> members_;
  HostId self_;
  Timing timing_;
  Duration read_horizon_{disk_silent_after(timing_)};
  std::vector<MemberEvidence> table_;  // one for each of `members_`
  std::vector<std::uint8_t> places_;   // in both, by host id
  std::map<HostId, FormerSlot> former_slots_;
  bool quorate_{false};
  HostId counted_;
  DomainId observing_domain_;
  bool ring_up_{false};
  bool observer_fit_{false};
  Duration late_after_off_{0};
  Incarnation own_;
  OwnHeartbeats heartbeats_{timing_};
  std::optional<Instant> asked_since_;
  std::vector<HostId> directory_;
  MajorityTerms majority_terms_;
  std::set<std::uint64_t> own_directories_;
  Instant stall_ended_{};
  Instant last_turn_{};
  Instant attentive_since_{};  // no pause of this host since then can pass for another's silence
  Instant resumes_by_{};
  std::optional<Instant> deciding_since_;
  BmcIdentities identities_;
  std::vector<ObservedBmc> observed_bmcs_;
};

}  // namespace wardom::core
