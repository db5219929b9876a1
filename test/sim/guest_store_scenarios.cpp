// The guests' store stalls while the state volume works.
#include "test/sim/site.hpp"

namespace wardom::sim::guest_store_cases {
namespace {

struct StalledStore : Site {
  static Options options_with_stalls(std::uint64_t seed) {
    auto options = fast_options(seed, 3, 3);
    options.store_stalls = true;
    return options;
  }
  explicit StalledStore(std::uint64_t seed) : Site(options_with_stalls(seed)) {
    bring_up_guests(1, ms(8000));
  }

  void stall(std::size_t host, Duration lasts) {
    d.guest_store.stall(*d.hosts[host], lasts, false);
  }
  bool runs_on(std::size_t guest, std::size_t host) {
    return d.runner(d.guests[guest].id) == d.hosts[host].get();
  }
};

}  // namespace

TEST_CASE("guests_restart_on_the_one_host_that_reaches_their_store") {
  for_seeds(3, [](std::uint64_t seed) {
    StalledStore site(seed);
    const auto started = site.d.qemus_started;
    site.stall(0, ms(60000));
    site.stall(1, ms(60000));
    CHECK(site.within(ms(30000), [&] { return site.runs_on(0, 2) && site.runs_on(1, 2); }));
    CHECK(site.d.qemus_started == started + 2);
  });
}

TEST_CASE("a_stall_of_all_restarts_nothing_although_it_ends_host_by_host") {
  StalledStore site(1);
  const auto started = site.d.qemus_started;
  for (std::size_t host = 0; host < 3; ++host) site.stall(host, ms(host == 1 ? 140000 : 20000));
  site.run_for(ms(130000));
  CHECK(site.tells(1, "waits for its disks"));
  site.run_for(ms(20000));
  CHECK_FALSE(site.tells(1, "waits for its disks"));
  CHECK(site.runs_on(1, 1));
  CHECK(site.d.qemus_started == started);
}

TEST_CASE("a_write_that_cannot_be_taken_back_keeps_its_guest_down") {
  StalledStore site(1);
  site.d.guest_store.stall(*site.d.hosts[1], ms(60000), true);
  site.run_for(ms(20000));
  if (GENERATE(false, true)) site.strike_now(FaultKind::daemon_kill, 1, ms(500));
  site.run_for(ms(35000));
  CHECK(site.tells(1, "holds its last writes"));
  CHECK(site.within(ms(25000), [&] { return site.d.runner(site.d.guests[1].id) != nullptr; }));
}

// Another host may have withdrawn its offer of the store meanwhile, and made it again.
TEST_CASE("a_stall_of_wardomd_restarts_the_wait_for_a_last_write") {
  constexpr Duration kStall = ms(2200);           // too short for the volume to count as failed
  const auto phase = ms(GENERATE(0, 500, 1000));  // of the slow reads
  for_seeds(3, [&](std::uint64_t seed) {
    StalledStore site(seed);
    const auto runs = [&] { return site.d.runner(site.d.guests[2].id) != nullptr; };
    site.stall(2, ms(90000));
    REQUIRE(site.within(ms(30000), [&] { return !runs(); }));
    site.run_for(kLate / 2 + phase);
    site.strike_now(FaultKind::daemon_hang, 2, kStall);
    CHECK_FALSE(site.within(kStall + kLate, runs));
    CHECK(site.within(ms(5000), runs));
  });
}

}  // namespace wardom::sim::guest_store_cases
