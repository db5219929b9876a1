#include "libha/core/decider/format_upgrade.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

TEST_CASE("the_level_rises_when_every_host_supports_it", "[format_upgrade]") {
  Cluster c;
  const Levels newer{kFirstLevel, Level{2}};
  FormatUpgrade upgrade{c.evidence, c.board, c.cell, newer};
  for (HostId host : {kSelf, kPeer, kThird}) {
    upgrade.raise(true, c.turn(0));
    CHECK(c.cell.wanted().level == kFirstLevel);
    auto seen = slot(host, 1);
    seen.speaks = newer;
    c.evidence.on_slot(seen, at(0), at(0));
  }
  upgrade.raise(false, c.turn(0));
  CHECK(c.cell.wanted().level == kFirstLevel);
  upgrade.raise(true, c.turn(0));
  CHECK(c.cell.wanted().level == Level{2});
  CHECK_FALSE(upgrade.can_rise());
}

TEST_CASE("only_a_superseded_decision_is_rewritten_in_the_new_level", "[format_upgrade]") {
  Cluster c;
  FormatUpgrade upgrade{c.evidence, c.board, c.cell, {kFirstLevel, Level{2}}};
  const auto rewrites = [&](std::uint64_t lock, std::int64_t ms) {
    upgrade.rewrite_old_decision({}, LockVersion{lock}, c.turn(ms));
    return !c.orders.decisions.empty();
  };
  c.decisions[kPeer].level = Level{2};
  c.store(0);
  CHECK_FALSE(rewrites(1, 0));
  REQUIRE(rewrites(2, 0));
  CHECK(c.orders.decisions[0].decision.level == Level{2});
  CHECK_FALSE(rewrites(2, 10));
  CHECK(upgrade.on_written({c.last_ticket, {}, false, {}, "EIO"}, at(20)));
  CHECK_FALSE(rewrites(2, 30));
  CHECK(rewrites(2, 6000));
}
