// Where a running guest may migrate, and on what terms. A command and its dry run, an evacuation,
// balancing and the background check all ask here (decision 0072). Keeps no state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/migration/budget.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

// Why a host is no target.
struct Exclusion {
  enum class Reason : std::uint8_t {
    unknown_host,
    maintenance,
    down,
    link_down,
    certificates,
    not_in_directory,
    unready,
    evacuating,
    ill,
    kept_for_restart,  // it has the only room for a guest that is down
    placement
  };
  HostId host;
  Reason reason{Reason::unready};
  HostState state{HostState::unknown};  // of `down` and `link_down`
  Obstacle obstacle{Obstacle::memory};  // of `placement`,
  std::string text{};                   // and its words, which complete "host 3 ..."
};
bool is_for_health(const Exclusion& no);
// "host 3 is in maintenance"
std::string to_text(const Exclusion& no);

struct TargetQuery {
  const GuestEntry& guest;
  HostId from;
  MigrationCause cause{MigrationCause::command};
  HostId to{kNoHost};  // kNoHost: the planner chooses
  std::size_t most{1};
  bool copies_disks{false};
  std::vector<HostId> without_certificates{};
  // Chosen only for want of others, as are hosts whose budget `load` has used up.
  std::vector<HostId> failed_on{};
  const MigrationLoad* load{nullptr};
  // Guests that are about to take room, and have no assignment yet.
  std::vector<std::pair<const GuestEntry*, HostId>> coming{};
  std::vector<Seeker> restarts{};
};

struct TargetPlan {
  std::vector<HostId> targets;      // the best first
  std::string why;                  // for people: of the best one, or what is missing
  std::vector<Exclusion> excluded;  // complete if there are fewer targets than were asked for
  std::vector<Exclusion> remarks;   // what a person or Pacemaker overrides by naming the host

  HostId best() const { return targets.empty() ? kNoHost : targets.front(); }
};

class MigrationPlanner {
 public:
  MigrationPlanner(const Evidence& evidence, const Board& board, const Capacity& capacity,
                   MigrationPolicy policy)
      : evidence_(evidence), board_(board), capacity_(capacity), policy_(std::move(policy)) {}

  const MigrationPolicy& policy() const { return policy_; }

  TargetPlan plan(const TargetQuery& query, Instant now) const {
    return plan(query, capacity_.candidates(now), now);
  }
  // `hosts`: Capacity::candidates().
  TargetPlan plan(const TargetQuery& query, std::vector<Candidate> hosts, Instant now) const;
  // What rules a host out whatever the guest; nullopt: nothing does.
  std::optional<Exclusion> exclusion(HostId from, HostId to, MigrationCause cause,
                                     Instant now) const;
  // The part of that which its health decides.
  std::optional<Exclusion::Reason> illness(HostId from, HostId to, MigrationCause cause) const;

 private:
  std::optional<Exclusion> exclusion(HostId from, HostId to, MigrationCause cause, bool certified,
                                     const std::vector<Candidate>& fit, Instant now) const;
  void judge_named(Seeker seeker, const TargetQuery& query, const Candidate& host,
                   TargetPlan& plan) const;
  void keep_room_for_restarts(const TargetQuery& query, std::vector<Candidate>& hosts,
                              TargetPlan& plan) const;
  void rank(const Seeker& seeker, const TargetQuery& query, std::vector<Candidate> hosts,
            TargetPlan& plan) const;
  Place prefer(const Seeker& seeker, const TargetQuery& query, std::vector<Candidate> hosts,
               Place chosen) const;
  Place place_on(const Seeker& seeker, const std::vector<Candidate>& hosts) const;

  const Evidence& evidence_;
  const Board& board_;
  const Capacity& capacity_;
  const MigrationPolicy policy_;
};

// A request's word goes before the guest's setting, and that before the policy.
Duration pause_budget(std::optional<Duration> asked, const GuestEntry& guest,
                      const MigrationPolicy& policy);
// `named`: the request's mode is post-copy, which takes the place of the policy.
bool allows_post_copy(std::optional<bool> asked, const GuestEntry& guest,
                      const MigrationPolicy& policy, bool named = false);

}  // namespace wardom::core
