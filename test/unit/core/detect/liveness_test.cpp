#include "libha/core/detect/liveness.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

TEST_CASE("an_unwritten_verdict_condemns_a_host_but_ends_no_claim", "[liveness]") {
  Cluster c;
  c.hear(kPeer, 0);
  c.give(kPeer, held_guest(1));
  CHECK(c.liveness.judgement(kPeer, at(0)).state == HostState::alive);
  c.cell.change().verdicts.push_back(verdict_on(kPeer));
  CHECK(c.liveness.judgement(kPeer, at(0)).state == HostState::dead);
  CHECK(c.liveness.owned(c.facts(1)));
  CHECK_FALSE(c.liveness.needs_host(c.facts(1)));
  c.store(10);
  CHECK(c.liveness.needs_host(c.facts(1)));
}

TEST_CASE("a_verdict_covers_earlier_boots_and_spares_later_ones", "[liveness]") {
  Cluster c;
  c.cell.change().verdicts.push_back(verdict_on(kPeer));
  CHECK(c.liveness.declared_dead(kPeer, boot(4)));
  CHECK_FALSE(c.liveness.declared_dead(kPeer, boot(6)));
  c.evidence.on_beat(beat(kPeer, Link::mgmt, 1, 6), at(0));
  CHECK_FALSE(c.liveness.condemned(kPeer));
}

TEST_CASE("stopped_guests_and_pacemakers_need_no_host", "[liveness]") {
  Cluster c;
  auto entry = held_guest(1);
  SECTION("stopped") { entry.wanted = Wanted::stopped; }
  SECTION("managed by Pacemaker") { entry.manager = Manager::pacemaker; }
  c.give(kPeer, entry);
  c.bury(kPeer);
  CHECK_FALSE(c.liveness.owned(c.facts(1)));
  CHECK_FALSE(c.liveness.needs_host(c.facts(1)));
}

TEST_CASE("a_restarted_daemon_or_host_is_not_the_one_that_was_named", "[liveness]") {
  Cluster c;
  auto heard = beat(kPeer, Link::mgmt, 1);
  heard.epoch = DaemonEpoch{2};
  c.evidence.on_beat(heard, at(0));
  CHECK(c.liveness.is_current(kPeer, boot(5), DaemonEpoch{2}));
  CHECK_FALSE(c.liveness.is_current(kPeer, boot(5), DaemonEpoch{1}));
  CHECK_FALSE(c.liveness.is_current(kPeer, boot(4), DaemonEpoch{2}));
  CHECK_FALSE(c.liveness.is_current(HostId{9}, boot(5), DaemonEpoch{2}));
}
