// How long an outage of the state volume may last before guests are killed, if it began now. Pure.
#pragma once

#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/guardian_grants.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

struct OutageLimit {
  std::optional<Duration> longest;  // nullopt: any length
  // Of the lock's directory, but for those that are proved dead and need not grant.
  std::vector<HostId> absent;
  std::vector<HostId> fencing;  // present, but their wardom.toml says `fence`
  Duration without_all{};       // what the limit is if somebody does not grant
  std::optional<GuardianFault> guardian{};
  bool awaits_upgrade{false};  // guardians grant only from format level 4 on
};

// unasked: the dead hosts that this host would not ask.
OutageLimit outage_limit(const MemberSettings& settings, const Evidence& evidence,
                         const Board& board, const std::vector<HostId>& unasked, Instant now);

// While this host lives on grants.
struct RideOut {
  Duration lasted;
  Duration since_all;             // since its last heartbeat, or grants from all
  Duration since_any;             // since the moment from which its window counts
  std::vector<HostId> missing{};  // whose grants
  std::optional<Duration> long_grant_left{};
  bool awaits_takeover{false};  // GuardianGrants
};
Problem ride_out_problem(const MemberSettings& settings, const RideOut& ride);
// When the guests are killed for lack of grants, and what can stop that.
void add_time_left(Problem& problem, const MemberSettings& settings, const RideOut& ride);

// A problem where no majority would grant, and a note where only a majority would. Nothing where
// the limit is what the settings intend.
void add_outage_problems(std::vector<Problem>& list, const OutageLimit& limit,
                         const MemberSettings& settings, const Evidence& evidence);

}  // namespace wardom::core
