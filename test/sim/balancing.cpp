#include "test/sim/balancing.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "libha/core/balance/planner.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

bool has_recovery(const Decision& decision) {
  return std::ranges::any_of(decision.assignments,
                             [](const Assignment& one) { return is_recovery(one.cause); });
}

bool is_granted(const Decision& decision, const core::BalanceMove& move) {
  return std::ranges::any_of(decision.assignments, [&](const Assignment& one) {
    return one.cause == Cause::migrate && one.guest == move.guest && one.from == move.from &&
           one.target == move.to;
  });
}

}  // namespace

core::BalancePolicy acting_balance() {
  core::BalancePolicy policy;
  policy.mode = core::BalanceMode::act;
  policy.eagerness = core::kMostEagerness;
  policy.interval = ms(1000);
  policy.rest = ms(4000);
  return policy;
}

void Hands::plan(core::PlanBalance order) { domain.balancing.plan(host, order); }

void Balancing::plan(Host& host, const core::PlanBalance& order) {
  Stream stream(d_.options.seed ^ order.ticket.value, 3300U + host.id.value);
  const auto takes = stream.between(ms(1), stream.chance(200) ? ms(3000) : ms(100));
  d_.to_daemon(host, takes,
               core::Input{core::BalancePlanned{order.ticket, core::plan_balance(*order.scene)}});
}

void Balancing::set(GuestId guest, const core::GuestChange& change) {
  auto* host = d_.runner(guest);
  if (host == nullptr) return;
  const Ticket request{++requests_ | (3ULL << 62U)};
  host->tended.insert(request.value);
  core::OperatorAsk ask{host->id, request, core::Wish::set_guest, host->id, {}, {}, "somebody"};
  ask.guest = guest;
  ask.change = change;
  d_.to_daemon(*host, us(10), core::Input{std::move(ask)});
}

void Balancing::begin_drawing() {
  draw_rules();
  for (auto& host : d_.hosts) {
    Stream stream(d_.options.seed, 3400U + host->id.value);
    for (const auto& guest : d_.guests) d_.ailments.of(*host).cpus[guest.id] = 0.95;
    draw_load(*host, stream);
  }
}

// Rules that exclude hosts only where enough are left for every recovery.
void Balancing::draw_rules() {
  using core::GuestChange;
  Stream stream(d_.options.seed, 3301);
  const bool excludes = d_.hosts.size() >= 5 && d_.options.domains == 1;
  const bool parts = excludes && stream.chance(600);
  for (std::size_t i = 0; i < d_.guests.size(); ++i) {
    GuestChange change;
    const HostId host = d_.hosts[stream.below(d_.hosts.size())]->id;
    change.to.pinned = true;
    change.to.rules = {{host}, {host}, {"pair"}, {}};
    if (parts && i < 2)
      change.named.set(GuestChange::kApart);
    else if (excludes && stream.chance(300))
      change.named.set(GuestChange::kAvoid);
    else if (stream.chance(200))
      change.named.set(GuestChange::kPrefer);
    else if (!d_.options.upgrades && stream.chance(200))
      change.named.set(GuestChange::kPinned);
    if (change.named.any() && !d_.guests[i].managed) set(d_.guests[i].id, change);
  }
}

// Guests that are not protected take all processors of one host in three.
void Balancing::draw_load(Host& host, Stream stream) {
  d_.ailments.of(host).other_cpus = !d_.healed && stream.chance(350) ? 9 : 0;
  const auto pause = stream.between(ms(2000), ms(12000));
  d_.clock.in(pause, [this, &host, stream] { draw_load(host, stream); });
}

void Balancing::check_migration(const Host& host, const core::MigrationSpec& spec) {
  if (spec.cause != core::MigrationCause::balance) return;
  ++d_.marks["balance: migrations"];
  if (spec.method == core::MigrationMethod::post_copy || spec.allow_post_copy.value_or(false))
    d_.fail(129, "BalanceRisksNothing: host " + std::to_string(host.id.value) +
                     " balances by post-copy");
}

void Balancing::check_decision(const Host& host, const Decision& decision) {
  if (d_.options.balance.mode != core::BalanceMode::act) return;
  auto last = std::exchange(decisions_[host.id], decision);
  if (last.version != decision.version) return;  // it has taken over what others decided
  for (const auto& one : decision.balance) {
    if (one.result == core::MoveResult::under_way && is_granted(decision, one.move) &&
        !is_granted(last, one.move))
      check_granted(host, decision, one.move);
    if (std::ranges::count(last.balance, one) == 0)
      ++d_.marks[std::string("balance: moves ") + to_text(one.result)];
  }
  const bool new_moves = std::exchange(last.balance, decision.balance) != decision.balance;
  if (new_moves && last == decision && !decision.disarmed && has_recovery(decision))
    d_.fail(129, "BalanceDelaysNothing: host " + std::to_string(host.id.value) +
                     " writes a decision for balancing alone in the middle of a recovery");
}

// By what the decider knows as it assigns the migration.
void Balancing::check_granted(const Host& host, const Decision& decision,
                              const core::BalanceMove& move) {
  const auto& member = host.loop->member();
  // Its source has given it up, and somebody else asks for the same.
  const auto open = member.balance(host.loop->now().at).under_way;
  if (std::ranges::count(open, move, &core::RecordedMove::move) == 0) return;
  const auto require = [&](bool holds, const std::string& otherwise) {
    if (!holds)
      d_.fail(129, "BalanceBreaksNoRule: " + move.name + " is sent to host " +
                       std::to_string(move.to.value) + " although " + otherwise);
  };
  require(!decision.disarmed && decision.groups.empty(), "the domain is disarmed or split");
  const auto* ruled = decision.health.find(move.to);
  require(ruled == nullptr || ruled->state < core::HealthState::quarantined, "that host is ill");
  require(!member.maintenance(move.to), "that host is in maintenance");
  const auto entry = member.guest_called(move.name).value().entry;
  require(!entry.pinned && entry.manager == Manager::wardom, "it is pinned, or Pacemaker's");
  require(std::ranges::count(entry.rules.avoid, move.to) == 0, "it avoids that host");
  for (const auto& other : member.guests())
    require(other.owner != move.to || other.entry.guest == move.guest ||
                entry.rules.apart.empty() || other.entry.rules.apart != entry.rules.apart,
            other.entry.name + " of its group is there");
}

}  // namespace wardom::sim
