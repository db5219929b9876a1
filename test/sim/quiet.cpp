// What a domain at rest, or one that waits, asks of the state volume.
#include <catch2/catch.hpp>

#include "libha/wire/decision.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::quiet_cases {
namespace {

constexpr std::size_t kHosts = 5;
// Every disk interval of 1 s by the decider and the next in line, every T_F/4 = 5 s by the others,
// and a look at the lock now and then. Keepers' read-backs do not pass through the daemon.
// The two also look at one decision every 4 s, at both of its heads.
constexpr double kReads = 2 + (kHosts - 2) / 5.0 + 2 * 2 / 4.0 + 0.5;
constexpr Time kStarted = ms(20000);
constexpr double kSeconds = 120;

}  // namespace

TEST_CASE("a_domain_at_rest_reads_and_writes_no_more_than_it_needs") {
  Options options;
  options.hosts = kHosts;
  options.guests = 0;
  options.timing = timing_of(Profile::normal);
  options.timing.disk_interval = ms(1000);
  options.timing.suspect_after = ms(500);
  Domain d(options);
  for (auto& host : d.hosts) d.power_on(*host, ms(100));
  const auto run_to = [&d](Time until) { d.clock.run(until, [] { return false; }); };
  run_to(kStarted);
  const auto before = d.volume;
  run_to(kStarted + ms(1000 * static_cast<std::int64_t>(kSeconds)));
  const auto reads = static_cast<double>(d.volume.reads - before.reads) / kSeconds;
  const auto writes = static_cast<double>(d.volume.writes - before.writes) / kSeconds;
  INFO("reads " << reads << ", writes " << writes);
  CHECK(reads > 2);
  CHECK(reads <= kReads);
  CHECK(writes > 0.9 * kHosts);
  CHECK(writes <= kHosts + 1);
  CHECK_FALSE(d.violation.has_value());
}

TEST_CASE("a_domain_whose_ballots_alone_fill_a_read_protects_and_recovers_guests") {
  Site site(fast_options(1, core::Board::kReadAtMost, 2));
  site.bring_up_guests(1, ms(2000));
  auto& d = site.d;
  const auto* first = d.runner(d.guests[0].id);
  site.strike_now(FaultKind::power_cut, first->index, ms(60000));
  CHECK(site.within(ms(10000), [&] {
    const auto* host = d.runner(d.guests[0].id);
    return host != nullptr && host != first;
  }));
}

// The source's daemon hangs before it has offered what it asked to be sent.
TEST_CASE("a_target_that_waits_for_an_offer_does_not_read_without_pause") {
  for_seeds(5, [](std::uint64_t seed) {
    Site site(fast_options(seed, 3, 3));
    site.bring_up_guests(1, ms(8000));
    auto& d = site.d;
    const std::size_t source = site.owns_lock(1) ? 0 : 1;
    const std::size_t target = site.owns_lock(2) ? 0 : 2;
    d.order_move(*d.hosts[source], d.guests[source], *d.hosts[target]);
    site.run_for(ms(10));
    d.hang_daemon(*d.hosts[source], true);
    REQUIRE(site.within(ms(1000), [&] {
      const auto decision =
          d.store.read({Region::decision, d.hosts[3 - source - target]->id.value});
      return !wire::decode_decision(decision.payload, decision.level).value().assignments.empty();
    }));
    // Until its slot has grown, the source is a suspect, and others read for that reason.
    site.run_for(ms(1000));
    REQUIRE(d.hosts[source]->daemon_hung);
    const auto before = d.volume.reads;
    site.run_for(ms(1000));
    INFO("reads " << d.volume.reads - before);
    CHECK(d.volume.reads - before < 60);
  });
}

}  // namespace wardom::sim::quiet_cases
