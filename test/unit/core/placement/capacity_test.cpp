#include "libha/core/placement/capacity.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"
#include "libha/core/migration/planner.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

struct CapacityCluster : Cluster {
  Capacity capacity{evidence, board, cell, liveness, {}};

  CapacityCluster() {
    hear(kPeer, 0);
    hear(kThird, 0);
    give(kPeer, held_guest(1));
  }
};

}  // namespace

TEST_CASE("a_host_is_fit_while_it_is_heard_and_in_service", "[capacity]") {
  CapacityCluster c;
  CHECK(c.capacity.fit_hosts(at(0)).size() == 2);
  CHECK(c.capacity.fit_hosts(at(5000)).empty());
  c.tables[kThird].maintenance = Maintenance{};
  c.read_all(0);
  CHECK(c.capacity.fit_hosts(at(0)).size() == 1);
  CHECK(c.capacity.fit_hosts(at(0), true).size() == 2);
}

TEST_CASE("the_own_host_is_fit_only_while_libvirt_answers", "[capacity]") {
  CapacityCluster c;
  c.evidence.on_slot(slot(kSelf, 1), at(0), at(0));
  CHECK(c.capacity.fit_hosts(at(0)).front().host == kPeer);
  c.capacity.set_hypervisor_ok(true);
  CHECK(c.capacity.fit_hosts(at(0)).front().host == kSelf);
}

TEST_CASE("a_guest_migrates_to_another_host_with_room", "[capacity]") {
  CapacityCluster c;
  const MigrationPlanner planner(c.evidence, c.board, c.capacity, {});
  const auto guest = held_guest(1);
  CHECK(planner.plan({guest, kPeer}, at(0)).best() == kThird);
  CHECK(planner.plan({guest, kPeer, MigrationCause::command, kPeer}, at(0)).targets.empty());
  c.hear(kThird, 10, 600);
  CHECK(planner.plan({guest, kPeer}, at(10)).targets.empty());
}

TEST_CASE("unwritten_assignments_count_only_on_the_decider", "[capacity]") {
  CapacityCluster c;
  Assignment assignment;
  assignment.guest = guest_id(1);
  assignment.target = kThird;
  c.cell.change().assignments.push_back(assignment);
  CHECK(c.capacity.candidates(at(0)).back().promised_mib == 0);
  c.capacity.set_deciding(true);
  CHECK(c.capacity.candidates(at(0)).back().promised_mib == need_mib(held_guest(1).memory_kib));
}

TEST_CASE("a_failover_check_leaves_out_pacemakers_guests", "[capacity]") {
  CapacityCluster c;
  auto managed = held_guest(2);
  managed.manager = Manager::pacemaker;
  c.give(kPeer, managed);
  const auto foreseen = c.capacity.foresee({kPeer}, at(0));
  REQUIRE(foreseen.size() == 1);
  CHECK(foreseen[0].place.guest == guest_id(1));
  CHECK(foreseen[0].place.target == kThird);
}

namespace {

HostDemand demand_of(HostId host, const std::map<std::uint8_t, std::uint32_t>& cpu) {
  HostDemand told{host};
  for (const auto& [guest, used] : cpu) told.guests.push_back({guest_id(guest), {used}});
  told.interval = std::chrono::seconds{1};
  return told;
}

}  // namespace

TEST_CASE("a_guest_that_has_just_arrived_counts_as_busy", "[capacity]") {
  CapacityCluster c;
  c.capacity.observe(at(0));
  CHECK(c.capacity.candidates(at(0)).front().promised_cpu == 0);
  auto moved = held_guest(1);
  moved.generation = Generation{2};
  c.tables[kPeer].guests.clear();
  c.give(kThird, moved);
  c.capacity.observe(at(0));
  CHECK(c.capacity.candidates(at(0)).back().promised_cpu == kWholeCpu);
  c.hear(kThird, 60'000);
  CHECK(c.capacity.candidates(at(60'000)).back().promised_cpu == 0);
}

TEST_CASE("guests_are_placed_by_what_they_and_the_hosts_have_used", "[capacity]") {
  CapacityCluster c;
  for (std::uint8_t guest = 2; guest <= 4; ++guest) c.give(kSelf, held_guest(guest));
  c.capacity.on_demand(demand_of(kSelf, {{2, 900}, {3, 300}, {4, 300}}), at(0));
  // The figures of a dead host count however old they are.
  for (const HostId host : {kPeer, kThird}) c.hear(host, 9000);
  c.capacity.on_demand(demand_of(kPeer, {{1, 400}}), at(9000));
  c.capacity.on_demand(demand_of(kThird, {}), at(9000));
  const auto foreseen = c.capacity.foresee({kSelf}, at(9000));
  REQUIRE(foreseen.size() == 3);
  CHECK(foreseen[0].place.target == kThird);
  CHECK(foreseen[0].place.why ==
        "lowest CPU load (112 permille) of the 2 hosts that can take it, by measured use");
  CHECK(foreseen[1].place.target == kPeer);
  CHECK(foreseen[2].place.target == kPeer);
  c.hear(kPeer, 20'000);
  CHECK_FALSE(c.capacity.candidates(at(20'000)).front().cpu_demand);
}

TEST_CASE("spare_room_is_that_for_the_deaths_to_tolerate", "[capacity]") {
  CapacityCluster c;
  CHECK(c.capacity.has_spare_room({kSelf}, at(0)));
  const Capacity stricter{c.evidence, c.board, c.cell, c.liveness, {{.tolerate = 2}}};
  CHECK(stricter.has_spare_room({kSelf}, at(0)));
  const Capacity strictest{c.evidence, c.board, c.cell, c.liveness, {{.tolerate = 3}}};
  CHECK_FALSE(strictest.has_spare_room({kSelf}, at(0)));
  c.hear(kThird, 10, 1000);
  CHECK_FALSE(c.capacity.has_spare_room({kSelf}, at(10)));
}
