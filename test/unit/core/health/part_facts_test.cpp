#include <catch2/catch.hpp>
#include <tuple>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {

TEST_CASE("a_supply_lost_with_none_to_spare_evacuates", "[facts]") {
  const Condition condition = GENERATE(Condition::failed, Condition::no_feed);
  JudgedHost host;
  host.run(5);
  host.part("PSU 2").condition = condition;
  host.bmc.parts.push_back(working(Component::power, "Redundancy"));
  host.part("Redundancy").condition = Condition::warning;
  CHECK(host.until(evacuating) == (condition == Condition::failed ? 4 : 10));
  CHECK(host.gravest().part == "PSU 2");
  CHECK(host.gravest().may_be_shared == (condition == Condition::no_feed));
  host.part("PSU 2").condition = Condition::ok;
  host.remove("Redundancy");
  CHECK(host.until(healthy) == 40);
}

TEST_CASE("supplies_that_are_no_reason_to_leave", "[facts]") {
  JudgedHost host;
  SECTION("a slot that was always empty") {
    host.part("PSU 2").condition = Condition::absent;
    CHECK(host.run(100) == healthy);
  }
  SECTION("one of three") {
    host.bmc.parts.push_back(working(Component::power, "PSU 3"));
    host.part("PSU 2").condition = Condition::failed;
    CHECK(host.run(100) == watch);
  }
  SECTION("all, while the host runs") {
    host.part("PSU 1").condition = host.part("PSU 2").condition = Condition::failed;
    CHECK(host.run(100) == watch);
  }
  SECTION("a cord that is replugged") {
    host.part("PSU 2").condition = Condition::no_feed;
    CHECK(host.run(6) == watch);
  }
  SECTION("a prediction, with another to take over") {
    host.part("PSU 2").condition = Condition::predicts_failure;
    CHECK(host.run(100) == quarantined);
  }
}

TEST_CASE("a_failure_is_weighed_by_its_consequence", "[facts]") {
  const auto [component, need, state] = GENERATE(table<Component, Need, HealthState>({
      {Component::disk, Need::essential, evacuating},
      {Component::disk, Need::unknown, evacuating},
      {Component::disk, Need::redundant, quarantined},
      {Component::disk, Need::none, watch},
      {Component::filesystem, Need::essential, evacuating},
      {Component::filesystem, Need::unknown, quarantined},
      {Component::filesystem, Need::none, watch},
      {Component::network, Need::essential, quarantined},
      {Component::network, Need::redundant, watch},
      {Component::memory, Need::unknown, evacuating},
      {Component::voltage, Need::unknown, quarantined},
      {Component::service, Need::unknown, quarantined},
      {Component::host, Need::unknown, watch},
  }));
  JudgedHost host;
  host.kernel.parts.push_back(working(component, "it", need));
  host.run(5);
  host.part("it").condition = Condition::failed;
  CHECK(host.run(1) == healthy);
  CHECK(host.run(40) == state);
  CHECK(host.gravest().latched == (state == evacuating));
}

TEST_CASE("a_file_system_that_fills_up", "[facts]") {
  JudgedHost host;
  host.kernel.parts.push_back(
      working(Component::filesystem, "/var", Need::essential, {{metric::kUsed, 90}}));
  CHECK(host.run(5) == healthy);
  host.value("/var") = 98.5;
  CHECK(host.run(5) == watch);
  host.value("/var") = 100;
  CHECK(host.run(5) == quarantined);
}

TEST_CASE("at_a_single_look_nothing_that_says_it_fails_is_healthy", "[facts]") {
  for (int component = 0; component <= static_cast<int>(Component::host); ++component)
    for (const Condition condition :
         {Condition::warning, Condition::predicts_failure, Condition::failed, Condition::no_feed})
      for (const Need need : {Need::unknown, Need::none, Need::redundant, Need::essential}) {
        Sample sample{.parts = {working(static_cast<Component>(component), "it", need)}};
        sample.parts[0].condition = condition;
        CAPTURE(component, condition, need);
        CHECK(judge_once({&sample, 1}).state >= watch);
      }
}

}  // namespace wardom::core::judged
