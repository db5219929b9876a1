#include "libha/core/guests/migration_routes.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "libha/core/guests/board_queries.hpp"
#include "libha/core/health/health_brakes.hpp"
#include "libha/core/health/health_summary.hpp"
#include "libha/core/health/health_view.hpp"

namespace wardom::core {

MigrationRoutes::MigrationRoutes(const Evidence& evidence, const Board& board,
                                 const Capacity& capacity, const OwnTable& table,
                                 MigrationPolicy policy)
    : evidence_(evidence),
      board_(board),
      capacity_(capacity),
      table_(table),
      policy_(std::move(policy)) {}

MigrationLoad MigrationRoutes::load() const {
  // A new decider takes over the assignments of the last one.
  const HostId decider = board_.newest_decision().host;
  return {board_, decider == kNoHost ? nullptr : &board_.decision(decider).record};
}

Place MigrationRoutes::choose_target(const GuestEntry& own, const std::vector<HostId>& failed_on,
                                     const MigrationLoad& load,
                                     const std::vector<MigrationJob>& asked, Instant now) const {
  const auto move = evacuation_move(table_, own).value_or(EvacuationMove{});
  const HostId only = move.to;
  auto hosts = capacity_.candidates(now);
  std::erase_if(hosts, [&](const Candidate& one) {
    return one.host == table_.self() || (only != kNoHost && one.host != only);
  });
  const auto too_ill =
      std::erase_if(hosts, [&](const Candidate& one) { return is_too_ill(one.host, move); });
  if (too_ill > 0 && hosts.empty()) return {own.guest, kNoHost, "the other hosts are ill too"};
  for (auto& candidate : hosts)
    for (const auto& job : asked) {
      const auto* other = table_.find(job.guest);
      if (job.to == candidate.host && job.guest != own.guest && other != nullptr)
        capacity_.promise(candidate, *other);
    }
  if (only == kNoHost) keep_room_for_restarts(own, hosts);
  const auto choose = [&] {
    return place({capacity_.seeker(own, own)}, hosts, capacity_.settings().policy).front();
  };
  auto chosen = choose();
  const auto prefer_others_to = [&](const auto& unwanted) {
    const auto before = hosts;
    if (chosen.target == kNoHost || std::erase_if(hosts, unwanted) == 0) return;
    if (auto better = choose(); better.target != kNoHost)
      chosen = std::move(better);
    else
      hosts = before;
  };
  prefer_others_to(
      [&](const Candidate& one) { return std::ranges::count(failed_on, one.host) != 0; });
  // A guest waits for a host that it prefers, and takes no host that is not quite well instead.
  if (std::ranges::count(own.rules.prefer, chosen.target) == 0)
    prefer_others_to([&](const Candidate& one) {
      return one.last_choice || one.quarantined ||
             load.exhausted({own.guest, kNoHost, one.host}, policy_) == Budget::target;
    });
  return chosen;
}

bool MigrationRoutes::is_too_ill(HostId to, const EvacuationMove& move) const {
  if (is_being_emptied(to)) return true;
  if (move.cause != MigrationCause::health) return false;
  const auto& record = board_.table(to).record.health;
  return !is_refuge(standing_ruling(board_), table_.self(), to,
                    record ? reported_state(*record) : HealthState::unknown);
}

bool MigrationRoutes::is_being_emptied(HostId host) const {
  return standing_ruling(board_).state_in_force(host) == HealthState::evacuating;
}

// Removes the hosts on which the guest would take the only room of one that is down.
void MigrationRoutes::keep_room_for_restarts(const GuestEntry& own,
                                             std::vector<Candidate>& hosts) const {
  const auto restarts = restarts_without_host();
  if (restarts.empty()) return;
  const auto all = hosts;
  const auto unplaced_with_guest_on = [&](HostId host) {
    auto left = all;
    for (auto& one : left)
      if (one.host == host) capacity_.promise(one, own);
    return std::ranges::count(place(restarts, left, capacity_.settings().policy), kNoHost,
                              &Place::target);
  };
  const auto anyway = unplaced_with_guest_on(kNoHost);
  std::erase_if(hosts,
                [&](const Candidate& one) { return unplaced_with_guest_on(one.host) > anyway; });
}

// The guests that are being stopped here, to start elsewhere.
std::vector<Seeker> MigrationRoutes::restarts_without_host() const {
  std::vector<Seeker> seekers;
  for (const auto& own : table_.entries()) {
    if (!own.parting && own.phase != GuestPhase::yielded) continue;
    const auto* facts = find_guest_facts(board_, own.guest);
    const auto* newest = facts == nullptr ? nullptr : facts->newest();
    if (newest == nullptr || newest->host != table_.self() || !facts->standing.empty() ||
        !kept_running_by_wardom(*facts) || own.hand_over)
      continue;
    seekers.push_back(seeker_of(own, own));
  }
  return seekers;
}

std::set<HostId> MigrationRoutes::fit_hosts(Instant now) const {
  std::set<HostId> hosts;
  for (const auto& one : capacity_.fit_hosts(now)) hosts.insert(one.host);
  return hosts;
}

bool MigrationRoutes::is_dead(HostId host) const {
  const auto* member = evidence_.find(host);
  return member != nullptr && board_.verdict_on(host, member->incarnation()) != nullptr;
}

Link MigrationRoutes::choose_link(HostId to, std::optional<Link> failed, Instant now) const {
  const Link other = policy_.link == Link::storage ? Link::mgmt : Link::storage;
  if (!policy_.link_fallback || !works(other, to, now)) return policy_.link;
  return failed == policy_.link || !works(policy_.link, to, now) ? other : policy_.link;
}

// Heartbeats arrive over it in both directions.
bool MigrationRoutes::works(Link link, HostId to, Instant now) const {
  const auto* target = evidence_.find(to);
  if (target == nullptr || !target->beats.newest) return false;
  const auto& beat = *target->beats.newest;
  const auto& heard_there = link == Link::mgmt ? beat.sees_mgmt : beat.sees_storage;
  return evidence_.fresh_on(link, now).test(evidence_.index_of(to)) &&
         heard_there.test(evidence_.index_of(table_.self()));
}

std::uint64_t MigrationRoutes::rate(const MigrationJob& job, std::uint64_t wanted,
                                    const MigrationLoad& load) const {
  const Link link = job.link.value_or(policy_.link);
  auto rate = wanted != 0 ? wanted : policy_.bandwidth_mib;
  for (const HostId host : {job.from, job.to})
    rate = lower_rate(rate, load.share(job, host, link_rate(host, link), policy_));
  return rate;
}

// A host that has recorded no speed is taken to have the same as this one.
std::uint64_t MigrationRoutes::link_rate(HostId host, Link link) const {
  if (policy_.link_rate_mib != 0) return policy_.link_rate_mib;
  const auto index = static_cast<std::size_t>(link);
  const auto recorded = host == table_.self() ? 0 : board_.table(host).record.link_mib.at(index);
  return recorded != 0 ? recorded : table_.content().link_mib.at(index);
}

}  // namespace wardom::core
