#include "libha/core/detect/outlet_rules.hpp"

#include <catch2/catch.hpp>

#include "core/outlet_samples.hpp"
#include "libha/core/detect/judge.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

bool proved_by_first_set(FedCluster& c) {
  c.miss(kPeer, 2000);
  c.set_reads(0, OutletState::off, 3000);
  c.set_reads(0, OutletState::off, 3300);
  c.hear(kThird, 4000);
  const auto proof = power_proof(c.evidence, kPeer, at(4000));
  return proof.complete && proof.device == 1;
}

}  // namespace

TEST_CASE("outlets_prove_only_after_all_of_the_same_set_have_read_on", "[outlets]") {
  FedCluster c;
  bool proves = false;
  SECTION("they have") {
    c.set_reads(0, OutletState::on, 500);
    proves = true;
  }
  SECTION("only one of them has") { c.set_reads(0, OutletState::partly_on, 500); }
  SECTION("only the BMC has, and is dead now") {
    c.bmc_reads(Power::on, 500);
    c.bmc_reads(Power::unknown, 900);
  }
  SECTION("only another set has") {
    c.set_reads(1, OutletState::on, 500);
    c.set_reads(1, OutletState::unknown, 900);
  }
  CHECK(proved_by_first_set(c) == proves);
}

TEST_CASE("a_slow_poll_does_not_make_an_old_reading_count", "[outlets]") {
  FedCluster c(std::chrono::minutes{1});
  c.set_reads(0, OutletState::on, 0);
  c.hear(kPeer, 6000);
  CHECK(read_on_before(c.peer(), c.peer().outlets[0], Timing{}));
  c.hear(kPeer, 6100);
  CHECK_FALSE(read_on_before(c.peer(), c.peer().outlets[0], Timing{}));
}

TEST_CASE("a_device_that_reads_on_contradicts_outlets_that_read_off", "[outlets]") {
  FedCluster c;
  c.set_reads(0, OutletState::on, 500);
  SECTION("the BMC") { c.bmc_reads(Power::on, 600); }
  SECTION("another set") { c.set_reads(1, GENERATE(OutletState::on, OutletState::partly_on), 600); }
  CHECK_FALSE(proved_by_first_set(c));
}

TEST_CASE("a_bmc_that_has_outlived_the_outlets_contradicts_them_for_good", "[outlets]") {
  FedCluster c;
  c.set_reads(0, OutletState::off, 3000);
  const std::int64_t last_on = GENERATE(3100, 6000);
  c.bmc_reads(Power::on, last_on);
  c.bmc_reads(Power::unknown, 8000);
  CHECK(is_contradicted(c.peer(), c.peer().outlets[0], Timing{}) == (last_on == 6000));
}

TEST_CASE("one_outlet_that_reads_on_ends_the_run_of_off_readings", "[outlets]") {
  FedCluster c;
  c.set_reads(0, OutletState::off, 1000);
  c.set_reads(0, OutletState::partly_on, 1300);
  c.set_reads(0, OutletState::off, 1600);
  CHECK(c.peer().outlets[0].readings.offs == 1);
}

TEST_CASE("outlets_that_read_off_beside_a_life_sign_are_distrusted", "[outlets]") {
  FedCluster c;
  c.set_reads(1, OutletState::off, 100);
  c.hear(kPeer, 500);
  CHECK_FALSE(c.peer().bmc_distrusted());
  c.hear(kPeer, 4000);
  CHECK(c.peer().bmc_distrusted());
}
