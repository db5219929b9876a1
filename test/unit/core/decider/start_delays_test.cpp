#include "libha/core/decider/start_delays.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

TEST_CASE("late_writes_are_waited_for_unless_the_machine_has_stopped", "[start_delays]") {
  Cluster c;
  StartDelays delays{c.evidence, c.board, c.liveness};
  delays.on_ready(own_volume());
  c.give(kPeer, held_guest(1));
  SECTION("power-off, reset or reboot") {
    auto last = slot(kPeer, 1);
    std::get<Slot>(last.content).resets = true;
    c.evidence.on_slot(last, at(0), at(0));
    c.bury(kPeer, GENERATE(Proof::power_off, Proof::lease_expired, Proof::rebooted));
    // The storage has only just begun to answer.
    for (std::int64_t ms = 0; ms <= 11'000; ms += 1000) c.evidence.on_own_heartbeat(at(ms));
    SECTION("soon") {
      CHECK(delays.writes_may_land(c.facts(1), at(9000)));
      CHECK(delays.awaits_drain());
      delays.begin_round(at(11'000));
      CHECK_FALSE(delays.awaits_drain());
    }
    SECTION("later") { CHECK_FALSE(delays.writes_may_land(c.facts(1), at(11'000))); }
    SECTION("with L_late_after_off") {
      c.evidence.set_late_after_off(seconds{3});
      CHECK(delays.writes_may_land(c.facts(1), at(11'000)));
      CHECK_FALSE(delays.writes_may_land(c.facts(1), at(14'100)));
    }
  }
  SECTION("lease-expired of a host that may stay up") {
    c.evidence.on_slot(slot(kPeer, 1), at(0), at(0));
    c.bury(kPeer, Proof::lease_expired);
    const auto end = at(500) + late_wait(delays.late_writes());
    CHECK(delays.writes_may_land(c.facts(1), at(500)));
    CHECK(delays.next_expiry() == end);
    CHECK_FALSE(delays.take_expired(at(10'500)));
    CHECK(delays.take_expired(end));
    CHECK_FALSE(delays.writes_may_land(c.facts(1), end));
    CHECK_FALSE(delays.take_expired(end));
  }
  SECTION("power-off of a later boot") {
    c.cell.change().verdicts.push_back(verdict_on(kPeer, Proof::power_off, 6));
    c.store(0);
    CHECK(delays.writes_may_land(c.facts(1), at(0)));
  }
}

TEST_CASE("after_a_total_outage_guests_give_way_to_higher_priorities", "[start_delays]") {
  Cluster c;
  StartDelays delays{c.evidence, c.board, c.liveness};
  c.evidence.on_own_heartbeat(at(0));
  c.give(kPeer, held_guest(1));
  c.give(kThird, held_guest(2, 7));
  c.bury(kPeer, Proof::rebooted);
  c.bury(kThird, Proof::lease_expired);
  delays.begin_round(at(0));
  CHECK(delays.gives_way(*c.facts(1).newest(), at(0)));
  CHECK_FALSE(delays.gives_way(*c.facts(2).newest(), at(0)));
  CHECK(delays.given_way_to() == 7);
  delays.begin_round(at(11'000));
  CHECK_FALSE(delays.gives_way(*c.facts(1).newest(), at(11'000)));
  CHECK_FALSE(delays.given_way_to());
}
