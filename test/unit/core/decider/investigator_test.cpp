#include "libha/core/decider/investigator.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

// Host 2 holds a guest and falls silent at 0 ms; its inquiry is open since 2000 ms.
struct Investigation : Cluster {
  Fencing fencing{evidence, board, false};
  StorageFencer storage{evidence, board, cell, liveness};
  Investigator investigator{evidence, board, cell, liveness, fencing, storage, {}};
  Authority authority{true, true, kNoHost};

  Investigation() {
    hear(kPeer, 0);
    evidence.on_power(kPeer, Power::on, "", at(0), at(0));
    give(kPeer, held_guest(1));
    miss(kPeer, 2000);
    REQUIRE(investigate(2000).empty());
  }
  std::vector<Investigator::Death> investigate(std::int64_t ms) {
    hear(kThird, ms);
    return investigator.investigate_members(authority, turn(ms));
  }
  void bmc_reads(Power power, std::int64_t ms) {
    evidence.on_power(kPeer, power, "", at(ms), at(ms));
    investigator.on_power({last_ticket, kPeer, power, ""}, turn(ms));
  }
};

}  // namespace

TEST_CASE("a_silent_hosts_bmc_is_polled_one_request_at_a_time", "[investigator]") {
  Investigation c;
  CHECK(c.orders.ask_power.size() == 1);
  c.investigate(2100);
  CHECK(c.orders.ask_power.empty());
  CHECK(c.investigator.next_deadline() == at(2000) + 2 * Timing{}.bmc_timeout);
  c.hear(kPeer, 2200);
  c.investigate(2200);
  CHECK(c.noted("inquiry ended"));
  CHECK(c.investigator.inquiries().empty());
}

TEST_CASE("a_silent_host_with_power_is_switched_off_after_the_decisions_are_read",
          "[investigator]") {
  Investigation c;
  c.bmc_reads(Power::on, 2010);
  c.investigate(2010);
  CHECK(c.orders.switch_off.empty());
  c.read_all(2020);
  c.investigate(2020);
  CHECK(c.noted("timing.power_off_after"));
  CHECK(c.orders.switch_off.empty());
  c.miss(kPeer, 3200);
  CHECK(c.investigate(3200).empty());
  REQUIRE(c.orders.switch_off.size() == 1);
  CHECK(c.orders.switch_off[0].host == kPeer);
}

TEST_CASE("a_verdict_needs_proof_authority_and_a_settled_decision", "[investigator]") {
  Investigation c;
  const auto recovery = c.investigator.inquiries().at(kPeer).recovery;
  c.bmc_reads(Power::off, 2010);
  CHECK(c.investigate(2100).empty());
  c.bmc_reads(Power::off, 2110);
  SECTION("catching up") { c.authority.deciding = false; }
  SECTION("disarmed") { c.authority.armed = false; }
  SECTION("a write is under way") { c.cell.change(); }
  CHECK(c.investigate(2200).empty());

  c.authority = {true, true, kNoHost};
  c.store(2300);
  const auto deaths = c.investigate(2300);
  REQUIRE(deaths.size() == 1);
  CHECK(deaths[0].recovery == recovery);
  CHECK(c.cell.wanted().verdicts.at(0).proof == Proof::power_off);
}

TEST_CASE("a_candidate_investigates_only_the_lock_owner", "[investigator]") {
  Investigation c;
  LockView lock;
  lock.owner = GENERATE(kPeer, kThird);
  lock.asks = true;
  c.investigator.investigate_owner(lock, {false, true, lock.owner}, c.turn(2100));
  CHECK(c.investigator.inquiries().contains(kPeer) == (lock.owner == kPeer));
}

TEST_CASE("a_released_boot_gets_its_verdict_while_it_is_heard", "[investigator]") {
  Investigation c;
  auto released = beat(kThird, Link::mgmt, 1000);
  released.released = true;
  c.evidence.on_beat(released, at(2100));
  CHECK(c.investigator.pronounce_ended_boots(false, c.turn(2100)).empty());
  CHECK(c.investigator.pronounce_ended_boots(true, c.turn(2100)).size() == 1);
  CHECK(c.cell.wanted().verdicts.at(0).proof == Proof::released);
}

TEST_CASE("a_power_off_at_the_outlets_stays_allowed_only_while_nothing_objects", "[investigator]") {
  Investigation c;
  c.evidence.expect_outlets(kPeer, {{"a:2"}});
  c.bmc_reads(Power::unknown, 2010);
  c.evidence.on_outlets(kPeer, 0, {{}, OutletState::on, {}}, at(2010), at(2010));
  c.read_all(2020);
  c.investigate(2020);
  c.miss(kPeer, 3200);
  c.investigate(3200);
  REQUIRE(c.orders.outlets.size() == 1);
  c.investigate(3250);
  CHECK_FALSE(c.investigator.inquiries().at(kPeer).outlets_barred);
  SECTION("disarmed") { c.authority.armed = false; }
  SECTION("the outlets of another host have hit it") {
    c.evidence.expect_outlets(kThird, {{"a:3"}});
    c.evidence.set_silenced(kThird, kPeer, 1);
  }
  c.investigate(3300);
  CHECK(c.investigator.inquiries().at(kPeer).outlets_barred);
}
