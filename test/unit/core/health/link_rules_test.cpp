#include <catch2/catch.hpp>
#include <tuple>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {

TEST_CASE("a_large_and_lasting_share_of_errors_is_weighed_by_need", "[link]") {
  const auto [need, errors, state] = GENERATE(table<Need, double, HealthState>({
      {Need::essential, 1000, evacuating},
      {Need::unknown, 1000, quarantined},
      {Need::redundant, 1000, watch},
      {Need::essential, 50, watch},
      {Need::essential, 2, healthy},
  }));
  JudgedHost host;
  host.part("eth0").need = need;
  const auto traffic = [&host, each = errors] {
    host.value("eth0", 0) += 10000;
    host.value("eth0", 1) += each;
  };
  CHECK(host.run(8, traffic) == healthy);
  CHECK(host.run(8, traffic) == state);
  if (state != healthy) CHECK(host.gravest().may_be_shared);
}

TEST_CASE("a_link_that_flaps_again_and_again_evacuates_and_a_replugged_one_does_not", "[link]") {
  JudgedHost host;
  host.run(5);
  const auto flap = [&] { ++host.value("eth0", 2); };
  CHECK(host.run(4, flap) == healthy);
  CHECK(host.run(900) == healthy);
  CHECK(host.until(evacuating, flap) <= 13);
  CHECK(host.gravest().may_be_shared);
}

TEST_CASE("lost_beats_and_a_slow_volume_are_watched_when_they_last", "[link]") {
  const Part part =
      GENERATE(working(Component::network, "mgmt", Need::essential, {{metric::kLoss, 30}}),
               working(Component::storage, "volume", Need::essential, {{metric::kLatency, 900}}));
  JudgedHost host;
  host.kernel.parts.push_back(part);
  CHECK(host.run(15) == healthy);
  CHECK(host.run(100) == watch);
  CHECK(host.gravest().may_be_shared);
}

}  // namespace wardom::core::judged
