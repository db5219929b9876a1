#include "libha/core/member/shutdown.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

struct ShutdownRig : MemberRig {
  Shutdown shutdown{settings, domain_lock, quorum, target, lease};

  ShutdownRig() { join(); }
  void load_table() {
    read_empty_records(0);
    target.tick(true, std::nullopt, turn(0));
  }
};

}  // namespace

TEST_CASE("a_daemon_without_guests_announces_that_it_leaves_with_three_beats") {
  ShutdownRig rig;
  rig.shutdown.on_daemon_stops({}, 10, rig.turn(0));
  rig.shutdown.tick(10, rig.turn(0));
  CHECK(rig.shutdown.restarting());  // its table may still show guests
  CHECK_FALSE(rig.shutdown.leaving());

  rig.load_table();
  rig.shutdown.tick(12, rig.turn(200));
  CHECK(rig.shutdown.leaving());
  CHECK_FALSE(rig.shutdown.restarting());
  CHECK_FALSE(rig.shutdown.announced(14));
  CHECK(rig.shutdown.announced(15));
}

TEST_CASE("a_daemon_with_a_guest_announces_only_a_restart") {
  ShutdownRig rig;
  GuestEntry entry;
  entry.guest.bytes[0] = 1;
  entry.xml = "<domain/>";
  entry.phase = GuestPhase::holding;
  entry.holder = boot(5);
  rig.store(Region::table, kSelf, HostTable{{entry}});
  rig.target.tick(true, std::nullopt, rig.turn(0));
  REQUIRE(rig.target.loaded());
  REQUIRE_FALSE(rig.target.busy());
  rig.shutdown.on_daemon_stops({}, 0, rig.turn(0));
  rig.shutdown.tick(0, rig.turn(0));
  CHECK_FALSE(rig.shutdown.leaving());
  CHECK(rig.shutdown.restarting());
  CHECK(rig.shutdown.announced(3));
  CHECK_FALSE(rig.shutdown.hands_over(at(0)));
}

TEST_CASE("a_host_that_stops_reports_it_once_and_does_not_leave_before_its_daemon") {
  ShutdownRig rig;
  rig.load_table();
  rig.shutdown.on_host_stops(rig.turn(0));
  CHECK(rig.noted("this host shuts down"));
  rig.shutdown.tick(100, rig.turn(0));
  CHECK(rig.shutdown.begun());
  CHECK_FALSE(rig.shutdown.leaving());
  CHECK_FALSE(rig.shutdown.announced(100));
  rig.shutdown.on_daemon_stops({true}, 100, rig.turn(1));
  CHECK(rig.orders.notes.empty());
}

}  // namespace wardom::core::sample
