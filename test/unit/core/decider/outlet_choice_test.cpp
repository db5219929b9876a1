#include "libha/core/decider/outlet_choice.hpp"

#include <catch2/catch.hpp>

#include "core/outlet_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

// The inquiry is open since 400 ms, and the second set reads on.
struct OutletChoice : FedCluster {
  Inquiry inquiry;
  OutletChoice() {
    inquiry.since = at(400);
    set_reads(1, OutletState::on, 500);
  }
  // -1: none.
  int chosen(std::int64_t ms, bool bmc_usable = true) const {
    const auto set = outlets_to_switch(peer(), inquiry, bmc_usable, Timing{}, at(ms));
    return set ? static_cast<int>(*set) : -1;
  }
};

}  // namespace

TEST_CASE("a_silent_bmc_delays_the_outlets_by_a_second", "[outlets]") {
  OutletChoice c;
  c.bmc_reads(Power::on, 0);
  c.set_reads(0, OutletState::on, 500);
  CHECK(c.chosen(1399) == -1);
  CHECK(c.chosen(1400) == 0);
}

TEST_CASE("a_bmc_that_reads_on_has_its_turn_first", "[outlets]") {
  OutletChoice c;
  c.bmc_reads(Power::on, 500);
  c.set_reads(0, OutletState::on, 500);
  CHECK(c.chosen(9000) == -1);
  CHECK(c.chosen(9000, false) == 0);
  c.inquiry.off_tries = 1;
  c.inquiry.off_asked_at = at(9000);
  CHECK(c.chosen(13'999) == -1);
  CHECK(c.chosen(14'000) == 0);
}

TEST_CASE("a_set_that_hangs_delays_the_next_by_a_bounded_time", "[outlets]") {
  OutletChoice c;
  SECTION("in its reading") {
    CHECK(c.chosen(5399) == -1);
    CHECK(c.chosen(5400) == 1);
  }
  SECTION("in its power-off") {
    c.set_reads(0, OutletState::on, 500);
    c.inquiry.outlet_tries[0] = {at(3000), at(3000), 1};
    CHECK(c.chosen(7999) == -1);
    CHECK(c.chosen(8000) == 1);
  }
}

TEST_CASE("a_set_that_cannot_prove_is_not_switched", "[outlets]") {
  OutletChoice c;
  c.set_reads(0, GENERATE(OutletState::partly_on, OutletState::unknown), 500);
  CHECK(c.chosen(3000) == 1);
}

TEST_CASE("a_set_that_went_partly_off_is_switched_again", "[outlets]") {
  OutletChoice c;
  c.set_reads(0, OutletState::on, 500);
  c.inquiry.outlet_tries[0] = {at(3000), at(3000), 1};
  c.set_reads(0, OutletState::partly_on, 3500);
  CHECK(c.chosen(4999) == -1);
  CHECK(c.chosen(5000) == 0);
}

TEST_CASE("a_set_that_has_silenced_another_host_is_not_switched_again", "[outlets]") {
  OutletChoice c;
  c.set_reads(0, OutletState::on, 500);
  REQUIRE(c.chosen(3000) == 0);
  c.evidence.set_silenced(kPeer, kThird, 1);
  CHECK(c.chosen(3000) == 1);
}
