#include <algorithm>
#include <catch2/catch.hpp>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {

TEST_CASE("a_failed_fan_with_climbing_heat_evacuates_early_and_names_the_time", "[heat]") {
  const double step = GENERATE(0.5, 1.0);
  const bool with_inlet = GENERATE(true, false);
  JudgedHost host;
  if (!with_inlet) host.remove("Inlet");
  REQUIRE(host.run(5) == healthy);
  host.value("Fan 1") = 0;
  double real = 45;
  CHECK(host.until(evacuating, [&] { host.value("CPU1") = static_cast<int>(real += step); }) <= 20);
  const Finding& finding = host.gravest();
  CHECK_THAT(finding.what, Catch::Matches("Fan 1 has failed, and CPU1, at 5. C with a limit of 95 "
                                          "C, will reach it in about .. seconds"));
  CHECK(finding.within > 10s);
  CHECK(finding.basis == Basis::trend);
  CHECK(finding.latched);
  CHECK_FALSE(finding.may_be_shared);
}

TEST_CASE("a_slow_climb_is_seen_at_the_default_intervals", "[heat]") {
  JudgedHost host{HealthPolicy{}};
  host.run(100);
  host.value("Fan 1") = 0;
  double real = 45;
  host.until(evacuating, [&] { host.value("CPU1") = static_cast<int>(real += 0.15); });
  CHECK(real < 85);
}

TEST_CASE("a_fan_at_zero_alone_only_quarantines_also_when_the_load_steps_up", "[heat]") {
  JudgedHost host;
  host.run(20);
  host.value("Fan 1") = 0;
  CHECK(host.run(50) == quarantined);
  CHECK(host.gravest().what == "Fan 1 has failed (0 RPM), so the host may overheat under load");
  CHECK(host.run(100, [&] { host.value("CPU1") += (78 - host.value("CPU1")) * 0.4; }) ==
        quarantined);
}

TEST_CASE("a_fan_that_has_read_zero_for_hours_is_not_blamed_for_a_peak_of_load", "[heat]") {
  JudgedHost host{HealthPolicy{}};
  host.run(20);
  host.value("Fan 1") = 0;
  host.run(300);
  CHECK(host.run(44, [&] { ++host.value("CPU1"); }) == quarantined);
  CHECK(host.run(8, [&] { ++host.value("CPU1"); }) == evacuating);
}

TEST_CASE("a_fan_that_rests_by_design_or_was_never_fitted_does_not_quarantine", "[heat]") {
  JudgedHost host;
  host.part("Fan 1").measures[0].limits = {};
  host.run(5);
  host.value("Fan 1") = 0;
  CHECK(host.run(20) == healthy);
  host.bmc.parts.push_back(working(Component::fan, "Fan 9", Need::unknown, {{metric::kFanRpm}}));
  host.part("Fan 9").condition = Condition::failed;
  CHECK(host.run(20) == watch);
}

TEST_CASE("a_sensor_that_sticks_at_any_value_is_only_watched", "[heat]") {
  const double stuck = GENERATE(0.0, 99.0, 110.0, 127.0, 255.0, -128.0);
  JudgedHost host;
  host.run(20);
  host.value("CPU1") = stuck;
  host.part("CPU1").condition = Condition::failed;
  CHECK(host.run(200) == watch);

  SECTION("also after a restart") {
    host.restart();
    CHECK(host.run(200) == watch);
  }
  SECTION("nor does a glitch on top of it make it a climb") {
    for (const double value : {stuck - 6, stuck, 50.0, stuck - 6, stuck}) {
      host.value("CPU1") = value;
      CHECK(host.run(value == stuck ? 20 : 1) < evacuating);
    }
  }
  SECTION("nor does a fan that fails much later confirm it") {
    host.value("Fan 1") = 0;
    CHECK(host.run(100) == quarantined);
  }
  SECTION("nor another sensor that gets hot much later") {
    CHECK(host.run(100, [&] { host.value("CPU2") = std::min(host.value("CPU2") + 1, 87.0); }) ==
          quarantined);
  }
}

TEST_CASE("glitches_move_nothing", "[heat]") {
  JudgedHost host;
  host.run(20);
  for (const double glitch : {0.0, 99.0, 127.0, 255.0, -128.0}) {
    host.value("CPU1") = glitch;
    CHECK(host.run(2) == healthy);
    host.value("CPU1") = 45;
    CHECK(host.run(20) == healthy);
  }
  unsigned noise = 1;
  CHECK(host.run(3000, [&] {
    noise = noise * 1103515245U + 12345U;
    host.value("CPU1") = (noise >> 16U) % 140;
  }) < evacuating);
}

TEST_CASE("a_jump_to_a_critical_temperature_counts_if_something_agrees", "[heat]") {
  JudgedHost host;
  host.run(20);
  SECTION("a fan that has just failed") { host.value("Fan 1") = 0; }
  SECTION("another sensor") {
    host.run(41, [&] { ++host.value("CPU2"); });
  }
  host.value("CPU1") = 99;
  CHECK(host.until(evacuating) < 10);
}

TEST_CASE("a_failed_fan_near_the_limit_evacuates_although_the_climb_was_not_seen", "[heat]") {
  JudgedHost host;
  host.run(5);
  host.value("Fan 1") = 0;
  host.part("Fan 1").condition = Condition::failed;
  host.run(5);
  host.restart();
  int reading = 0;
  CHECK(host.until(evacuating, [&] { host.value("CPU1") = 93 + ++reading / 3 % 2; }) < 10);
}

TEST_CASE("a_hot_host_with_working_fans_sheds_load_first", "[heat]") {
  JudgedHost host;
  host.run(20);
  const auto climb_to = [&](double top) {
    return host.run(80, [&] { host.value("CPU1") = std::min(host.value("CPU1") + 1, top); });
  };
  CHECK(climb_to(90) == quarantined);
  CHECK(host.gravest().load_related);
  CHECK_FALSE(host.gravest().may_be_shared);
  CHECK(climb_to(96) == evacuating);
  CHECK_FALSE(host.gravest().latched);
  host.value("CPU1") = 45;
  CHECK(host.until(healthy) == 40);
}

TEST_CASE("a_warm_room_is_named_and_only_watched", "[heat]") {
  const double step = GENERATE(0.5, 1.0, 55.0);
  const double inlet_share = GENERATE(0.7, 1.0);
  JudgedHost host;
  host.run(20);
  double rise = 0;
  const auto warm_to = [&](double top) {
    return host.run(150, [&] {
      rise += std::clamp(top - rise, -step, step);
      host.value("Inlet") = 22 + inlet_share * rise;
      host.value("CPU1") = host.value("CPU2") = 45 + rise;
    });
  };
  CHECK(warm_to(55) == watch);
  for (const Finding& finding : host.health.findings) {
    CHECK(finding.may_be_shared);
    CHECK_THAT(finding.what, Catch::EndsWith("the room"));
  }
  CHECK(warm_to(0) == watch);
  CHECK(host.health.state == healthy);
}

TEST_CASE("a_busy_host_that_a_warm_room_takes_over_its_limit_is_not_evacuated", "[heat]") {
  JudgedHost host;
  host.run(20);
  host.run(37, [&] { ++host.value("CPU1"); });
  CHECK(host.run(15, [&] {
    ++host.value("Inlet");
    ++host.value("CPU1");
  }) == watch);
  CHECK(host.run(50) == watch);
}

TEST_CASE("without_an_inlet_sensor_heat_is_told_early_and_may_be_shared", "[heat]") {
  JudgedHost host;
  host.remove("Inlet");
  host.run(20);
  for (const HealthState state : {watch, quarantined, evacuating}) {
    host.until(state, [&] { host.value("CPU1") += 0.5; });
    if (state == watch) CHECK(host.value("CPU1") < 60);
    CHECK(host.gravest().calls_for == state);
    CHECK(host.gravest().may_be_shared);
  }
}

TEST_CASE("an_empty_fan_header_is_not_blamed_for_heat", "[heat]") {
  JudgedHost host;
  host.value("Fan 1") = 0;
  host.part("Fan 1").condition = Condition::failed;
  int reading = 0;
  CHECK(host.run(100, [&] { host.value("CPU1") = 93 + ++reading / 3 % 2; }) == quarantined);
  CHECK_THAT(host.gravest().what, Catch::EndsWith("no fan has failed"));
}

TEST_CASE("a_sensor_below_its_own_warning_limit_is_not_hot", "[heat]") {
  Sample sample{.parts = {sensor("CPU", 41, 42, 45)}};
  CHECK(judge_once({&sample, 1}).state == healthy);
  sample.parts[0].measures[0].value = 42;
  CHECK(judge_once({&sample, 1}).state == quarantined);
}

TEST_CASE("a_sensor_without_a_warning_limit_that_says_ok_is_only_watched", "[heat]") {
  JudgedHost host;
  host.part("CPU1").condition = Condition::ok;
  host.part("CPU1").measures[0].limits.upper_warning.reset();
  host.run(46, [&] { ++host.value("CPU1"); });
  CHECK(host.run(100) == watch);
  CHECK_FALSE(host.gravest().load_related);
  SECTION("until it nears its limit") { host.value("CPU1") = 92; }
  SECTION("or a fan fails") { host.value("Fan 1") = 0; }
  host.run(10);
  CHECK(std::ranges::any_of(host.health.findings, [](const Finding& finding) {
    return finding.part == "CPU1" && finding.calls_for == quarantined;
  }));
}

}  // namespace wardom::core::judged
