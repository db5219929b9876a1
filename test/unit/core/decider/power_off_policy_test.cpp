#include "libha/core/decider/power_off_policy.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

// Host 2 holds a guest and has been silent since 0 ms; it is 4000 ms now.
struct SilentPeer : Cluster {
  PowerOffPolicy policy{
      evidence, board, cell, liveness, {{kPeer, {"rack-a"}}, {kThird, {"rack-a"}}}};
  Inquiry inquiry;
  Authority authority{true, true, kNoHost};

  SilentPeer() {
    hear(kPeer, 0);
    hear(kThird, 0);
    miss(kPeer, 4000);
    inquiry.seen_alive = true;
    inquiry.since = at(1000);
    give(kPeer, held_guest(1), 4000);
  }
  std::string objection(bool requested = false) const {
    return policy.objection(kPeer, inquiry, requested, authority, at(4000));
  }
};

}  // namespace

TEST_CASE("doubts_about_a_silence_do_not_hold_back_a_fence_request", "[power_off_policy]") {
  SilentPeer c;
  c.hear(kThird, 4000);
  REQUIRE(c.objection().empty());
  std::string expected;
  SECTION("never seen alive") {
    c.inquiry.seen_alive = false;
    expected = "may be booting";
  }
  SECTION("without guests") {
    c.tables.clear();
    c.read_all(4000);
    expected = "owns no guest";
  }
  SECTION("still in the ring") {
    c.evidence.on_quorum(true, {kSelf, kPeer, kThird});
    expected = "corosync still counts it";
  }
  SECTION("after two other power-offs") {
    c.policy.count_power_off(HostId{7}, at(0));
    c.policy.count_power_off(HostId{8}, at(0));
    expected = "2 other hosts were powered off";
  }
  CHECK_THAT(c.objection(), Catch::Contains(expected));
  CHECK(c.objection(true).empty());
}

TEST_CASE("some_objections_hold_back_a_fence_request_too", "[power_off_policy]") {
  SilentPeer c;
  REQUIRE(c.objection(true).empty());
  SECTION("disarmed") { c.authority.armed = false; }
  SECTION("decisions not read since the inquiry began") { c.inquiry.since = at(4001); }
  SECTION("a lying BMC") { c.evidence.on_lying_bmc({kPeer, 5}); }
  SECTION("too many tries") { c.inquiry.off_tries = kPowerOffTriesAtMost; }
  CHECK_FALSE(c.objection(true).empty());
}

TEST_CASE("hosts_that_fall_silent_together_are_spared_for_a_while", "[power_off_policy]") {
  SilentPeer c;
  CHECK_THAT(c.objection(), Catch::Contains("at once") && Catch::Contains("rack-a"));
  c.inquiry.since = at(4000) - kStormHold;
  CHECK(c.objection().empty());
}

TEST_CASE("a_host_that_returns_with_a_new_wardomd_does_not_end_a_common_silence",
          "[power_off_policy]") {
  SilentPeer c;
  c.miss(kThird, 3500);
  const auto heartbeat = [&] {
    c.evidence.on_slot(slot(kThird, ++c.sequence), at(3900), at(3900));
  };
  const bool keeper_first = GENERATE(false, true);
  if (keeper_first) heartbeat();
  for (const Link link : {Link::mgmt, Link::storage}) {
    auto anew = beat(kThird, link, 1);
    ++anew.run;
    c.evidence.on_beat(anew, at(3900));
  }
  if (!keeper_first) heartbeat();
  CHECK_THAT(c.objection(), Catch::Contains("at once"));
}

TEST_CASE("the_lock_owners_death_is_awaited_without_guests", "[power_off_policy]") {
  SilentPeer c;
  CHECK_FALSE(c.policy.death_awaited(kThird, c.authority));
  c.authority.awaited_owner = kThird;
  CHECK(c.policy.death_awaited(kThird, c.authority));
}
