#include "libha/core/decider/health_ruler.hpp"

#include <catch2/catch.hpp>
#include <cstdint>

#include "core/decider_samples.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/migration/planner.hpp"

namespace wardom::core::sample {
namespace {

// Every host's mode is `act`, and host 2, with one guest, has a supply that fails.
struct RulerCluster : Cluster {
  Capacity capacity{evidence, board, cell, liveness, {}};
  Assignments assignments{evidence, board, cell, liveness};
  StartDelays delays{evidence, board, liveness};
  Scheduler scheduler{evidence, board, cell, liveness, capacity, assignments, delays};
  HealthRuler ruler{board, cell, liveness, capacity, scheduler, {HealthMode::act}};
  MigrationPlanner planner{evidence, board, capacity, {}};
  bool inquires{false};

  RulerCluster() {
    cell.change().level = kSecondLevel;
    for (const HostId host : evidence.members()) tables[host].health = {HealthMode::act, true};
    tables[kPeer].health->causes = {
        {Component::power, HealthState::evacuating, false, false, false, 0, "PSU 2 is lost"}};
    tables[kPeer].guests = {held_guest(1)};
    capacity.set_deciding(true);
    capacity.set_hypervisor_ok(true);
    auto own = slot(kSelf, 1);
    std::get<Slot>(own.content).load = {0, 8, 8192, 8192};
    evidence.on_slot(own, at(0), at(0));
    store(0);
  }
  const HealthRuling& rule(std::int64_t ms, bool written_anyway = false,
                           std::uint64_t free_mib = 8192) {
    hear(kPeer, ms);
    hear(kThird, ms, free_mib);
    read_all(ms);
    ruler.tick(written_anyway, inquires, turn(ms));
    return cell.wanted().health;
  }
};

}  // namespace

TEST_CASE_METHOD(RulerCluster, "a_ruling_is_written_and_told_once", "[health_ruler]") {
  CHECK(rule(0).state_in_force(kPeer) == HealthState::evacuating);
  CHECK(noted("is being evacuated, and its guests leave it live: PSU 2 is lost"));
  CHECK(capacity.candidates(at(0)).at(1).being_emptied);
  store(0);
  CHECK(planner.illness(kThird, kPeer, MigrationCause::command) == Exclusion::Reason::evacuating);
  CHECK_FALSE(planner.illness(kThird, kPeer, MigrationCause::pacemaker));
  ruler.on_takeover();
  rule(100);
  CHECK(cell.settled());
  CHECK(orders.notes.empty());
}

TEST_CASE_METHOD(RulerCluster, "advice_changes_no_placement", "[health_ruler]") {
  tables[kThird].health.reset();
  CHECK(rule(0).cautious == kThird);
  CHECK(noted("would be evacuated"));
  CHECK_FALSE(capacity.candidates(at(0)).at(1).quarantined);
}

TEST_CASE_METHOD(RulerCluster, "a_lack_of_room_is_looked_at_again_later", "[health_ruler]") {
  CHECK(rule(0, false, 1000).hosts.at(0).brake == HealthBrake::no_room);
  CHECK(capacity.candidates(at(0)).at(1).quarantined);
  CHECK(rule(5000).hosts.at(0).brake == HealthBrake::no_room);
  CHECK(rule(10000).hosts.at(0).state == HealthState::evacuating);
}

TEST_CASE_METHOD(RulerCluster, "in_a_recovery_a_ruling_waits_for_another_write", "[health_ruler]") {
  cell.change().assignments.emplace_back().cause = Cause::verdict;
  store(0);
  CHECK(rule(0).hosts.empty());
  CHECK(rule(29000).hosts.empty());
  const auto& ruling = GENERATE(false, true) ? rule(29100, true) : rule(30000);
  CHECK(ruling.pause == HealthPause::recovery);
  CHECK(ruling.hosts.at(0).state == HealthState::quarantined);
}

TEST_CASE_METHOD(RulerCluster, "the_room_is_not_checked_in_a_short_inquiry", "[health_ruler]") {
  inquires = true;
  CHECK(rule(0, true).hosts.at(0).brake == HealthBrake::paused);
  rule(100);
  CHECK(rule(29000, true).hosts.at(0).brake == HealthBrake::paused);
  inquires = GENERATE(false, true);
  CHECK(rule(inquires ? 30100 : 29100).hosts.at(0).state == HealthState::evacuating);
}

TEST_CASE_METHOD(RulerCluster, "one_host_has_its_room_checked_in_a_tick", "[health_ruler]") {
  tables[kThird].health = tables[kPeer].health;
  tables[kThird].maintenance = Maintenance{};
  CHECK(rule(0).hosts.at(0).brake == HealthBrake::no_room);
  CHECK(noted(
      "fewer than two other hosts are fit (in maintenance, being evacuated or dead: host 3)"));
  CHECK(cell.wanted().health.hosts.at(1).brake == HealthBrake::paused);
  CHECK(rule(100).hosts.at(1).state == HealthState::evacuating);
}

TEST_CASE_METHOD(RulerCluster, "empty_hosts_that_fall_ill_together_count", "[health_ruler]") {
  tables[kThird].health = tables[kPeer].health;
  rule(0);
  CHECK(rule(100).hosts.at(0).brake == HealthBrake::too_many);
}

TEST_CASE_METHOD(RulerCluster, "a_failed_guest_may_restart_on_an_emptied_host", "[health_ruler]") {
  rule(0);
  auto guest = held_guest(2);
  guest.rules.avoid = {kSelf};
  store(0);
  CHECK(planner.plan({guest, kThird}, at(0)).targets.empty());
  CHECK(capacity.can_restart_elsewhere(guest, kThird, at(0)));
}

}  // namespace wardom::core::sample
