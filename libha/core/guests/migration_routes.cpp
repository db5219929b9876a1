#include "libha/core/guests/migration_routes.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "libha/core/guests/board_queries.hpp"

namespace wardom::core {

MigrationRoutes::MigrationRoutes(const Evidence& evidence, const Board& board,
                                 const Capacity& capacity, const OwnTable& table,
                                 MigrationPolicy policy)
    : evidence_(evidence),
      board_(board),
      capacity_(capacity),
      table_(table),
      planner_(evidence, board, capacity, std::move(policy)) {}

MigrationLoad MigrationRoutes::load() const {
  // A new decider takes over the assignments of the last one.
  const HostId decider = board_.newest_decision().host;
  return {board_, decider == kNoHost ? nullptr : &board_.decision(decider).record};
}

TargetPlan MigrationRoutes::plan(TargetQuery query, const std::vector<MigrationJob>& asked,
                                 Instant now) const {
  for (const auto& job : asked)
    if (const auto* other = table_.find(job.guest)) query.coming.emplace_back(other, job.to);
  query.restarts = restarts_without_host();
  return planner_.plan(query, now);
}

TargetPlan MigrationRoutes::plan_evacuation(const GuestEntry& own,
                                            const std::vector<HostId>& failed_on,
                                            const MigrationLoad& load,
                                            const std::vector<MigrationJob>& asked,
                                            Instant now) const {
  const auto move = evacuation_move(table_, own).value_or(EvacuationMove{});
  TargetQuery query{own, table_.self(), move.cause, move.to};
  query.failed_on = failed_on;
  query.load = &load;
  return plan(std::move(query), asked, now);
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
  const Link other = policy().link == Link::storage ? Link::mgmt : Link::storage;
  // No heartbeats come from another domain.
  if (policy().link_fallback && !evidence_.has(to) && failed == policy().link) return other;
  if (!policy().link_fallback || !works(other, to, now)) return policy().link;
  return failed == policy().link || !works(policy().link, to, now) ? other : policy().link;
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
  const Link link = job.link.value_or(policy().link);
  auto rate = wanted != 0 ? wanted : policy().bandwidth_mib;
  for (const HostId host : {job.from, job.to})
    rate = lower_rate(rate, load.share(job, host, link_rate(host, link), policy()));
  return rate;
}

// A host that has recorded no speed is taken to have the same as this one.
std::uint64_t MigrationRoutes::link_rate(HostId host, Link link) const {
  if (policy().link_rate_mib != 0) return policy().link_rate_mib;
  const auto index = static_cast<std::size_t>(link);
  const auto recorded = host == table_.self() ? 0 : board_.table(host).record.link_mib.at(index);
  return recorded != 0 ? recorded : table_.content().link_mib.at(index);
}

}  // namespace wardom::core
