#include <catch2/catch.hpp>
#include <string>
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
      {Component::disk, Need::unknown, quarantined},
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

TEST_CASE("a_supply_that_never_worked_does_not_evacuate", "[facts]") {
  JudgedHost host;
  host.part("PSU 2").condition = GENERATE(Condition::failed, Condition::no_feed);
  const bool lacks_cord = host.part("PSU 2").condition == Condition::no_feed;
  CHECK(judge_once({&host.bmc, 1}).state == (lacks_cord ? quarantined : evacuating));
  CHECK(host.run(100) == quarantined);
  CHECK_THAT(host.gravest().what, Catch::Contains("connect or replace it"));
  host.restart();
  CHECK(host.run(100) == quarantined);
  host.judge.clear(host.now.wall);
  CHECK(host.run(100) == watch);
}

TEST_CASE("no_supply_is_to_spare_if_their_redundancy_group_says_so", "[facts]") {
  const auto [group, state] = GENERATE(table<std::string, HealthState>(
      {{"System Board PS Redundancy", evacuating}, {"Fan Redundancy", watch}}));
  JudgedHost host;
  host.bmc.parts.push_back(working(Component::power, "PSU 3"));
  host.bmc.parts.push_back(working(Component::host, group));
  host.part(group).condition = Condition::warning;
  CHECK(host.run(20) == watch);
  host.part("PSU 2").condition = Condition::failed;
  CHECK(host.run(20) == state);
  host.part("PSU 2").need = Need::essential;  // fewer work than the group needs
  CHECK(host.run(20) == evacuating);
}

TEST_CASE("a_supply_or_fan_that_has_worked_and_stays_absent_has_failed", "[facts]") {
  const std::string name = GENERATE("PSU 2", "Fan 1");
  JudgedHost host;
  host.run(5);
  host.part(name).condition = Condition::absent;
  host.part(name).measures.clear();
  CHECK(host.run(9) == healthy);
  SECTION("alone") {
    CHECK(host.run(200) == quarantined);
    host.restart();
    CHECK(host.run(200) == quarantined);
    CHECK(host.health.state == quarantined);
    host.judge.clear(host.now.wall);
    CHECK(host.run(5) <= watch);
    host.restart();
    CHECK(host.run(100) == healthy);
  }
  SECTION("unless most parts vanish with it") {
    for (const char* other : {"Inlet", "CPU2", "PSU 1"}) host.remove(other);
    CHECK(host.run(200) == watch);
  }
  SECTION("and evacuates if something agrees") {
    host.bmc.parts.push_back(working(Component::host, "Power redundancy"));
    host.part("Power redundancy").condition = Condition::warning;
    CHECK(host.run(30, [&] { ++host.value("CPU1"); }) == evacuating);
  }
}

TEST_CASE("one_reading_of_smartctl_is_enough", "[facts]") {
  JudgedHost host;
  host.kernel.source = "smartctl";
  host.part("sda").condition = Condition::predicts_failure;
  CHECK(host.run(1) == evacuating);
}

TEST_CASE("a_supply_or_fan_that_fails_during_a_restart_is_known_to_have_worked", "[facts]") {
  const auto [name, state] =
      GENERATE(table<std::string, HealthState>({{"PSU 2", evacuating}, {"Fan 1", quarantined}}));
  JudgedHost host;
  host.run(5);
  host.restart();
  host.part(name).condition = Condition::failed;
  host.part(name).measures.clear();
  CHECK(host.run(10) == state);
}

}  // namespace wardom::core::judged
