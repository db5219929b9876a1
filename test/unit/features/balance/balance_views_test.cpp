// What wardomd says of balancing.
#include "libha/features/balance/balance_views.hpp"

#include <catch2/catch.hpp>
#include <string>
#include <vector>

#include "libha/core/balance/planner.hpp"
#include "libha/features/status/metrics.hpp"
#include "test/unit/features/api_fixture.hpp"

namespace wardom::daemon {

TEST_CASE("apply_is_refused_by_everything_but_the_mode") {
  using core::BalanceHold;
  const auto refusal = [](BalanceHold hold, bool now) {
    return apply_refusal({.hold = hold, .why = "the cause"}, now);
  };
  CHECK(refusal(BalanceHold::none, false).empty());
  CHECK(refusal(BalanceHold::off, false).empty());
  CHECK(refusal(BalanceHold::window, true).empty());
  CHECK_THAT(refusal(BalanceHold::window, false), Catch::Contains("--now"));
  for (const auto hold : {BalanceHold::recovery, BalanceHold::split, BalanceHold::evacuation,
                          BalanceHold::inquiry, BalanceHold::disarmed, BalanceHold::figures})
    CHECK(refusal(hold, true).starts_with("the cause"));
  core::BalanceView busy;
  busy.under_way.emplace_back();
  CHECK_THAT(apply_refusal(busy, true), Catch::Contains("a round of balancing is under way"));
}

TEST_CASE_METHOD(ApiFixture, "without_wardom_health_only_the_plan_says_what_is_missing") {
  const auto now = sight();
  const auto scene = now.loop.member().balance_scene(now.loop.now().at);
  const auto plan = shown_plan(now, scene.policy, core::plan_balance(scene));
  CHECK(plan.moves.empty());
  CHECK(plan.held.value().by == "figures");
  CHECK_THAT(plan.hosts.at(0).why.value(), Catch::Contains("systemctl enable --now wardom-health"));
  std::vector<core::Problem> problems;
  add_balance_problems(now, problems);
  CHECK(problems.empty());
  CHECK_THAT(balance_metrics(balance_state(now)),
             Catch::Contains("wardom_balance_mode{mode=\"advise\"} 1\n") &&
                 Catch::Contains("wardom_balance_held{by=\"figures\"} 1\n"));
}

}  // namespace wardom::daemon
