#include "libha/core/member/outage_limit.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "libha/core/base/check.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/majority.hpp"
#include "libha/core/member/peers.hpp"

namespace wardom::core {
namespace {

// By the ladder alone.
Duration limit_without_grants(const Timing& timing) { return self_fence_after(timing.feed_window); }

// A short silence is told by other problems, and a slot may have been read some time ago.
bool is_present(const MemberEvidence& member, const Evidence& evidence, const Board& board,
                Instant now) {
  const auto& disk = member.disk;
  const bool left =
      disk.slot && disk.slot->state == SlotState::left && disk.incarnation == member.incarnation();
  const auto heard = member.beats.last_any();
  return heard && now - *heard <= volume_patience(evidence.timing()) &&
         !member.beats.newest->incarnation.is_none() && !member.beats.newest->released &&
         !peer_has_verdict(evidence, board, member.host) && !left;
}

bool refuses_grants(const MemberEvidence& member, const MemberSettings& settings) {
  const auto& slot = member.disk.slot;
  return settings.ride_out && slot && slot->state == SlotState::up && !slot->rides_out &&
         slot->majority.timeout_ms == 0;
}

// Earlier releases count a daemon that has not read the lock only towards a majority.
bool serves_only_a_majority(const MemberEvidence& member) {
  const auto& beat = member.beats.newest;
  return beat && beat->request != 0 && beat->request_under.version == LockVersion{} &&
         beat->level < kFourthLevel;
}

Problem cause_of(const OutageLimit& limit, const Evidence& evidence) {
  std::vector<HostId> removed;
  std::vector<HostId> restarted;
  std::vector<HostId> silent;
  std::vector<HostId> dead;
  for (const HostId host : limit.absent) {
    const auto* member = evidence.find(host);
    auto& group = member == nullptr                 ? removed
                  : member->dead_since              ? dead
                  : serves_only_a_majority(*member) ? restarted
                                                    : silent;
    group.push_back(host);
  }
  Problem problem{"outage-is-limited"_problem,
                  {},
                  {{"longest", *limit.longest},
                   {"one_removed", Flag{removed.size() == 1}},
                   {"several_removed", Flag{removed.size() > 1}},
                   {"most_dead", kMaxUnasked}}};
  const auto add = [&](ProblemId part, std::string_view name, const std::vector<HostId>& hosts) {
    if (hosts.empty()) return;
    problem.parts.push_back(part);
    problem.arguments.emplace_back(name, hosts);
  };
  add("outage-is-limited/removed"_problem, "removed", removed);
  add("outage-is-limited/restarted"_problem, "restarted", restarted);
  add("outage-is-limited/silent"_problem, "silent", silent);
  add("outage-is-limited/dead"_problem, "dead", dead);
  add("outage-is-limited/fencing"_problem, "fencing", limit.fencing);
  if (limit.awaits_upgrade) problem.parts.push_back("outage-is-limited/guardian-level"_problem);
  if (limit.guardian && limit.guardian->missing != kNoHost)
    add("outage-is-limited/guardian-silent"_problem, "of_guardian", {limit.guardian->missing});
  else if (limit.guardian)
    problem.parts.push_back("outage-is-limited/guardian-hosts"_problem);
  return problem;
}

std::string whole_seconds_of(Duration time) {
  return std::to_string(whole_ms(std::max(time, Duration{})) / 1000);
}

bool all_grant(const MemberSettings& settings, const RideOut& ride) {
  return settings.ride_out && !(ride.long_grant_left && !ride.missing.empty()) &&
         ride.since_all <= settings.timing.feed_window / 4;
}

}  // namespace

OutageLimit outage_limit(const MemberSettings& settings, const Evidence& evidence,
                         const Board& board, const std::vector<HostId>& unasked, Instant now) {
  OutageLimit limit;
  std::size_t granting = 0;
  bool all = settings.ride_out;
  // Every other host needs the reading, and two hosts poll a BMC.
  const bool off_counts = settings.ride_out && evidence.majority_terms().directory != 0 &&
                          evidence.directory().size() <= unasked.size() + 3;
  for (const HostId host : evidence.directory()) {
    const auto* member = evidence.find(host);
    const bool present = member != nullptr && is_present(*member, evidence, board, now);
    if (host == settings.self || (present && !refuses_grants(*member, settings))) {
      ++granting;
      if (present && serves_only_a_majority(*member)) {
        limit.absent.push_back(host);
        all = false;
      }
    } else if (!std::ranges::contains(unasked, host) &&
               !(off_counts && credibly_off_at(evidence, host, now))) {
      (present ? limit.fencing : limit.absent).push_back(host);
      all = false;
    }
  }
  const bool majority =
      evidence.majority_terms().timeout_ms != 0 && 2 * granting > evidence.directory().size();
  const auto least = limit_without_grants(settings.timing);
  limit.without_all = majority ? std::max(settings.majority_timeout, least) : least;
  if (!all) limit.longest = limit.without_all;
  return limit;
}

Problem ride_out_problem(const MemberSettings& settings, const RideOut& ride) {
  Problem problem{"volume-outage"_problem,
                  {},
                  {{"for_all", Flag{all_grant(settings, ride)}},
                   {"lasted", whole_seconds_of(ride.lasted)},
                   {"takeover", Flag{ride.awaits_takeover}},
                   {"no_takeover", Flag{!ride.awaits_takeover}}}};
  add_time_left(problem, settings, ride);
  return problem;
}

void add_time_left(Problem& problem, const MemberSettings& settings, const RideOut& ride) {
  WARDOM_CHECK(problem.id == "volume-outage"_problem || problem.id == "host-lacks-volume"_problem);
  const auto grace = limit_without_grants(settings.timing);
  if (ride.since_any > settings.timing.feed_window / 4)
    problem.arguments.emplace_back("killed_in", whole_seconds_of(grace - ride.since_any));
  else if (ride.long_grant_left && !ride.missing.empty())
    problem.arguments.emplace_back("killed_within",
                                   whole_seconds_of(*ride.long_grant_left + grace));
  else if (!all_grant(settings, ride))
    problem.arguments.emplace_back(
        "killed_within", whole_seconds_of(settings.majority_timeout + grace - ride.since_all));
  if (settings.ride_out && !ride.missing.empty())
    problem.arguments.emplace_back("missing", std::vector{ride.missing.front()});
}

void add_outage_problems(std::vector<Problem>& list, const OutageLimit& limit,
                         const MemberSettings& settings, const Evidence& evidence) {
  const auto intended = std::max(settings.majority_timeout, limit_without_grants(settings.timing));
  if (!limit.longest || (!settings.ride_out && *limit.longest >= intended)) return;
  auto problem = cause_of(limit, evidence);
  problem.note = *limit.longest >= intended && settings.majority_timeout != Duration{};
  if (evidence.majority_terms().timeout_ms == 0 && settings.majority_timeout != Duration{}) {
    problem.parts.push_back("outage-is-limited/old-level"_problem);
    problem.note = true;  // as in every upgrade
  }
  list.push_back(std::move(problem));
}

}  // namespace wardom::core
