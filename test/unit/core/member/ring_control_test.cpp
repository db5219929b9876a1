#include "libha/core/member/ring_control.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

// Host 3 was heard last at 0 and is still in the ring; host 2 lives and decides.
struct RingRig : MemberRig {
  RingControl ring{evidence, board, election.membership(), true};

  RingRig() {
    join();
    hear(kThird, 0);
    ring.on_quorum({true, settings.members}, turn(0));
  }
  void tick(std::int64_t ms, HostId decider_host = kPeer, bool stopping = false) {
    hear(kPeer, ms);
    ring.tick(decider_host, stopping, turn(ms));
  }
};

}  // namespace

TEST_CASE("a_ring_with_a_dead_host_is_hurried_and_formed_once") {
  RingRig rig;
  rig.tick(900);
  CHECK(rig.orders.empty());
  rig.store_verdict(kThird);
  rig.tick(1000);
  CHECK(rig.orders.hurries.at(0).hurry);
  CHECK(rig.orders.form_ring.at(0).silent == seconds{1});
  rig.tick(1100);
  CHECK(rig.orders.empty());
  rig.tick(10'000);
  CHECK_FALSE(rig.orders.hurries.at(0).hurry);
}

TEST_CASE("a_ring_is_left_alone_unless_hurrying_is_configured") {
  RingRig rig;
  RingControl plain{rig.evidence, rig.board, rig.election.membership(), rig.settings.hurry_ring};
  rig.store_verdict(kThird);
  rig.hear(kPeer, 1000);
  plain.tick(kPeer, false, rig.turn(1000));
  CHECK(rig.orders.empty());
}

TEST_CASE("a_released_host_keeps_its_place_in_the_ring") {
  RingRig rig;
  rig.store_verdict(kThird, Proof::released);
  rig.tick(1000);
  CHECK(rig.orders.empty());
}

TEST_CASE("a_ring_is_hurried_but_not_formed_here") {
  RingRig rig;
  rig.store_verdict(kThird);
  SECTION("by the decider while another host lives") { rig.tick(1000, kSelf); }
  SECTION("while nobody decides") { rig.tick(1000, kNoHost); }
  SECTION("while this host stops") { rig.tick(1000, kPeer, true); }
  SECTION("with a node that is no member") {
    rig.ring.on_quorum({true, {kSelf, kPeer, kThird, HostId{9}}}, rig.turn(0));
    rig.tick(1000);
  }
  CHECK(rig.orders.hurries.size() == 1);
  CHECK(rig.orders.form_ring.empty());
}

}  // namespace wardom::core::sample
