#include <catch2/catch.hpp>
#include <limits>
#include <string>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {

TEST_CASE("nothing_readable_is_unknown", "[judge]") {
  CHECK(HostJudge{HealthPolicy{}}.judge({}).state == unknown);
  const std::vector<Sample> samples{
      {.source = "ipmi", .failure = "no answer"},
      {.source = "edac", .failure = "none", .absent = true},
      {.source = "smartctl",
       .parts = {{.component = Component::disk, .measures = {{metric::kPowerOnHours, 9}}}}}};
  CHECK(judge_once(samples) == HostHealth{});
}

TEST_CASE("memory_pressure_is_passed_on", "[judge]") {
  HostJudge judge{HealthPolicy{}};
  judge.add({.source = "load",
             .parts = {{.component = Component::load,
                        .name = "memory",
                        .measures = {{metric::kPressure, 12.5}}}}},
            {});
  CHECK(judge.judge({}).memory_pressure == 125);
}

TEST_CASE("a_single_look_needs_no_second_reading", "[judge]") {
  JudgedHost host;
  CHECK(judge_once(std::vector{host.bmc, host.kernel}).state == healthy);
  host.part("sda").condition = Condition::predicts_failure;
  host.part("sda").says = "SMART status FAILED";
  host.value("CPU1") = 99;
  const HostHealth health = judge_once(std::vector{host.bmc, host.kernel});
  REQUIRE(health.findings.size() == 2);
  CHECK(health.state == evacuating);
  CHECK(health.findings[0].what ==
        "Drive sda predicts its failure (SMART status FAILED), and the host depends on it");
  CHECK(health.findings[1].calls_for == quarantined);
}

TEST_CASE("a_part_that_vanishes_is_watched_for_a_while", "[judge]") {
  const std::string name = GENERATE("CPU1", "Fan 1", "PSU 2", "sda");
  JudgedHost host;
  host.run(5);
  host.remove(name);
  CHECK(host.run(5) == healthy);
  CHECK(host.run(20) == watch);
  CHECK(host.gravest().part == name);
  CHECK(host.until(healthy) < 100);
}

TEST_CASE("a_bmc_that_is_reset_moves_nothing", "[judge]") {
  JudgedHost host;
  FaultEvent entry{Component::memory, "DIMM A", FaultKind::uncorrected_error, "7", "", true};
  host.bmc.events = {entry};
  host.run(50);
  const Sample sound = host.bmc;
  SECTION("no answer") { host.bmc = {.source = "ipmi", .failure = "no answer"}; }
  SECTION("no parts") { host.bmc.parts.clear(); }
  SECTION("zeros") {
    for (Part& part : host.bmc.parts)
      for (Measure& measure : part.measures) measure.value = 0;
    host.part("PSU 2").condition = host.part("Fan 1").condition = Condition::failed;
  }
  CHECK(host.run(15) == healthy);
  CHECK(host.run(100) == watch);
  CHECK(host.gravest().rule == "source-silent");
  host.bmc = sound;
  entry.old = false;
  host.bmc.events = {entry};
  CHECK(host.run(50) == watch);
  CHECK(host.health.state == healthy);
}

TEST_CASE("what_a_silent_source_showed_ends", "[judge]") {
  JudgedHost host;
  host.kernel.guests.resize(1);
  host.run(1);
  host.part("PSU 2").condition = Condition::failed;
  REQUIRE(host.run(10) == evacuating);
  host.pass(1min);
  host.health = host.judge.judge(host.now);
  CHECK(host.health.state == watch);
  CHECK(host.health.guests.empty());
  CHECK(host.gravest().rule == "source-silent");
}

TEST_CASE("a_source_that_is_slower_than_its_interval_is_judged_all_the_same", "[judge]") {
  JudgedHost host;
  host.run(1);
  host.part("PSU 2").condition = Condition::failed;
  CHECK(host.until(evacuating, [&] {
    host.pass(15s);
    host.judge.judge(host.now);
  }) < 10);
}

TEST_CASE("ignored_parts_are_not_judged", "[judge]") {
  JudgedHost host{quick_policy(), {"PSU 2", "DIMM A"}};
  host.part("PSU 2").condition = Condition::failed;
  host.bmc.events = {{Component::memory, "DIMM A", FaultKind::uncorrected_error, "1"}};
  CHECK(host.run(20, [&] { ++host.value("DIMM A", 1); }) == healthy);
}

TEST_CASE("findings_stay_within_their_limits_whatever_comes", "[judge]") {
  JudgedHost host;
  std::string long_text;
  while (long_text.size() < 1000) long_text += "\u20ac";
  for (int i = 0; i < 600; ++i) {
    Part part = working(Component::bmc, std::to_string(i) + long_text);
    part.condition = Condition::warning;
    part.says = long_text;
    host.kernel.parts.insert(host.kernel.parts.begin(), part);
  }
  host.part("sda").condition = Condition::failed;
  host.value("CPU1") = host.value("DIMM A") = std::numeric_limits<double>::quiet_NaN();
  host.value("eth0", 1) = std::numeric_limits<double>::max();
  CHECK(host.run(3) == evacuating);
  CHECK(host.health.findings.size() == kMaxFindings);
  for (const Finding& finding : host.health.findings) {
    CHECK(finding.what.size() <= kMaxFindingTextBytes);
    CHECK(finding.part.size() <= kMaxPartNameBytes);
    CHECK((finding.part == "sda" || finding.part.ends_with("\u20ac")));
  }
}

}  // namespace wardom::core::judged
