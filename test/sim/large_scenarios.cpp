// Large domains on a state volume of limited bandwidth.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "test/sim/site.hpp"

namespace wardom::sim::large_cases {
namespace {

constexpr std::uint64_t kMebibyte = 1024ULL * 1024;
constexpr bool kWithBmc = true;  // it loses its power too

// Nearly all of the simulator's time goes into beats, and they put no load on the volume.
Timing with_few_beats() {
  Timing timing;
  timing.beat_interval = ms(500);
  timing.suspect_after = ms(1500);
  return timing;
}

// With a guest on each of the first hosts.
struct Large : Site {
  Large(std::size_t hosts, std::uint64_t mib_per_s, const Timing& timing = with_few_beats(),
        bool votes = false)
      : Site(options(hosts, mib_per_s, timing, votes)) {
    // Each wardomd begins by reading all cells twice, some 64 KiB for each host.
    run_for(ms(3000 + static_cast<std::int64_t>(hosts * hosts * 64 / mib_per_s)));
    bring_up_guests(1, ms(5000 + static_cast<std::int64_t>(hosts) * 40));
  }
  static Options options(std::size_t hosts, std::uint64_t mib_per_s, const Timing& timing,
                         bool votes) {
    auto options = fast_options(1, hosts, std::min<std::size_t>(hosts, 32));
    options.timing = timing;
    options.quorum = votes;
    options.lease = true;
    options.volume_bytes = mib_per_s * kMebibyte;
    return options;
  }
  std::size_t decider() {
    for (std::size_t host = 0; host < d.hosts.size(); ++host)
      if (owns_lock(host)) return host;
    return d.hosts.size();
  }
  // The guest that began on this host runs on another one within the time.
  bool recovers(std::size_t host, Duration time) {
    const auto end = d.clock.now() + time;
    while (d.clock.now() < end) {
      run_for(ms(100));
      const auto* runner = d.runner(d.guests[host].id);
      if (runner != nullptr && runner != d.hosts[host].get()) return true;
    }
    return false;
  }
  std::size_t guests_at_home() {
    std::size_t count = 0;
    for (std::size_t host = 0; host < d.guests.size(); ++host)
      count += d.hosts[host]->qemus.count(d.guests[host].id);
    return count;
  }
  double mib_read_per_second(Duration time) {
    const auto before = d.volume.read_bytes;
    run_for(time);
    return static_cast<double>(d.volume.read_bytes - before) / kMebibyte * 1000 /
           static_cast<double>(whole_ms(time));
  }
  // No beat passes between the first `first_others` hosts and the rest.
  void split(std::size_t first_others, Duration time) {
    for (std::size_t a = 0; a < first_others; ++a)
      for (std::size_t b = first_others; b < d.hosts.size(); ++b)
        strike(d, {0, Time{0}, FaultKind::cut_pair, a, b, time});
  }
};

void lose_a_host_and_the_decider_of_128(const Timing& timing) {
  Large site(kMaxDomainHosts, 100, timing);
  for (const std::size_t host : {std::size_t{23}, site.decider()}) {
    site.d.power_off(*site.d.hosts.at(host), !kWithBmc, ms(0));
    CHECK(site.recovers(host, timing.suspect_after + ms(3000)));
  }
  CHECK(site.guests_at_home() == site.d.guests.size() - 2);
}

}  // namespace

TEST_CASE("a_domain_of_128_recovers_a_power_cut_and_its_deciders_death_at_100_mib_per_second") {
  lose_a_host_and_the_decider_of_128(with_few_beats());
}

TEST_CASE("it_does_so_with_the_default_timing_too", "[.long]") {
  lose_a_host_and_the_decider_of_128({});
}

TEST_CASE("a_decider_and_all_who_watch_with_it_lose_their_cords_at_once") {
  constexpr std::size_t kHosts = 32;
  const std::size_t lost = GENERATE(6, 20);
  Large site(kHosts, 20);
  REQUIRE(site.decider() < lost);
  for (std::size_t host = 0; host < lost; ++host)
    site.d.power_off(*site.d.hosts[host], kWithBmc, ms(0));
  // Without a majority of hosts that have refused them a grant, their leases last for M more.
  const auto leases = lease_silence(site.d.options.timing) + kLate +
                      (2 * lost > kHosts ? majority_silence(kDefaultMajorityTimeout) : Duration{});
  CHECK(site.recovers(0, leases + ms(6000)));
  for (std::size_t host = 1; host < lost; ++host) CHECK(site.recovers(host, ms(10'000)));
  CHECK(site.guests_at_home() == kHosts - lost);
}

// `config push` waits for that at each host.
TEST_CASE("a_wardomd_that_starts_sees_every_disk_heartbeat_at_once") {
  Large site(32, 20);
  site.strike_now(FaultKind::daemon_kill, 20, ms(500));
  site.run_for(ms(3000));
  const auto& loop = site.d.hosts[20]->loop;
  REQUIRE(loop);
  for (const auto& host : loop->member().hosts(loop->now().at)) CHECK(host.disk);
}

TEST_CASE("reads_of_the_volume_grow_in_proportion_to_the_domain") {
  constexpr Duration kFault = ms(30'000);
  std::function<void(Large&)> fault = [](Large&) {};
  SECTION("at rest") {}
  SECTION("a silent host") {
    fault = [](Large& site) { site.d.power_off(*site.d.hosts[9], kWithBmc, ms(0)); };
  }
  SECTION("a silent decider") {
    fault = [](Large& site) { site.d.power_off(*site.d.hosts[site.decider()], kWithBmc, ms(0)); };
  }
  SECTION("a split") {
    fault = [&](Large& site) { site.split(site.d.hosts.size() / 2, kFault); };
  }
  SECTION("nobody hears anybody") {
    fault = [&](Large& site) {
      for (std::size_t host = 0; host < site.d.hosts.size(); ++host)
        site.strike_now(FaultKind::cut_all, host, kFault);
    };
  }
  SECTION("a change of a guest") {
    fault = [](Large& site) { site.d.unprotect(*site.d.hosts[9], site.d.guests[9]); };
  }
  const auto reads = [&](std::size_t hosts) {
    Large site(hosts, 100);
    fault(site);
    return site.mib_read_per_second(ms(20'000));
  };
  const double of_16 = reads(16);
  const double of_48 = reads(48);
  INFO(of_16 << " and " << of_48 << " MiB/s");
  CHECK(of_48 < 3.5 * of_16);
}

TEST_CASE("a_silent_decider_adds_few_reads_where_wardom_is_the_quorum_device") {
  Large site(32, 100, with_few_beats(), true);
  const auto at_rest = site.mib_read_per_second(ms(5000));
  const auto decider = site.decider();
  site.d.power_off(*site.d.hosts.at(decider), kWithBmc, ms(0));
  site.run_for(ms(3000));
  CHECK(site.mib_read_per_second(ms(4000)) < at_rest + 12);
  CHECK(site.recovers(decider, lease_silence(site.d.options.timing) + kLate + ms(6000)));
  site.run_for(ms(5000));
  for (const auto& host : site.d.hosts) CHECK((host->votes.cast || !host->loop));
}

}  // namespace wardom::sim::large_cases
