#include "libha/core/lock/ballot_writer.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

TEST_CASE("a_ballot_write_is_answered_by_its_own_ticket", "[ballot_writer]") {
  Turns t;
  BallotWriter writer{Timing{}};
  writer.write({}, t.turn(0));
  const auto ticket = t.orders.ballots.at(0).ticket;
  CHECK_FALSE(writer.on_written({ticket.next(), {}, true, Sequence{9}, ""}, at(1)));
  CHECK(writer.busy());
  CHECK(writer.on_written({ticket, {}, true, Sequence{4}, ""}, at(1)));
  CHECK_FALSE(writer.busy());
  CHECK(writer.sequence() == Sequence{4});
}

TEST_CASE("an_old_ballot_is_upgraded_until_that_is_acknowledged", "[ballot_writer]") {
  Turns t;
  BallotWriter writer{Timing{}};
  const auto upgrades = [&](std::int64_t ms) {
    writer.upgrade({}, t.turn(ms));
    return !t.orders.ballots.empty();
  };
  writer.set_domain_level(Level{2});
  CHECK_FALSE(upgrades(0));  // never written
  writer.on_loaded(kFirstLevel, Sequence{3});
  REQUIRE(upgrades(0));
  CHECK_FALSE(writer.on_written({t.last_ticket, {}, false, {}, "EIO"}, at(0)));
  CHECK_FALSE(upgrades(1));
  REQUIRE(upgrades(1000));
  CHECK_FALSE(writer.on_written({t.last_ticket, {}, true, Sequence{4}, ""}, at(1000)));
  CHECK_FALSE(upgrades(2000));
}
