#include "libha/core/placement/capacity.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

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

TEST_CASE("a_way_out_leads_to_another_host_with_room", "[capacity]") {
  CapacityCluster c;
  CHECK(c.capacity.way_out(held_guest(1), kPeer, kNoHost, at(0)).target == kThird);
  CHECK(c.capacity.way_out(held_guest(1), kPeer, kPeer, at(0)).target == kNoHost);
  c.hear(kThird, 10, 600);
  CHECK(c.capacity.way_out(held_guest(1), kPeer, kNoHost, at(10)).target == kNoHost);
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
