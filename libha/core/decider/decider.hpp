// The decider: while the lock is this host's, it asks about silent members until there is proof,
// stores the verdict, and assigns the dead host's guests until each runs again.
//
// What it has decided stands on the volume; what is left to do follows from the board. So another
// decider, or this one after a restart, takes up a recovery at any step. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "libha/core/decider/fencing.hpp"
#include "libha/core/detect/evidence.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/core/placement/placing.hpp"
#include "libha/core/placement/waves.hpp"
#include "libha/core/site/guard.hpp"

namespace wardom::core {

// Active power-offs of one silence: so many with the short pause, then with the long one, since a
// BMC that takes no order now may be back later; so many at most.
inline constexpr int kPowerOffTries = 3;
inline constexpr Duration kPowerOffPause = std::chrono::seconds{5};
inline constexpr int kPowerOffTriesAtMost = 60;
inline constexpr Duration kPowerOffLongPause = std::chrono::seconds{60};
// A guest that found no place, or that every fit host refused, is tried again: so many rounds with
// growing pauses, then with the long one, so many at most. A host that becomes fit starts anew.
inline constexpr int kPlacementRounds = 6;
inline constexpr Duration kPlacementPause = std::chrono::seconds{5};
inline constexpr int kPlacementRoundsAtMost = 60;
inline constexpr Duration kPlacementLongPause = std::chrono::seconds{60};
// An assignment that its target neither claims nor refuses for so long is withdrawn.
inline constexpr Duration kClaimPatience = std::chrono::seconds{10};
// How often what is left of a disarmed time is recorded: so much longer it lasts, at most, for each
// change of decider.
inline constexpr Duration kDisarmedRecord = std::chrono::seconds{60};
// Several hosts that fall silent at once have a common cause more often than not: for so long none
// of them is powered off, and people look for it. Their deaths may be proved all the same.
inline constexpr Duration kStormPatience = std::chrono::minutes{5};
// And so many hosts at most are powered off within this time, unless somebody asks for it.
inline constexpr std::size_t kPowerOffsAtMost = 2;
inline constexpr Duration kPowerOffWindow = std::chrono::minutes{10};
// An operator's word is answered within this time, if only to say that nobody acted on it.
inline constexpr Duration kOperatorPatience = std::chrono::seconds{15};
// After so long a silence without proof, slot and BMC are asked at their usual pace again.
inline constexpr Duration kUrgentInquiry = std::chrono::seconds{60};

// A silent member, being asked about. `seen_alive`: by this daemon, before the silence.
struct Inquiry {
  RecoveryId recovery;
  bool seen_alive{false};
  Instant since;
  WallTime first_sign;
  std::optional<Ticket> asked;
  Instant asked_at;
  Instant next_ask;
  std::optional<Ticket> off_asked;
  Instant off_asked_at;
  Instant next_off;
  int off_tries{0};
  std::optional<Power> last_told;
  int offs_told{0};
  std::string held;  // why no active power-off is made; for people
};

class Decider {
 public:
  // speaks: what this daemon does. stay_up: as fencing.hpp says.
  Decider(const Evidence& evidence, Board& board, Placing placing, Levels speaks = {},
          bool stay_up = false, GuardSettings guard = {})
      : evidence_(evidence),
        board_(board),
        liveness_(evidence, board, cell_),
        capacity_(evidence, board, cell_, liveness_, std::move(placing)),
        waves_(capacity_.settings().waves),
        speaks_(speaks),
        fencing_(evidence, board, stay_up),
        guard_(std::move(guard), evidence, board, given_) {}

  void on_ready(const VolumeReady& ready, DomainId domain) {
    me_ = ready;
    liveness_.on_ready(ready);
    fencing_.on_ready(ready);
    guard_.on_ready(ready);
    lock_domain_ = domain;
    rewriting_.reset();
  }
  void on_written(const CellWritten& written, Turn& turn);
  void on_stall(Instant now, Duration length) { guard_.on_stall(now, length); }
  // false: no other domain's cells.
  bool on_read_elsewhere(const CellsRead& read, Instant now) { return guard_.on_read(read, now); }
  void on_power(const PowerSeen& seen, Instant asked, Turn& turn);
  void on_power_off(const PowerOffTaken& taken, Turn& turn);
  void on_please(const PleaseAssign& please, Turn& turn);
  // `ask` has been found to be possible. What is to be fenced is kept also while others decide.
  void on_operator(const OperatorAsk& ask, Turn& turn);
  // What a decider, this host or another, has answered an operator.
  void on_answered(const OperatorAnswer& answer) { fencing_.on_answered(answer); }
  // hypervisor_ok: libvirt answers on this host.
  void tick(const LockView& lock, bool volume_ok, bool hypervisor_ok, Turn& turn);
  Instant next_deadline() const;

  bool deciding() const { return std::holds_alternative<Deciding>(state_); }
  // This host decides under `version`, all of that stands on the volume, and every cell has been
  // read since it did and can be relied upon.
  bool knows_all(LockVersion version) const;
  // It has guests that no host here can take, and may another domain.
  bool seeks() const { return deciding() && !cell_.wanted().seeks.empty(); }
  // What it has assigned to this host is not settled.
  bool awaits_claims_of(HostId host) const;
  LockVersion version() const { return cell_.wanted().version; }
  Sequence sequence() const { return cell_.sequence(); }
  // Since when no decision has reached the volume, and when the last one failed to.
  std::optional<Instant> failing_since() const { return cell_.failing_since(); }
  std::optional<Instant> failed_at() const { return cell_.failed_at(); }
  // A silence is so young that its slot is to be read as fast as can be.
  bool urgent(Instant now) const;
  const std::map<HostId, Inquiry>& inquiries() const { return inquiries_; }
  // Somebody wants the lock's owner powered off, and it is of this host's own split group.
  bool fences_owner(HostId owner, HostState state) const {
    return !lives_apart(state) && fencing_.wish(owner, state) != nullptr;
  }
  // What deciders have recorded of BMCs that lie is known here, as of this host's silence.
  bool knows_lying_bmcs(HostId silent) const;
  // Boots of hosts that hold guests by the tables, and that no verdict names.
  std::set<std::pair<HostId, Incarnation>> boots_that_hold_guests() const;
  std::vector<Problem> problems(Instant now) const;
  std::vector<Foreseen> foresee(const std::vector<HostId>& lost, Instant now) const {
    return capacity_.foresee(lost, now);
  }
  const Capacity& capacity() const { return capacity_; }
  // Where a guest of a host that lives could go now: to `only`, or, kNoHost, to any other host.
  Place way_out(const GuestEntry& entry, HostId from, HostId only, Instant now) const {
    return capacity_.way_out(entry, from, only, now);
  }

 private:
  struct Idle {};
  struct CatchingUp {
    Instant since;
    LockVersion version;
  };
  struct Deciding {
    Instant since;
  };
  // A guest without a place, and when to look for one again.
  struct Attempt {
    int rounds{0};
    Instant next{};
    std::string why;
    RecoveryId recovery;
    MemberSet silent;  // targets that never answered
    bool over() const { return rounds >= kPlacementRoundsAtMost; }
  };
  using Guests = std::map<GuestId, GuestFacts>;

  bool take_over(const LockView& lock, Turn& turn);
  void start_deciding(LockVersion version, Turn& turn);
  void stop_deciding(Turn& turn);
  void ask_about_owner(const LockView& lock, Turn& turn);
  void ask_about_silent(Turn& turn);
  void inquire(HostId host, const OperatorAsk* wish, Turn& turn);
  void begin(HostId host, Inquiry& inquiry, const OperatorAsk* wish, Turn& turn);
  void ask(HostId host, Inquiry& inquiry, Turn& turn);
  std::string power_off_held(HostId host, const Inquiry& inquiry, const OperatorAsk* wish,
                             Instant now) const;
  std::string why_wrong_bmc(HostId host, const OperatorAsk* wish) const;
  std::string why_doubtful(HostId host, const Inquiry& inquiry, Instant now) const;
  void consider_power_off(HostId host, Inquiry& inquiry, const OperatorAsk* wish, Turn& turn);
  void pronounce(HostId host, const Incarnation& incarnation, const ProofAbout& proof,
                 const Inquiry* inquiry, Turn& turn);
  bool to_be_asked_about(HostId host, HostState state) const;
  std::vector<HostId> silent_with(HostId host, Instant now) const;
  std::string shared_labels(const std::vector<HostId>& hosts, Instant now) const;
  std::string storm(HostId host, const Inquiry& inquiry, Instant now) const;
  bool heard_by_a_peer(HostId host, Instant now) const;
  bool death_awaited(HostId host) const;
  void look_for_ended_boots(Turn& turn);
  bool said_dead(HostId host, const Incarnation& boot) const {
    return liveness_.declared_dead(host, boot);
  }
  bool armed() const;
  void count_disarmed(Turn& turn);
  void rewrite(const LockView& lock, Turn& turn);
  bool rewritten(const CellWritten& written, Turn& turn);
  void keep_lying_bmcs();
  void keep_groups(const LockView& lock, Turn& turn);
  void keep_level(const LockView& lock, Turn& turn);
  std::optional<Instant> disarmed_deadline() const;
  void answer_operators(Turn& turn);
  void set_lost_guest(const OperatorAsk& ask, Turn& turn);
  void forget_wishes();
  void on_fence(const OperatorAsk& ask, Turn& turn);
  void keep_fencing(Turn& turn);
  std::string why_not_fenced(const OperatorAsk& ask, Instant now) const;
  void reconcile(Turn& turn);
  bool look_due(Turn& turn);
  bool unanswered(const Assignment& assignment, Instant now);
  bool retire_settled(Turn& turn);
  bool over(const Claim& claim) const { return liveness_.ended(claim); }
  bool owned(const GuestFacts& facts) const { return liveness_.owned(facts); }
  bool lost(const GuestFacts& facts) const { return liveness_.needs_host(facts); }
  Duration late_writes_after(Proof proof) const;
  Instant drained_until(Instant now) const;
  bool writes_may_land(const GuestFacts& facts, Instant now);
  void back_off(GuestId guest, const std::string& name, const std::string& why,
                const RecoveryId& recovery, Turn& turn);
  bool proof_is_coming(const Claim& claim, Instant now) const;
  std::optional<std::int32_t> priority_to_come(Instant now);
  bool gives_way(const Claim& newest, std::optional<std::int32_t> to_come, Instant now);
  std::vector<Seeker> seekers(const std::vector<Candidate>& fit, Turn& turn);
  bool failed_in_this_boot(const Claim& newest) const;
  std::optional<Seeker> seeker(GuestId guest, const GuestFacts& facts,
                               const std::vector<Candidate>& fit, Turn& turn);
  RecoveryId recovery_of(const Claim& claim) const;
  const GuestEntry* awaited(const GuestEntry& entry) const;
  bool held_back(const GuestEntry& entry, const RecoveryId& recovery, Turn& turn);
  void look_at_starts();
  bool tries(GuestId guest) const;
  bool new_host_is_fit(Instant now);
  void assign(const std::vector<Seeker>& seekers, const std::vector<Candidate>& fit, Turn& turn);
  bool free_here(GuestId guest, Instant now);
  void offer_unplaced(Turn& turn);
  void look_for_sources(Instant now);
  void close_recoveries(Turn& turn);
  void answer_requests(Turn& turn);
  Assignment new_assignment(GuestId guest, const GuestFacts* facts, Cause cause) const;
  const Claim* stranded(const GuestFacts& facts) const;
  void name_target(Assignment& assignment, HostId target) const;
  void answer_move(const PleaseAssign& please, const GuestFacts* facts, Turn& turn);
  const Assignment* open_assignment(GuestId guest) const;
  std::string guest_text(GuestId guest) const;
  bool condemned(HostId host) const { return liveness_.condemned(host); }
  bool present(HostId host, const Incarnation& incarnation, DaemonEpoch epoch) const {
    return liveness_.is_current(host, incarnation, epoch);
  }

  const Evidence& evidence_;
  Board& board_;
  OwnCell<Decision> cell_;
  Liveness liveness_;
  Capacity capacity_;
  Waves waves_;
  Levels speaks_;
  Fencing fencing_;
  Guard guard_;
  VolumeReady me_;
  DomainId lock_domain_;
  std::variant<Idle, CatchingUp, Deciding> state_;
  std::optional<Ticket> rewriting_;
  Instant next_rewrite_{};
  std::map<HostId, Inquiry> inquiries_;
  std::map<HostId, Instant> powered_off_;  // without being asked to, and when last
  std::map<GuestId, Attempt> attempts_;
  std::vector<PleaseAssign> requests_;
  std::optional<Instant> reconcile_since_;  // waiting for cells read since then
  std::uint64_t looked_{0};                 // the board's revision when last looked at
  bool work_{false};                        // something changed that may need assignments
  std::map<RecoveryId, HostId> open_recoveries_;
  std::set<RecoveryId> waiting_;            // recoveries with a guest that has no place yet
  std::map<GuestId, std::pair<Generation, Instant>> open_since_;  // unanswered assignments
  Given given_;                             // a withdrawn generation is not given again
  std::map<std::pair<HostId, Incarnation>, Instant> late_until_;  // of boots that a verdict covers
  std::set<std::pair<HostId, Incarnation>> holding_boots_;  // that own guests, without a verdict
  std::uint64_t holding_boots_at_{0};                       // the board's revision they are from
  std::optional<Instant> next_late_;
  std::optional<std::int32_t> given_way_to_;  // a priority, as of the last look
  struct Owed {
    OperatorAsk ask;
    Instant until;
  };
  std::vector<Owed> owed_;  // answers to operators, due once what they want stands on the volume
  Instant disarmed_counted_{};  // what is left of a disarmed time was recorded then
  Instant next_sources_{};  // what cannot be read of guests that were taken over
  std::optional<MemberSet> fit_;  // as new_host_is_fit() saw it last
  bool newer_decisions_{false};  // than the lock's version: not this lock's volume
  HostId owner_awaited_;                    // the lock's owner, until its life is over
  bool asks_{false};                        // goes on asking about the silent
  bool volume_ok_{false};
};

}  // namespace wardom::core
