#include <catch2/catch.hpp>
#include <string>
#include <tuple>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {

TEST_CASE("an_uncorrected_memory_error_latches_and_counts_once", "[errors]") {
  JudgedHost host;
  host.run(5);
  host.value("DIMM A", 1) = 1;
  CHECK(host.until(evacuating) == 2);
  CHECK(host.gravest().what ==
        "Memory DIMM A has had 1 uncorrected error, and the next may crash the host");
  host.run(500);
  CHECK(host.health.state == evacuating);
  host.judge.clear(host.now.wall);
  CHECK(host.run(50) == healthy);
  host.restart();
  CHECK(host.run(50) == watch);
  CHECK(host.health.state == healthy);
  host.value("DIMM A", 1) = 2;
  CHECK(host.run(2) == evacuating);
}

TEST_CASE("corrected_errors_that_accelerate_end_in_an_evacuation", "[errors]") {
  JudgedHost host;
  CHECK(host.run(5, [&] { ++host.value("DIMM A"); }) == healthy);
  double rate = 1;
  CHECK(host.until(evacuating, [&] { host.value("DIMM A") += rate *= 1.3; }) <= 20);
  CHECK(host.gravest().latched);
  host.judge.clear(host.now.wall);
  CHECK(host.run(50) == healthy);
}

TEST_CASE("a_steady_trickle_of_corrected_errors_only_quarantines", "[errors]") {
  JudgedHost host;
  CHECK(host.run(1000, [&] { host.value("DIMM A") += 2; }) == quarantined);
}

TEST_CASE("counters_that_leap_and_wrap_are_only_watched", "[errors]") {
  JudgedHost host;
  host.run(5);
  for (const double value : {4294967290.0, 4294967295.0, 3.0, 0.0}) {
    host.value("DIMM A") = value;
    host.value("DIMM A", 1) = value > 1000 ? 4294967295.0 : 0;
    for (const std::size_t measure : {0U, 1U, 2U}) host.value("eth0", measure) = value;
    CHECK(host.run(10) <= watch);
  }
}

TEST_CASE("a_replaced_part_begins_anew", "[errors]") {
  JudgedHost host;
  host.part("DIMM A").serial = "1";
  REQUIRE(host.run(200, [&] { host.value("DIMM A") += 2; }) == quarantined);
  host.part("DIMM A").serial = "2";
  host.value("DIMM A") = 900;
  CHECK(host.run(10) == healthy);
}

TEST_CASE("log_entries_are_weighed_and_old_ones_only_tell", "[errors]") {
  const auto [component, kind, first, third] =
      GENERATE(table<Component, FaultKind, HealthState, HealthState>({
          {Component::memory, FaultKind::uncorrected_error, evacuating, evacuating},
          {Component::memory, FaultKind::corrected_error, healthy, healthy},
          {Component::memory, FaultKind::error_limit, quarantined, quarantined},
          {Component::cpu, FaultKind::fatal_error, evacuating, evacuating},
          {Component::cpu, FaultKind::thermal_trip, quarantined, quarantined},
          {Component::pcie, FaultKind::fatal_error, quarantined, evacuating},
          {Component::pcie, FaultKind::uncorrected_error, watch, quarantined},
          {Component::disk, FaultKind::io_error, watch, watch},
          {Component::filesystem, FaultKind::io_error, watch, quarantined},
          {Component::bmc, FaultKind::log_full, watch, watch},
          {Component::power, FaultKind::other, healthy, healthy},
      }));
  JudgedHost host;
  FaultEvent event{component, "it", kind, "0", "text", true};
  const auto log = [&] { host.bmc.events = {event}; };
  CHECK(host.run(50, log) <= watch);
  event.old = false;
  CHECK(host.run(5, log) == healthy);
  event.id = "1";
  CHECK(host.run(5, log) == first);
  CHECK(host.run(2, [&] {
    event.id += "1";
    log();
  }) == third);
  host.run(1);
  host.judge.clear(host.now.wall);
  CHECK(host.run(5, log) == healthy);
}

TEST_CASE("a_flood_of_corrected_errors_does_not_bring_an_old_entry_back", "[errors]") {
  JudgedHost host;
  FaultEvent grave{Component::memory, "", FaultKind::uncorrected_error, "grave", "", true};
  host.bmc.events = {grave};
  int id = 0;
  host.run(40, [&] {
    while (host.bmc.events.size() < kMaxSampleEvents)
      host.bmc.events.push_back(
          {Component::pcie, "", FaultKind::corrected_error, std::to_string(++id)});
  });
  grave.old = false;
  host.bmc.events = {grave};
  CHECK(host.run(5) == watch);
}

TEST_CASE("lasting_throttling_is_watched", "[errors]") {
  JudgedHost host;
  host.kernel.parts.push_back(
      working(Component::cpu, "package 0", Need::essential, {{metric::kThrottles, 900}}));
  CHECK(host.run(8, [&] { host.value("package 0") += 9; }) == healthy);
  CHECK(host.run(20, [&] { host.value("package 0") += 9; }) == watch);
  CHECK(host.gravest().load_related);
}

}  // namespace wardom::core::judged
