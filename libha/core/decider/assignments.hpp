// The open assignments of this host's decision: numbers new ones, and retires each when its target
// has answered, has died or does not answer. One thread, pure.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "libha/core/detect/liveness.hpp"
#include "libha/core/site/overflow.hpp"

namespace wardom::core {

// An assignment that its target neither claims nor refuses within this time is withdrawn.
inline constexpr Duration kClaimTimeout = std::chrono::seconds{10};

class Assignments {
 public:
  struct Retired {
    bool any{false};
    std::vector<std::pair<GuestId, HostId>> unclaimed;  // with the member that never answered
  };

  Assignments(const Evidence& evidence, Board& board, OwnCell<Decision>& cell,
              const Liveness& liveness)
      : evidence_(evidence), board_(board), cell_(cell), liveness_(liveness) {}

  // The decision has been filled with the previous decider's assignments.
  void on_takeover();
  // An assignment without a target, of a generation that the guest has never had.
  // facts: nullptr for a guest that is not on record.
  Assignment draft(GuestId guest, const GuestFacts* facts, Cause cause) const;
  // Names the target's newest boot and daemon. Another host must have been heard.
  void set_target(Assignment& assignment, HostId target) const;
  // Names the newest daemon of the same boot, if the target has been heard.
  void follow_target(Assignment& assignment) const;
  void add(const Assignment& assignment);
  // Requests the table of each target whose heartbeat announces a newer one.
  void request_tables();
  [[nodiscard]] Retired retire(Turn& turn);

  const std::vector<Assignment>& all() const { return cell_.wanted().assignments; }
  bool is_open(GuestId guest) const;
  bool any_to(HostId target) const;
  bool full() const { return all().size() >= kMaxAssignments; }
  // The highest generation issued for each guest, including withdrawn ones.
  const Given& issued() const { return issued_; }
  Instant next_deadline() const;

 private:
  bool has_copy_for(const Assignment& assignment) const;
  bool unanswered(const Assignment& assignment, Instant now);

  const Evidence& evidence_;
  Board& board_;
  OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  Given issued_;  // a withdrawn generation is never issued again
  std::map<GuestId, std::pair<Generation, Instant>> unanswered_since_;
};

}  // namespace wardom::core
