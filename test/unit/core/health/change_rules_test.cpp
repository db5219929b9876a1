#include <catch2/catch.hpp>
#include <cmath>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {

TEST_CASE("a_level_far_outside_the_daily_and_weekly_range_is_watched_until_learnt", "[change]") {
  HealthPolicy policy;
  policy.bmc_interval = 30min;
  JudgedHost host{policy};
  host.bmc.parts.clear();
  host.kernel.parts = {
      working(Component::storage, "volume", Need::essential, {{metric::kLatency}})};
  constexpr int kDay = 48;
  int reading = 0;
  double factor = 1;
  const auto cycle = [&] {
    const bool backup = ++reading / kDay % 7 == 5;
    host.value("volume") =
        factor * (12 + 10 * std::sin(reading * 6.283 / kDay)) + (backup ? 30 : 0);
  };
  CHECK(host.run(21 * kDay, cycle) == healthy);
  factor = 20;
  CHECK(host.run(kDay / 2, cycle) == watch);
  CHECK(host.gravest().basis == Basis::change);
  host.run(2 * kDay, cycle);
  CHECK(host.run(7 * kDay, cycle) == healthy);
}

}  // namespace wardom::core::judged
