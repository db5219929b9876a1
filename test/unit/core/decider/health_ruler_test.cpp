#include "libha/core/decider/health_ruler.hpp"

#include <catch2/catch.hpp>
#include <cstdint>

#include "core/decider_samples.hpp"
#include "libha/core/base/second_level.hpp"

namespace wardom::core::sample {
namespace {

// Every host's mode is `act`, and host 2, with one guest, has a supply that fails.
struct RulerCluster : Cluster {
  Capacity capacity{evidence, board, cell, liveness, {}};
  Assignments assignments{evidence, board, cell, liveness};
  StartDelays delays{evidence, board, liveness};
  Scheduler scheduler{evidence, board, cell, liveness, capacity, assignments, delays};
  HealthRuler ruler{board, cell, liveness, capacity, scheduler, {HealthMode::act}};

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
    ruler.tick(written_anyway, false, turn(ms));
    return cell.wanted().health;
  }
};

}  // namespace

TEST_CASE_METHOD(RulerCluster, "a_ruling_is_written_and_told_once", "[health_ruler]") {
  CHECK(rule(0).state_in_force(kPeer) == HealthState::evacuating);
  CHECK(noted("is evacuated, and its guests leave it live: PSU 2 is lost"));
  CHECK(capacity.candidates(at(0)).at(1).being_emptied);
  CHECK(capacity.way_out(held_guest(2), kThird, kPeer, at(0)).target == kNoHost);
  store(0);
  ruler.on_takeover();
  rule(100);
  CHECK(cell.settled());
  CHECK(orders.notes.empty());
}

TEST_CASE_METHOD(RulerCluster, "advice_changes_no_placement", "[health_ruler]") {
  tables[kThird].health.reset();
  CHECK(rule(0).cautious == kThird);
  CHECK(noted("would be evacuated"));
  CHECK_FALSE(capacity.candidates(at(0)).at(1).last_choice);
}

TEST_CASE_METHOD(RulerCluster, "a_lack_of_room_is_looked_at_again_later", "[health_ruler]") {
  CHECK(rule(0, false, 1000).hosts.at(0).brake == HealthBrake::no_room);
  CHECK(capacity.candidates(at(0)).at(1).last_choice);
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

}  // namespace wardom::core::sample
