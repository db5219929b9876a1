#include "libha/core/guests/demand_reporter.hpp"

#include <catch2/catch.hpp>
#include <chrono>
#include <optional>

#include "guests_rig.hpp"

namespace wardom::core::sample {
namespace {

// Guest 1 is protected and busy; guest 9 is not protected. Readings come every 10 s.
struct DemandRig : GuestsRig {
  DemandBook book;
  DemandReporter reporter{table, guests, book, {}};
  HostHealth report{HealthState::healthy,
                    {},
                    {{kWeb, "g1", 4, 1.5, 0.5}, {guest_id(9), "g9", 1, 0.5, 0.25}},
                    {},
                    30};

  DemandRig() { load_running(); }
  std::optional<HostDemand> read_load() {
    pass(std::chrono::seconds{10});
    return reporter.on_report(report, now());
  }
  HostDemand next_demand() {
    for (int i = 0; i < 5; ++i) REQUIRE_FALSE(read_load());
    return read_load().value();
  }
};

}  // namespace

TEST_CASE_METHOD(DemandRig, "a_demand_is_told_once_in_an_interval", "[balance]") {
  CHECK(read_load().value().guests.empty());  // one reading is no estimate
  next_demand();
  const auto told = next_demand();
  CHECK(told.other_cpu == 750);
  CHECK(told.memory_pressure == 30);
  REQUIRE(told.guests.size() == 1);
  CHECK(told.guests[0].demand.cpu == 2000);
  CHECK(told.guests[0].here_for == std::chrono::minutes{2});
  see(Running::paused);
  CHECK(next_demand().guests.empty());
}

TEST_CASE_METHOD(DemandRig, "a_guest_brings_its_last_known_demand_along", "[balance]") {
  book.on_demand({kPeer, 0, 0, {{kWeb, {3000}, std::chrono::hours{1}}}}, now());
  report.guests[0].cpus.reset();  // the first reading has no rate
  const auto told = read_load().value();
  CHECK(told.guests.at(0).demand.cpu == 3000);
  CHECK(told.guests.at(0).here_for == Duration::zero());
}

TEST_CASE_METHOD(DemandRig, "a_guest_that_has_just_left_is_not_taken_for_other_load", "[balance]") {
  book.on_demand({kPeer, 0, 0, {{guest_id(9), {750}, {}}}}, now());
  CHECK(read_load().value().other_cpu == 0);
}

TEST_CASE_METHOD(DemandRig, "a_host_whose_guests_are_not_measured_tells_nothing", "[balance]") {
  report = {GENERATE(HealthState::unknown, HealthState::healthy)};
  CHECK_FALSE(read_load());
}

TEST_CASE("figures_are_stale_after_three_intervals_and_stay_known", "[balance]") {
  DemandBook book;
  book.on_demand({kPeer, 7, 0, {{kWeb, {3000}, std::chrono::seconds{1}}}}, at(0));
  CHECK(book.fresh(kWeb, kPeer, at(179'000)).value().here_for == std::chrono::minutes{3});
  CHECK_FALSE(book.fresh(kWeb, kThird, at(0)));
  CHECK(book.fresh(kPeer, at(180'000)) == nullptr);
  CHECK_FALSE(book.fresh(kWeb, kPeer, at(180'000)));
  book.on_demand({kPeer}, at(200'000));  // it has booted
  CHECK_FALSE(book.fresh(kWeb, kPeer, at(200'000)));
  CHECK(book.last_known(kWeb).value().cpu == 3000);
}

}  // namespace wardom::core::sample
