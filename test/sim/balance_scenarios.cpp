// The decider balances guests in rounds, or holds back (decision 0060).
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/balance/planner.hpp"
#include "libha/core/placement/capacity.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::balance_cases {
namespace {

using core::BalanceHold;
using core::GuestChange;
using core::MoveResult;

constexpr std::uint64_t kBalanceSeeds = 3;
constexpr std::size_t kCrowd = 4;
constexpr double kAllProcessors = 8;

Options crowd_options(std::uint64_t seed, std::size_t hosts = 3) {
  auto options = fast_options(seed, hosts, kCrowd);
  options.health = acting_health();
  options.health.mode = core::HealthMode::advise;
  options.balance = acting_balance();
  options.balances = true;
  options.lease = true;
  options.answers_lost = false;
  options.migration.max = 1;
  options.migration.post_copy = true;
  return options;
}

// All guests are busy, and run on the first host.
struct Crowd : Site {
  std::uint64_t started{0};  // cold, by the time that all guests are up

  explicit Crowd(const Options& options) : Site(options) {
    for (auto& host : d.hosts)
      for (const auto& guest : d.guests) collector(host->index).cpus[guest.id] = 1;
    d.ailments.begin_reporting();
    bring_up_guests(kCrowd, ms(10000));
    started = cold_starts();
  }

  Ailments::Collector& collector(std::size_t host) { return d.ailments.of(*d.hosts[host]); }
  void overload(std::size_t host = 0) { collector(host).other_cpus = kAllProcessors; }
  std::size_t guests_on(std::size_t host) const { return d.hosts[host]->qemus.size(); }
  bool all_run() {
    return std::ranges::all_of(d.guests, [&](auto& one) { return d.runner(one.id) != nullptr; });
  }
  bool comes_to(std::size_t host, std::size_t guests) {
    return within(ms(120'000), [&] { return guests_on(host) == guests && all_run(); });
  }
  core::BalanceView view(std::size_t host = 2) const {
    const auto& loop = *d.hosts[host]->loop;
    return loop.member().balance(loop.now().at);
  }
  core::BalanceScene scene(std::size_t host = 2) const {
    const auto& loop = *d.hosts[host]->loop;
    return loop.member().balance_scene(loop.now().at);
  }
  bool holds_for(BalanceHold hold, std::size_t host = 2) {
    return within(ms(30000), [&] { return view(host).hold == hold; });
  }
  std::size_t decider() {
    std::size_t host = 0;
    while (!owns_lock(host)) ++host;
    return host;
  }
  std::size_t ended(MoveResult result, std::size_t host = 2) const {
    const auto recent = view(host).recent;
    return static_cast<std::size_t>(
        std::ranges::count(recent, result, &core::RecordedMove::result));
  }
  Sequence decisions() {
    return d.hosts[(decider() + 1) % 3]
        ->loop->member()
        .evidence()
        .of(d.hosts[decider()]->id)
        .beats.newest.value()
        .decision_sequence;
  }
  void set(GuestId guest, GuestChange::Part part, const GuestWishes& to) {
    GuestChange change{to, {}};
    change.named.set(part);
    d.balancing.set(guest, change);
  }
  // An operator's, whose reply is of no interest.
  Ticket request_on(std::size_t host) {
    const Ticket request{d.ids.next() | (1ULL << 63U)};
    d.hosts[host]->tended.insert(request.value);
    return request;
  }
  // Until one move of a round is being sent, and returns one that waits behind it.
  core::BalanceMove await_waiting_move() {
    overload();
    REQUIRE(within(ms(30000), [&] { return sent() == 1; }));
    for (const auto& one : view(0).under_way)
      if (!d.hosts[0]->sending.contains(one.move.guest)) return one.move;
    FAIL("the round has a single move");
    return {};
  }
  std::uint64_t sent() { return d.marks["balance: migrations"]; }
  std::uint64_t cold_starts() { return d.qemus_started - d.marks["guest went on with its memory"]; }
};

}  // namespace

TEST_CASE("guests_leave_an_overloaded_host_live_and_then_stay") {
  for_seeds(kBalanceSeeds, [&](std::uint64_t seed) {
    Crowd crowd(crowd_options(seed));
    CHECK(crowd.sent() == 0);
    crowd.overload();
    REQUIRE(crowd.comes_to(0, 0));
    crowd.run_for(ms(5000));
    const auto decisions = crowd.decisions();
    crowd.run_for(ms(30000));
    CHECK(crowd.decisions() == decisions);
    CHECK(crowd.sent() == kCrowd);
    CHECK(crowd.cold_starts() == crowd.started);
    for (std::size_t host = 0; host < 3; ++host) {
      const auto view = crowd.view(host);
      CHECK(view.in_force);
      CHECK(view.hold == BalanceHold::none);
      CHECK(view.under_way.empty());
      CHECK(crowd.ended(MoveResult::done, host) == kCrowd);
      CHECK_FALSE(view.recent.at(0).move.why.empty());
    }
  });
}

TEST_CASE("advice_reaches_every_host_and_writes_nothing") {
  auto options = crowd_options(1);
  const auto cautious = GENERATE(0, 1, 2, -1);
  if (cautious < 0)
    options.balance.mode = core::BalanceMode::advise;
  else
    options.balance_advising.insert(static_cast<std::size_t>(cautious));
  Crowd crowd(options);
  const auto decisions = crowd.decisions();
  crowd.overload();
  crowd.run_for(ms(15000));
  CHECK(crowd.sent() == 0);
  CHECK(crowd.decisions() == decisions);
  for (std::size_t host = 0; host < 3; ++host) {
    CHECK_FALSE(crowd.view(host).in_force);
    CHECK_FALSE(crowd.view(host).advice.value().plan.moves.empty());
  }
}

TEST_CASE("a_decider_that_dies_in_the_middle_of_a_round_does_no_harm") {
  const auto into_the_round = GENERATE(ms(0), ms(20), ms(150), ms(700));
  const auto fault = GENERATE(FaultKind::power_cut, FaultKind::daemon_kill);
  for_seeds(2, [&](std::uint64_t seed) {
    Crowd crowd(crowd_options(seed, 4));
    // The round's source is the decider in one run, and another host in the other.
    const auto decider = crowd.decider();
    const auto source = seed == 1 ? decider : (decider + 1) % 4;
    const auto witness = (decider + 2) % 4;
    for (const auto& guest : crowd.d.guests)
      if (source != 0)
        crowd.d.to_daemon(*crowd.d.hosts[0], us(10),
                          core::Input{core::MigrateGuest{crowd.request_on(0), guest.id,
                                                         crowd.d.hosts[source]->id, ms(90000)}});
    REQUIRE(crowd.comes_to(source, kCrowd));
    crowd.overload(source);
    REQUIRE(crowd.within(ms(30000), [&] { return !crowd.view(witness).under_way.empty(); }));
    crowd.run_for(into_the_round);
    crowd.strike_now(fault, decider, ms(1000));
    CHECK(crowd.comes_to(source, 0));
    CHECK(crowd.within(ms(30000), [&] { return crowd.view(witness).under_way.empty(); }));
    if (fault == FaultKind::daemon_kill) CHECK(crowd.cold_starts() == crowd.started);
  });
}

TEST_CASE("guests_go_home_after_a_failover_and_its_probation_unless_an_operator_has_moved_them") {
  for_seeds(kBalanceSeeds, [&](std::uint64_t seed) {
    Crowd crowd(crowd_options(seed));
    crowd.strike_now(FaultKind::power_cut, 0, ms(15000));
    REQUIRE(crowd.comes_to(0, 0));
    crowd.run_for(ms(2000));
    const GuestId moved = crowd.d.guests[0].id;
    const auto from = crowd.d.runner(moved)->index;
    crowd.d.to_daemon(*crowd.d.hosts[from], us(10),
                      core::Input{core::MigrateGuest{crowd.request_on(from), moved,
                                                     crowd.d.hosts[3 - from]->id, ms(60000)}});
    crowd.run_for(crowd.d.options.health.probation);
    CHECK(crowd.sent() == 0);
    const auto cold = crowd.cold_starts();
    REQUIRE(crowd.comes_to(0, kCrowd - 1));
    crowd.run_for(ms(20000));
    CHECK(crowd.d.runner(moved)->index == 3 - from);
    CHECK(crowd.cold_starts() == cold);
    CHECK(crowd.view().recent.at(0).move.reason == core::BalanceReason::home);
    for (const auto& guest : crowd.d.hosts[2]->loop->member().guests())
      CHECK(guest.entry.recovered_from == kNoHost);
  });
}

TEST_CASE("stale_figures_move_nothing") {
  auto options = crowd_options(1);
  options.balance.rest = ms(25000);  // so that the overload is known before anything may move
  Crowd crowd(options);
  crowd.overload();
  crowd.run_for(ms(3000));
  REQUIRE(crowd.scene().hosts.at(0).other_cpu == 8000);
  const auto silent = GENERATE(std::vector<std::size_t>{0}, std::vector<std::size_t>{1, 2});
  for (const auto host : silent) crowd.collector(host).alive = false;
  crowd.run_for(ms(40000));
  CHECK(crowd.sent() == 0);
  CHECK_FALSE(crowd.scene().hosts.at(silent[0]).known);
  CHECK(crowd.view().hold == (silent.size() == 1 ? BalanceHold::none : BalanceHold::figures));
  for (const auto host : silent) crowd.collector(host).alive = true;
  CHECK(crowd.comes_to(0, 0));
}

TEST_CASE("a_setting_holds_balancing_back") {
  auto options = crowd_options(1);
  const auto hold = GENERATE(BalanceHold::off, BalanceHold::first_level, BalanceHold::no_migration,
                             BalanceHold::window);
  if (hold == BalanceHold::off) options.balance.mode = core::BalanceMode::off;
  options.upgrades = hold == BalanceHold::first_level;
  options.upgrades_from = kFirstLevel;
  options.balances = hold != BalanceHold::no_migration;
  if (hold == BalanceHold::window)  // the simulated day is a Tuesday
    options.migration.windows = {{1U << 5U, {}, std::chrono::minutes{60}}};
  Crowd crowd(options);
  crowd.overload();
  crowd.run_for(ms(15000));
  CHECK(crowd.sent() == 0);
  CHECK(crowd.view().hold == hold);
  CHECK_FALSE(crowd.view().why.empty());
  CHECK(crowd.scene().hosts.at(0).known == (hold != BalanceHold::first_level));
}

TEST_CASE("a_hold_withdraws_the_moves_that_wait") {
  const auto hold = GENERATE(BalanceHold::disarmed, BalanceHold::evacuation);
  Crowd crowd(crowd_options(1));
  crowd.await_waiting_move();
  crowd.d.tend(*crowd.d.hosts[0],
               hold == BalanceHold::disarmed ? core::Wish::disarm : core::Wish::maintain);
  REQUIRE(crowd.holds_for(hold));
  REQUIRE(crowd.within(ms(30000), [&] { return crowd.view().under_way.empty(); }));
  crowd.run_for(ms(10000));
  CHECK(crowd.sent() == 1);
  CHECK(crowd.ended(MoveResult::done) == 1);
  CHECK(crowd.ended(MoveResult::withdrawn) >= 1);
  if (hold == BalanceHold::disarmed) crowd.d.tend(*crowd.d.hosts[0], core::Wish::arm);
  CHECK(crowd.comes_to(0, 0));
  CHECK(crowd.cold_starts() == crowd.started);
}

TEST_CASE("nothing_is_balanced_while_a_host_is_cut_off") {
  Crowd crowd(crowd_options(1, 4));
  const std::size_t cut_off = crowd.decider() == 3 ? 1 : 3;
  crowd.strike_now(FaultKind::cut_all, cut_off, ms(20000));
  crowd.run_for(ms(3000));
  crowd.overload();
  crowd.run_for(ms(15000));
  CHECK(crowd.sent() == 0);
  CHECK(crowd.view().hold == BalanceHold::split);
  CHECK(crowd.comes_to(0, 0));
}

TEST_CASE("a_death_is_an_inquiry_and_then_a_recovery_and_the_dead_hosts_figures_stay") {
  Crowd crowd(crowd_options(1));
  crowd.strike_now(FaultKind::pull, 0, ms(120'000));
  CHECK(crowd.holds_for(BalanceHold::inquiry));
  CHECK(crowd.holds_for(BalanceHold::recovery));
  const auto& demands = crowd.d.hosts[2]->loop->member().capacity().demands();
  CHECK(demands.last_known(crowd.d.guests[0].id).value().cpu > 900);
  CHECK(crowd.holds_for(BalanceHold::none));
  CHECK(crowd.comes_to(0, 0));
}

TEST_CASE("a_pinned_guest_stays_and_an_ill_host_gets_none") {
  Crowd crowd(crowd_options(1));
  GuestWishes wishes;
  wishes.pinned = true;
  crowd.set(crowd.d.guests[0].id, GuestChange::kPinned, wishes);
  crowd.collector(1).findings.push_back({core::Component::fan, "fan", "rule", core::Basis::fact,
                                         core::HealthState::quarantined, "it is broken"});
  crowd.run_for(ms(3000));
  crowd.overload();
  REQUIRE(crowd.comes_to(2, kCrowd - 1));
  crowd.run_for(ms(15000));
  CHECK(crowd.d.runner(crowd.d.guests[0].id)->index == 0);
  CHECK(crowd.sent() == kCrowd - 1);
}

TEST_CASE("a_rule_that_is_newer_than_the_round_is_enforced_at_admission") {
  Crowd crowd(crowd_options(1));
  const auto move = crowd.await_waiting_move();
  GuestWishes wishes;
  wishes.rules.avoid = {move.to};
  crowd.set(move.guest, GuestChange::kAvoid, wishes);
  REQUIRE(crowd.comes_to(0, 0));
  CHECK(crowd.d.runner(move.guest)->id != move.to);
  CHECK(crowd.sent() == kCrowd);
  CHECK(crowd.ended(MoveResult::withdrawn) == 1);
}

TEST_CASE("a_guest_whose_migration_has_failed_rests_twice_as_long") {
  auto options = crowd_options(1);
  options.balance.rest = ms(20000);
  Crowd crowd(options);
  const auto move = crowd.await_waiting_move();
  crowd.d.to_daemon(*crowd.d.hosts[0], us(10),
                    core::Input{core::CancelMigration{crowd.request_on(0), move.guest, "root"}});
  crowd.run_for(2 * options.balance.rest);
  CHECK(crowd.ended(MoveResult::failed) == 1);
  CHECK(crowd.d.runner(move.guest)->index == 0);
  CHECK(crowd.comes_to(0, 0));
}

}  // namespace wardom::sim::balance_cases
