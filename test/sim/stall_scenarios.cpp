// A wardomd that stalls while it times a lease loses the stall, and no more.
#include "libha/core/detect/proofs.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::stalls_cases {
namespace {

constexpr std::uint64_t kStallSeeds = 3;
constexpr Duration kStall = ms(2400);

struct Stalls {
  int count{0};
  Duration between{0};
};

// From the loss of these hosts until the first one's guest runs again, less the stalls up to then
// of host 0, which decides.
Duration recovery_less_stalls(const Options& options, const std::vector<std::size_t>& lost,
                              Stalls stalls) {
  Site sim(options);
  sim.bring_up_guests(1, ms(8000));
  REQUIRE(sim.owns_lock(0));
  const auto began = sim.d.clock.now();
  for (const auto host : lost) sim.d.power_off(*sim.d.hosts[host], true, kLateAfterOff);
  Duration stalled{0};
  for (int i = 0; i < stalls.count; ++i)
    sim.d.clock.in(ms(4000) + i * (kStall + stalls.between), [&] {
      sim.strike_now(FaultKind::daemon_hang, 0, kStall);
      stalled += kStall;
    });
  const auto guest = sim.d.guests[lost.front()].id;
  REQUIRE(sim.within(ms(200000), [&] { return sim.d.runner(guest) != nullptr; }));
  return sim.d.clock.now() - began - stalled;
}

void stalls_cost_their_length(const Options& options, const std::vector<std::size_t>& lost) {
  const auto plain = recovery_less_stalls(options, lost, {});
  CHECK(plain > lease_silence(options.timing) - options.timing.disk_interval);
  // Slots of another domain are read once in a second, and a start takes up to 0.6 s.
  CHECK(recovery_less_stalls(options, lost, {1}) < plain + ms(1600));
  CHECK(recovery_less_stalls(options, lost, {100, ms(3000)}) < plain + ms(1600));
}

}  // namespace

TEST_CASE("stalls_of_the_decider_cost_their_own_length") {
  const bool ride_out = GENERATE(false, true);
  for_seeds(kStallSeeds, [&](std::uint64_t seed) {
    auto options = fast_options(seed, 3, 3);
    options.lease = true;
    options.ride_out = ride_out;
    stalls_cost_their_length(options, {2});
    // Hardly more than the time to read the slots is left between two stalls.
    CHECK(recovery_less_stalls(options, {2}, {100, ms(700)}) < ms(26000));
  });
}

TEST_CASE("stalls_of_a_guardian_cost_their_own_length") {
  for_seeds(kStallSeeds, [](std::uint64_t seed) {
    auto options = fast_options(seed, 4, 4);
    options.lease = true;
    options.domains = 2;
    stalls_cost_their_length(options, {2, 3});
  });
}

}  // namespace wardom::sim::stalls_cases
