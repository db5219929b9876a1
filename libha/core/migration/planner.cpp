#include "libha/core/migration/planner.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/health/health_brakes.hpp"
#include "libha/core/health/health_summary.hpp"
#include "libha/core/health/health_view.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/core/model/replicas.hpp"

namespace wardom::core {
namespace {

using Reason = Exclusion::Reason;

Exclusion exclusion_of(const Rejection& no, const Seeker& seeker) {
  return {no.host, Reason::placement, HostState::alive, no.obstacle, to_text(no, seeker)};
}

// So that placement names the next obstacle. false: there is none after this one.
bool lift_obstacle(const Rejection& no, Seeker& seeker) {
  const auto erase = [&](auto& list) {
    list.erase(list.begin() + static_cast<std::ptrdiff_t>(no.detail));
    return true;
  };
  switch (no.obstacle) {
    case Obstacle::avoided:
      return std::erase(seeker.rules.avoid, no.host) != 0;
    case Obstacle::label:
      return erase(seeker.rules.labels);
    case Obstacle::apart:
      seeker.taken_zones.clear();  // those that matter were named before
      return erase(seeker.rules.apart);
    case Obstacle::zone:
      return std::erase_if(seeker.taken_zones,
                           [&](const TakenZone& zone) { return zone.group == no.detail; }) != 0;
    case Obstacle::need:
    case Obstacle::link_down:
      return erase(seeker.needs);
    case Obstacle::suspended:
      return std::erase_if(seeker.needs,
                           [](const auto& one) { return one.starts_with(need::kSuspended); }) != 0;
    case Obstacle::disks:
    case Obstacle::replica:
    case Obstacle::tried:
    case Obstacle::memory:
    case Obstacle::huge_pages:
    case Obstacle::devices:
      break;
  }
  return false;
}

// Rules bind the planner and not a person, a suspension is about the next boot, and a missing
// carrier does not stop libvirt. Pacemaker would answer a refusal with a restart.
bool is_overridden(Obstacle obstacle, MigrationCause cause) {
  if (cause != MigrationCause::command) return cause == MigrationCause::pacemaker;
  return obstacle == Obstacle::avoided || obstacle == Obstacle::apart ||
         obstacle == Obstacle::label || obstacle == Obstacle::suspended ||
         obstacle == Obstacle::link_down || obstacle == Obstacle::zone;
}

// The guest and its companions, if it is the first of them to leave that host.
std::vector<Seeker> group_on(HostId host, const Seeker& seeker, const Board& board,
                             const Capacity& capacity) {
  std::vector<Seeker> group;
  for (const auto& companion : seeker.companions) {
    const auto found = board.guests().find(companion.guest);
    const auto* record = found == board.guests().end() ? nullptr : found->second.record();
    if (companion.host != host || record == nullptr) return {};
    group.push_back(capacity.seeker(*record->entry, *record->entry));
  }
  if (!group.empty()) group.push_back(seeker);
  return group;
}

}  // namespace

bool is_for_health(const Exclusion& no) {
  return no.reason == Reason::evacuating || no.reason == Reason::ill;
}

std::string to_text(const Exclusion& no) {
  const auto host = host_text(no.host) + " ";
  switch (no.reason) {
    case Reason::maintenance:
      return host + "is in maintenance";
    case Reason::down:
    case Reason::link_down:
      return host + "is " + to_text(no.state);
    case Reason::evacuating:
      return host + "is being evacuated";
    case Reason::placement:
      return host + no.text;
    case Reason::unknown_host:
    case Reason::certificates:
    case Reason::not_in_directory:
    case Reason::unready:
    case Reason::ill:
    case Reason::kept_for_restart:
      break;
  }
  return host + "takes no guests now";
}

// ---- hosts --------------------------------------------------------------------------------------

std::optional<Reason> MigrationPlanner::illness(HostId from, HostId to,
                                                MigrationCause cause) const {
  if (cause == MigrationCause::pacemaker || !board_.has(to)) return std::nullopt;
  if (cause == MigrationCause::balance && is_ill(board_, to)) return Reason::ill;
  const auto& ruling = standing_ruling(board_);
  if (ruling.state_in_force(to) == HealthState::evacuating) return Reason::evacuating;
  if (cause != MigrationCause::health) return std::nullopt;
  const auto& record = board_.table(to).record.health;
  if (is_refuge(ruling, from, to, record ? reported_state(*record) : HealthState::unknown))
    return std::nullopt;
  return Reason::ill;
}

std::optional<Exclusion> MigrationPlanner::exclusion(HostId from, HostId to, MigrationCause cause,
                                                     Instant now) const {
  return exclusion(from, to, cause, true, capacity_.fit_hosts(now), now);
}

std::optional<Exclusion> MigrationPlanner::exclusion(HostId from, HostId to, MigrationCause cause,
                                                     bool certified,
                                                     const std::vector<Candidate>& fit,
                                                     Instant now) const {
  if (!evidence_.has(to) || to == from) return {{to, Reason::unknown_host}};
  if (board_.in_maintenance(to)) return {{to, Reason::maintenance}};
  const auto state = capacity_.state_of(to, now);
  if (state == HostState::mgmt_lost || state == HostState::storage_lost) {
    // An evacuation tries such a host last: its name may lead over the other link.
    const bool lost = (state == HostState::mgmt_lost) == (policy_.link == Link::mgmt);
    if (lost && !policy_.link_fallback && !is_evacuation(cause))
      return {{to, Reason::link_down, state}};
    if (cause == MigrationCause::balance) return {{to, Reason::ill}};
  } else if (state != HostState::alive) {
    return {{to, Reason::down, state}};
  }
  if (!certified) return {{to, Reason::certificates}};
  if (!board_.in_directory(to)) return {{to, Reason::not_in_directory}};
  if (!std::ranges::contains(fit, to, &Candidate::host)) return {{to, Reason::unready}};
  if (const auto ill = illness(from, to, cause)) return {{to, *ill}};
  return std::nullopt;
}

// ---- one guest ----------------------------------------------------------------------------------

TargetPlan MigrationPlanner::plan(const TargetQuery& query, std::vector<Candidate> hosts,
                                  Instant now) const {
  TargetPlan plan;
  std::vector<Candidate> open;
  for (const HostId host : query.to == kNoHost ? evidence_.members() : std::vector{query.to}) {
    if (host == query.from && query.to == kNoHost) continue;
    const bool certified = !std::ranges::contains(query.without_certificates, host);
    if (auto no = exclusion(query.from, host, query.cause, certified, hosts, now))
      plan.excluded.push_back(std::move(*no));
    else
      open.push_back(*std::ranges::find(hosts, host, &Candidate::host));
  }
  if (open.empty() && std::ranges::any_of(plan.excluded, is_for_health)) {
    plan.why = "the other hosts are ill too";
    return plan;
  }
  for (auto& candidate : open)
    for (const auto& [other, to] : query.coming)
      if (to == candidate.host && other->guest != query.guest.guest)
        capacity_.promise(candidate, *other);
  auto seeker = capacity_.seeker(query.guest, query.guest);
  for (const auto& [other, to] : query.coming)
    if (other->guest != seeker.guest) add_peer(seeker, *other, to, capacity_.settings().labels);
  if (query.copies_disks) seeker.disks_on = kNoHost;
  if (query.to != kNoHost && !open.empty()) {
    judge_named(std::move(seeker), query, open.front(), plan);
  } else {
    keep_room_for_restarts(query, open, plan);
    rank(seeker, query, std::move(open), plan);
  }
  return plan;
}

Place MigrationPlanner::place_on(const Seeker& seeker, const std::vector<Candidate>& hosts) const {
  return place({seeker}, hosts, capacity_.settings().policy).front();
}

// Names every obstacle, not only the first.
void MigrationPlanner::judge_named(Seeker seeker, const TargetQuery& query, const Candidate& host,
                                   TargetPlan& plan) const {
  auto found = place_on(seeker, {host});
  plan.why = found.why;
  while (!found.rejected.empty()) {
    const auto no = found.rejected.front();
    (is_overridden(no.obstacle, query.cause) ? plan.remarks : plan.excluded)
        .push_back(exclusion_of(no, seeker));
    if (!lift_obstacle(no, seeker)) break;
    found = place_on(seeker, {host});
  }
  if (plan.excluded.empty()) plan.targets = {host.host};
}

void MigrationPlanner::keep_room_for_restarts(const TargetQuery& query,
                                              std::vector<Candidate>& hosts,
                                              TargetPlan& plan) const {
  if (query.restarts.empty()) return;
  const auto all = hosts;
  const auto unplaced_with_guest_on = [&](HostId host) {
    auto left = all;
    for (auto& one : left)
      if (one.host == host) capacity_.promise(one, query.guest);
    return std::ranges::count(place(query.restarts, left, capacity_.settings().policy), kNoHost,
                              &Place::target);
  };
  const auto anyway = unplaced_with_guest_on(kNoHost);
  for (const auto& one : all) {
    if (unplaced_with_guest_on(one.host) <= anyway) continue;
    plan.excluded.push_back({one.host, Reason::kept_for_restart});
    std::erase_if(hosts, [&](const Candidate& other) { return other.host == one.host; });
  }
}

void MigrationPlanner::rank(const Seeker& seeker, const TargetQuery& query,
                            std::vector<Candidate> hosts, TargetPlan& plan) const {
  const auto remove = [&](HostId host) {
    std::erase_if(hosts, [&](const Candidate& one) { return one.host == host; });
  };
  while (plan.targets.size() < query.most) {
    auto chosen = place_on(seeker, hosts);
    for (const auto& no : chosen.rejected) {
      plan.excluded.push_back(exclusion_of(no, seeker));
      remove(no.host);
    }
    if (chosen.target != kNoHost) chosen = prefer(seeker, query, hosts, std::move(chosen));
    if (plan.targets.empty()) plan.why = std::move(chosen.why);
    if (chosen.target == kNoHost) return;
    plan.targets.push_back(chosen.target);
    remove(chosen.target);
  }
}

// Another host than placement's choice, if that one has failed or would keep the guest waiting.
Place MigrationPlanner::prefer(const Seeker& seeker, const TargetQuery& query,
                               std::vector<Candidate> hosts, Place chosen) const {
  const auto prefer_others_to = [&](const auto& unwanted) {
    auto others = hosts;
    if (std::erase_if(others, unwanted) == 0) return;
    if (auto better = place_on(seeker, others); better.target != kNoHost) {
      chosen = std::move(better);
      hosts = std::move(others);
    }
  };
  prefer_others_to(
      [&](const Candidate& one) { return std::ranges::contains(query.failed_on, one.host); });
  if (const auto group = group_on(query.from, seeker, board_, capacity_); group.size() > 1)
    prefer_others_to([&](const Candidate& one) {
      const auto places = place(group, {one}, capacity_.settings().policy);
      return std::ranges::contains(places, kNoHost, &Place::target);
    });
  // A guest waits for a host that it prefers or that has its group, and takes no host that is not
  // quite well instead.
  if (!std::ranges::contains(seeker.rules.prefer, chosen.target) &&
      !std::ranges::contains(seeker.companions, chosen.target, &Peer::host))
    prefer_others_to([&](const Candidate& one) {
      return one.last_choice || one.quarantined ||
             (query.load != nullptr &&
              query.load->exhausted({seeker.guest, kNoHost, one.host}, policy_) == Budget::target);
    });
  return chosen;
}

// ---- terms --------------------------------------------------------------------------------------

Duration pause_budget(std::optional<Duration> asked, const GuestEntry& guest,
                      const MigrationPolicy& policy) {
  return asked.value_or(guest.migration.max_pause.value_or(policy.max_pause));
}

bool allows_post_copy(std::optional<bool> asked, const GuestEntry& guest,
                      const MigrationPolicy& policy, bool named) {
  return !is_replicated(guest) &&
         asked.value_or(guest.migration.post_copy.value_or(policy.post_copy || named));
}

}  // namespace wardom::core
