// From verdict to assignment. Finds a host for each guest that has lost its own, retries those that
// fit nowhere, and reports the end of each recovery. One thread, pure.
//
// It works in rounds. A round uses only cells that were read after the newest decision was
// acknowledged, so it sees a dead host's last writes, and claims made under superseded decisions.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/decider/assignments.hpp"
#include "libha/core/decider/cold_start.hpp"
#include "libha/core/decider/start_delays.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

// A guest that fits nowhere, or that every fit host refused, is retried: the first rounds with
// growing pauses, then with the long one. After the last its recovery is reported as finished.
// The count starts again when a host becomes fit.
inline constexpr int kPlacementRounds = 6;
inline constexpr Duration kPlacementPause = std::chrono::seconds{5};
inline constexpr int kPlacementRoundsAtMost = 60;
inline constexpr Duration kPlacementLongPause = std::chrono::seconds{60};

class Scheduler {
 public:
  Scheduler(const Evidence& evidence, Board& board, const OwnCell<Decision>& cell,
            const Liveness& liveness, const Capacity& capacity, Assignments& assignments,
            StartDelays& delays)
      : evidence_(evidence),
        board_(board),
        cell_(cell),
        liveness_(liveness),
        capacity_(capacity),
        assignments_(assignments),
        delays_(delays),
        waves_(capacity.settings().waves),
        cold_start_(evidence, board, liveness, capacity.settings()) {}

  // On every host, deciding or not.
  void observe(Instant now) { cold_start_.observe(now); }
  // Something has changed that may need assignments.
  void request_round() { round_requested_ = true; }
  // The reads of the pending round no longer count.
  void cancel_round() { reading_since_.reset(); }
  // The decision has been filled with the previous decider's assignments.
  void on_takeover();
  void open_recovery(const RecoveryId& recovery, HostId host) { open_recoveries_[recovery] = host; }
  void on_retired(const Assignments::Retired& retired);
  // The guest's policy has changed: its failed attempts no longer count.
  void reset_attempts(GuestId guest);

  // Requests every cell when a round is due. true: they are read and reliable, so run the round.
  // has_bid: another domain has room for an unplaced guest.
  bool advance_round(bool armed, bool has_bid, Instant now);
  // The steps of a round in an armed domain.
  void place_guests(Turn& turn);
  void close_recoveries(Turn& turn);

  // Guests that found no place here, that no host here has, and of which nothing is under way.
  std::set<GuestId> unplaced(Instant now);
  // Those of them that another domain may take, highest priority first.
  std::vector<GuestId> unplaced_by_priority(Instant now);
  // A guest is being restarted, or is about to be. One that fits nowhere does not count.
  bool recovering() const;
  bool reading() const { return reading_since_.has_value(); }
  // For an armed domain.
  Instant next_deadline() const;
  // acting: this host decides, and the domain is armed.
  std::vector<Problem> problems(bool acting) const;

 private:
  // A guest without a place, and when to retry.
  struct Attempt {
    int rounds{0};
    Instant next{};
    std::string why;
    RecoveryId recovery;
    MemberSet silent;  // targets that never answered
    bool exhausted() const { return rounds >= kPlacementRoundsAtMost; }
  };

  bool awaits_retry(GuestId guest) const;
  bool round_due(bool armed, bool has_bid, Instant now);
  bool new_host_is_fit(Instant now);
  void settle_starts();
  std::vector<Seeker> placement_requests(const std::vector<Candidate>& fit, Turn& turn);
  std::optional<Seeker> placement_request(GuestId guest, const GuestFacts& facts,
                                          const std::vector<Candidate>& fit, Turn& turn);
  bool awaits_person(const GuestFacts& facts) const;
  bool returns_to_its_host(const Claim& newest, const Seeker& request, Instant now) const;
  bool returns_after_boot(const Claim& newest, Seeker request, Instant now) const;
  void assign(const std::vector<Seeker>& requests, const std::vector<Candidate>& fit, Turn& turn);
  void assign_one(const Place& chosen, Turn& turn);
  void back_off(GuestId guest, const std::string& name, const std::string& why,
                const RecoveryId& recovery, Turn& turn);
  bool held_back(const GuestEntry& entry, HostId target, const RecoveryId& recovery, Turn& turn);
  const GuestEntry* unmet_dependency(const GuestEntry& entry) const;
  const Claim* dead_migration_source(const GuestFacts& facts) const;
  bool failed_in_this_boot(const Claim& newest) const;
  RecoveryId recovery_of(const Claim& claim) const;
  const Claim* newest_claim(GuestId guest) const;

  const Evidence& evidence_;
  Board& board_;
  const OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  const Capacity& capacity_;
  Assignments& assignments_;
  StartDelays& delays_;
  Waves waves_;
  ColdStart cold_start_;
  bool round_requested_{false};
  std::optional<Instant> reading_since_;  // the round waits for cells read since then
  std::uint64_t seen_revision_{0};        // of the board, when it was last searched for lost guests
  std::optional<MemberSet> last_fit_;     // as new_host_is_fit() last saw it
  HostId doubted_{};                      // guests wait since it may use another copy of the volume
  std::map<GuestId, Attempt> attempts_;
  std::set<GuestId> outdated_;  // left out of the last round by awaits_person()
  std::set<GuestId> returned_;  // assigned by returns_after_boot(), and not running yet
  std::map<RecoveryId, HostId> open_recoveries_;
  std::set<RecoveryId> unfinished_;  // recoveries with a guest that has no place yet
};

}  // namespace wardom::core
