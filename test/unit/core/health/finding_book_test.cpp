#include <catch2/catch.hpp>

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

TEST_CASE("a_clear_does_not_hide_a_cause_that_does_not_latch", "[book]") {
  JudgedHost host;
  host.part("PSU 2").condition = Condition::failed;
  host.run(10);
  host.judge.clear(host.now.wall);
  CHECK(host.run(1) == evacuating);
  host.part("PSU 2").condition = Condition::ok;
  CHECK(host.until(healthy) == 2);
}

}  // namespace wardom::core::judged
