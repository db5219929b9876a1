#include <catch2/catch.hpp>
#include <string>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {
namespace {

JudgedHost host_with_failing_drive() {
  JudgedHost host;
  host.part("sda").condition = Condition::failed;
  REQUIRE(host.run(3) == evacuating);
  return host;
}

}  // namespace

TEST_CASE("a_finding_does_not_change_with_every_reading", "[book]") {
  JudgedHost host;
  host.value("CPU1") = 84;
  host.run(1);
  host.value("CPU1") = 86;
  REQUIRE(host.run(2) == quarantined);
  const HostHealth first = host.health;
  for (int i = 0; i < 50; ++i) {
    host.value("CPU1") = 83 + i % 5;
    host.run(1);
    REQUIRE(host.health == first);
  }
}

TEST_CASE("a_latched_finding_outlasts_its_part_and_a_restart", "[book]") {
  JudgedHost host = host_with_failing_drive();
  const Finding finding = host.gravest();
  host.remove("sda");
  host.run(200);
  host.restart();
  host.judge.clear({finding.since.ms - 1});
  host.run(200);
  CHECK(host.gravest() == finding);
  host.judge.clear(host.now.wall);
  CHECK(host.run(1) == healthy);
  CHECK(host.health.cleared > finding.since);
}

TEST_CASE("what_was_cleared_latches_again_only_after_it_has_ended", "[book]") {
  JudgedHost host = host_with_failing_drive();
  host.judge.clear({host.gravest().since.ms - 5000});  // by a clock that is behind
  CHECK(host.run(100) == watch);
  CHECK_THAT(host.gravest().what, Catch::EndsWith("an operator has cleared this"));
  CHECK_FALSE(host.gravest().latched);
  host.restart();
  CHECK(host.run(100) == watch);
  host.part("sda").condition = Condition::ok;
  CHECK(host.until(healthy) == 2);
  host.part("sda").condition = Condition::failed;
  CHECK(host.until(evacuating) == 2);
}

TEST_CASE("a_clear_while_the_collector_was_down_counts", "[book]") {
  JudgedHost host = host_with_failing_drive();
  host.restart();
  host.judge.clear(host.now.wall);
  CHECK(host.run(100) <= watch);
}

TEST_CASE("a_clear_does_not_hide_heat", "[book]") {
  JudgedHost host;
  REQUIRE(host.run(42, [&] { ++host.value("CPU1"); }) == quarantined);
  host.judge.clear(host.now.wall);
  CHECK(host.run(1) == quarantined);
  host.value("CPU1") = 45;
  CHECK(host.until(healthy) == 2);
}

TEST_CASE("a_clear_lowers_any_part_that_still_fails_also_over_restarts", "[book]") {
  const std::string name = GENERATE("PSU 2", "Fan 1", "DIMM A", "eth0", "sda");
  CAPTURE(name);
  JudgedHost host;
  host.run(5);
  host.part(name).condition = Condition::failed;
  const HealthState grave = host.run(20);
  REQUIRE(grave >= quarantined);
  if (GENERATE(true, false)) {
    host.restart();
    host.run(100);
    CHECK(host.health.state == grave);
  }
  host.judge.clear(host.now.wall);
  for (const int readings : {100, 1, 100}) {
    CHECK(host.run(readings) == watch);
    host.restart();
  }
  host.part(name).condition = Condition::ok;
  CHECK(host.until(healthy) < 50);
  host.part(name).condition = Condition::failed;
  CHECK(host.run(20) == grave);
}

TEST_CASE("a_supply_or_fan_that_was_repaired_during_a_restart_is_healthy_at_once", "[book]") {
  const std::string name = GENERATE("PSU 2", "Fan 1");
  JudgedHost host;
  host.run(5);
  host.part(name).condition = Condition::failed;
  host.run(10);
  host.restart();
  host.part(name).condition = Condition::ok;
  CHECK(host.until(healthy) == 2);
}

TEST_CASE("a_cause_for_evacuation_that_returns_within_a_day_latches", "[book]") {
  const bool soon = GENERATE(true, false);
  JudgedHost host;
  const auto traffic = [&] {
    host.value("eth0", 0) += 10000;
    host.value("eth0", 1) += 1000;
  };
  REQUIRE(host.run(20, traffic) == evacuating);
  REQUIRE(host.until(healthy) < 100);
  if (!soon) host.pass(8640 * host.policy.interval);
  REQUIRE(host.run(20, traffic) == evacuating);
  host.run(100);
  CHECK(host.health.state == (soon ? evacuating : healthy));
  host.judge.clear(host.now.wall);
  CHECK(host.run(1) == healthy);
  REQUIRE(host.run(20, traffic) == evacuating);
  CHECK_FALSE(host.gravest().latched);
}

}  // namespace wardom::core::judged
