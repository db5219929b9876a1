// A guardian hears its ward through an outage, and reads its BMCs and outlets once it is silent.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "test/sim/harm_site.hpp"

namespace wardom::sim::guardian_cases {
namespace {

constexpr std::size_t kEach = 3;  // hosts in each domain; the first domain is the ward
constexpr Duration kTimeout = ms(20000);
constexpr Duration kAtOnce = ms(6000);

struct Guarded : Harm {
  static Options options(std::uint64_t seed) {
    auto options = Harm::options(seed, 2 * kEach);
    options.domains = 2;
    options.majority = kTimeout;
    return options;
  }
  explicit Guarded(const Options& options) : Harm(options) { run_for(kLate); }
  explicit Guarded(std::uint64_t seed) : Guarded(options(seed)) {}

  void strike_ward(FaultKind kind, Duration lasts) {
    for (std::size_t at = 0; at < kEach; ++at) strike_now(kind, at, lasts);
  }
  void cut(std::size_t one, std::size_t other) {
    strike(d, {0, Time{0}, FaultKind::cut_pair, one, other, kForEver});
  }
  bool is_taken_over() {
    return std::ranges::all_of(d.guests, [&](const GuestTruth& guest) {
      const auto* runner = d.runner(guest.id);
      return runner != nullptr && runner->index >= kEach;
    });
  }
  bool guardian_tells(const std::string& what) {
    return tells(kEach, what) || tells(kEach + 1, what) || tells(kEach + 2, what);
  }
  std::size_t sessions_with_ward() {
    std::size_t count = 0;
    for (std::size_t at = kEach; at < 2 * kEach; ++at)
      for (const HostId address : host(at).hands->sessions)
        if (address.value <= kEach) ++count;
    return count;
  }
  [[nodiscard]] Duration by_leases() const { return lease() + kTimeout + kLate + kAtOnce; }
};

}  // namespace

TEST_CASE("guarded_domains_ride_out_an_outage_of_any_length") {
  for_seeds(4, [](std::uint64_t seed) {
    Guarded site(seed);
    CHECK_FALSE(site.limit(1).has_value());
    site.strike_now(FaultKind::volume_outage, 0, 6 * kTimeout);
    site.run_for(kTimeout);
    for (std::size_t at = 0; at < 2 * kEach && seed % 2 == 0; ++at) {
      site.strike_now(FaultKind::daemon_restart, at, ms(200));
      site.run_for(ms(8000));
    }
    site.run_for(6 * kTimeout);
    CHECK_FALSE(site.harmed());
    CHECK(site.d.unsettled_guests().empty());
  });
}

TEST_CASE("a_ward_that_alone_lacks_the_volume_keeps_guests_whose_disks_work") {
  Guarded site(1);
  const auto started = site.d.qemus_started;
  if (GENERATE(false, true))
    for (std::size_t at = kEach; at < 2 * kEach; ++at) site.cut(0, at);
  site.strike_ward(FaultKind::volume_cut, 4 * kTimeout);
  site.run_for(3 * kTimeout);
  CHECK(site.sessions_with_ward() == 0);
  site.run_for(2 * kTimeout);
  CHECK_FALSE(site.harmed());
  CHECK(site.d.qemus_started == started);
}

TEST_CASE("a_guardian_leaves_a_guest_whose_change_never_reached_the_volume") {
  Guarded site(1);
  const auto on_first = [&](const GuestTruth& one) { return site.d.runner(one.id)->index == 0; };
  auto& guest = *std::ranges::find_if(site.d.guests, on_first);
  const bool whole_ward = GENERATE(false, true);
  const bool recorded = GENERATE(false, true);
  for (std::size_t at = 0; at < (whole_ward ? kEach : 1); ++at)
    site.strike_now(FaultKind::volume_cut, at, recorded ? kTimeout : kForEver);
  site.run_for(kTimeout / 4);
  site.d.redefine(guest);
  site.run_for(ms(1000));
  for (const auto& told : site.host(0).loop->member().unrecorded_definitions())
    for (std::size_t at = 0; at < kEach; ++at)
      site.d.to_daemon(site.host(at), ms(1), core::Input{told});
  site.run_for(2 * kTimeout);
  site.strike_ward(FaultKind::pull, ms(0));
  site.run_for(site.by_leases() + site.lease());
  for (std::size_t at = kEach; at < 2 * kEach; ++at) {
    site.strike_now(FaultKind::daemon_restart, at, ms(200));
    site.run_for(ms(8000));
  }
  site.run_for(site.by_leases() + site.lease());
  for (const auto& one : site.d.guests)
    CHECK((site.d.runner(one.id) != nullptr) == (recorded || one.id != guest.id));
  CHECK(site.guardian_tells("may name old disks: " + guest.name) == !recorded);
}

TEST_CASE("a_recovery_waits_for_a_change_that_only_one_survivor_has_heard_of") {
  Guarded site(1);
  const auto on_first = [&](const GuestTruth& one) { return site.d.runner(one.id)->index == 0; };
  auto& guest = *std::ranges::find_if(site.d.guests, on_first);
  const std::size_t informed = GENERATE(1U, 2U);
  auto& other = site.host(kEach - informed);
  site.strike_now(FaultKind::volume_cut, 0, kForEver);
  site.run_for(kTimeout / 4);
  site.d.redefine(guest);
  site.run_for(ms(1000));
  const auto told = site.host(0).loop->member().unrecorded_definitions().at(0);
  site.d.to_daemon(site.host(informed), ms(1), core::Input{told});
  site.run_for(ms(1000));
  CHECK(other.loop->member().evidence().of(site.host(informed).id).beats.newest->announcements !=
        0);
  site.d.power_off(site.host(0), false, ms(0));
  site.run_for(ms(6000));
  CHECK(site.d.runner(guest.id) != &other);
  site.d.to_daemon(other, ms(1), core::Input{told});
  site.run_for(site.by_leases());
  REQUIRE(site.d.runner(guest.id) != nullptr);
  CHECK(site.d.runner(guest.id)->definitions.at(guest.id) == guest.version);
}

TEST_CASE("a_guardian_says_while_its_ward_depends_on_it") {
  Guarded site(1);
  CHECK_FALSE(site.guardian_tells("lacks the state volume on a host"));
  site.strike_now(FaultKind::volume_cut, 0, kTimeout);
  site.run_for(kTimeout / 2);
  CHECK(site.guardian_tells("lacks the state volume on a host"));
  site.run_for(kTimeout);
  CHECK_FALSE(site.guardian_tells("lacks the state volume on a host"));
}

TEST_CASE("a_ward_whose_guests_have_lost_their_disks_leaves_them_to_its_guardian") {
  auto options = Guarded::options(1);
  options.store_stalls = true;
  Guarded site(options);
  site.strike_ward(FaultKind::storage_stall, kForEver);
  site.run_for(ms(2500));
  if (GENERATE(false, true)) site.strike_now(FaultKind::daemon_restart, 1, ms(200));
  site.run_for(kTimeout - ms(2500));
  CHECK_FALSE(site.harmed());
  CHECK(site.tells(0, "the guardian has storage"));
  CHECK(site.tells(2, "the guardian has storage"));
  CHECK(site.guardian_tells("is still heard"));
  for (std::size_t at = 0; at < kEach; ++at)
    site.command(kEach, core::Wish::confirm_dead, site.host(at).id, site.host(at).incarnation);
  CHECK(site.guardian_tells("host 3 are proved dead"));
  CHECK(site.within(site.by_leases(), [&] { return site.is_taken_over(); }));
}

TEST_CASE("a_ward_keeps_guests_without_disks_for_which_its_guardian_has_no_room") {
  auto options = Guarded::options(1);
  options.store_stalls = true;
  options.guest_gib = 40;
  Guarded site(options);
  const auto started = site.d.qemus_started;
  site.strike_ward(FaultKind::storage_stall, 3 * kTimeout);
  site.run_for(4 * kTimeout);
  CHECK_FALSE(site.harmed());
  CHECK(site.d.qemus_started == started);
}

TEST_CASE("a_guardian_that_never_saw_its_ward_write_takes_over_though_the_bmcs_read_on") {
  Guarded site(1);
  site.strike_now(FaultKind::cut_domain, 0, kForEver);
  site.strike_ward(FaultKind::volume_cut, kForEver);
  site.run_for(ms(5000));
  for (std::size_t at = kEach; at < 2 * kEach; ++at)
    site.strike_now(FaultKind::daemon_restart, at, ms(200));
  CHECK(site.within(site.by_leases() + site.lease(), [&] { return site.is_taken_over(); }));
}

TEST_CASE("a_disarmed_ward_gives_nothing_up_for_a_takeover") {
  auto options = Guarded::options(1);
  options.store_stalls = true;
  Guarded site(options);
  site.command(0, core::Wish::disarm);
  site.strike_ward(FaultKind::storage_stall, kForEver);
  site.run_for(3 * kTimeout);
  CHECK_FALSE(site.harmed());
}

TEST_CASE("requests_that_cannot_be_granted_do_not_delay_the_takeover") {
  Guarded site(1);
  site.strike_now(FaultKind::daemon_kill, 2 * kEach - 1, kForEver);
  site.run_for(ms(10000));
  site.strike_ward(FaultKind::volume_cut, kForEver);
  CHECK(site.within(site.by_leases(), [&] { return site.is_taken_over(); }));
}

TEST_CASE("a_guardian_that_is_cut_off_limits_ride_out_and_status_says_so") {
  Guarded site(1);
  site.strike_now(FaultKind::cut_domain, 0, kForEver);
  site.run_for(ms(15000));
  for (std::size_t at = 0; at < kEach; ++at) {
    CHECK(site.limit(at) == kTimeout);
    CHECK(site.tells(at, "host 4, a host of the guardian, does not answer"));
  }
  site.strike_ward(FaultKind::volume_cut, kForEver);
  site.run_for(kTimeout);
  CHECK_FALSE(site.harmed());
  CHECK(site.within(site.by_leases(), [&] { return site.is_taken_over(); }));
}

TEST_CASE("a_dead_host_of_the_guardian_does_not_limit_ride_out") {
  Guarded site(1);
  site.strike_now(FaultKind::power_cut, kEach + GENERATE(0U, 2U), kForEver);
  site.run_for(ms(15000));
  CHECK_FALSE(site.limit(0).has_value());
  site.d.marks.clear();
  site.outage(3 * kTimeout);
  CHECK_FALSE(site.harmed());
}

TEST_CASE("a_ward_whose_bmcs_read_off_is_taken_over_in_seconds") {
  for_seeds(10, [](std::uint64_t seed) {
    Guarded site(seed);
    CHECK(site.sessions_with_ward() == 0);
    for (std::size_t i = 0; i < kEach; ++i) {
      site.d.power_off(site.host((seed + i) % kEach), false, kLateAfterOff);
      site.run_for(ms(100) * static_cast<int>(seed - 1));
    }
    CHECK(site.within(kAtOnce, [&] { return site.is_taken_over(); }));
    CHECK(site.sessions_with_ward() == 0);
    const auto started = site.d.qemus_started;
    for (std::size_t at = 0; at < kEach; ++at) site.d.power_on(site.host(at), ms(500));
    site.run_for(ms(40000));
    CHECK(site.d.qemus_started == started);
  });
}

TEST_CASE("the_outlets_of_a_ward_prove_its_death_unless_a_bmc_contradicts_them") {
  auto options = Guarded::options(1);
  options.outlets = true;
  Guarded site(options);
  const bool lives = GENERATE(false, true);
  for (std::size_t at = 0; at < kEach; ++at) {
    site.host(at).pdu.lies_off = true;
    site.host(at).bmc.latency = ms(900);
    if (lives)
      site.d.freeze(site.host(at));
    else
      site.d.power_off(site.host(at), true, kLateAfterOff);
  }
  CHECK(site.within(kAtOnce + ms(2000), [&] { return site.is_taken_over(); }) != lives);
}

TEST_CASE("a_ward_that_dies_in_an_outage_waits_d_for_its_own_bmcs") {
  Guarded site(1);
  site.strike_now(FaultKind::volume_outage, 0, ms(20000));
  site.run_for(ms(10000));
  for (std::size_t at = 0; at < kEach; ++at) site.d.power_off(site.host(at), false, kLateAfterOff);
  site.run_for(ms(10000));
  CHECK_FALSE(site.within(site.lease(), [&] { return site.is_taken_over(); }));
  CHECK(site.within(2 * kAtOnce, [&] { return site.is_taken_over(); }));
}

TEST_CASE("a_ward_without_any_answer_is_counted_down_and_one_command_is_named") {
  Guarded site(1);
  for (std::size_t at = 0; at < kEach; ++at) site.d.power_off(site.host(at), true, kLate);
  site.run_for(ms(5000));
  CHECK(site.guardian_tells("are proved dead: the last lease expires in"));
  CHECK(site.sessions_with_ward() == kEach);
  CHECK_FALSE(site.within(site.lease() + kTimeout, [&] { return site.is_taken_over(); }));
  CHECK(site.within(kLate + kAtOnce, [&] { return site.is_taken_over(); }));
  CHECK(site.sessions_with_ward() == 0);
}

TEST_CASE("a_domain_stays_readable_for_a_guardian_of_the_last_release") {
  auto options = Guarded::options(1);
  options.upgrades = true;
  Guarded site(options);
  const auto upgrade = [&](std::size_t first) {
    for (std::size_t at = first; at < first + kEach; ++at) {
      site.d.install(site.host(at), Levels{kFirstLevel, kFourthLevel});
      site.run_for(ms(15000));
    }
  };
  const std::size_t first = GENERATE(std::size_t{0}, kEach);
  upgrade(first);
  CHECK(site.host(first).level == kThirdLevel);
  CHECK(site.limit(first) == kTimeout);
  if (GENERATE(false, true)) {
    upgrade(kEach - first);
    CHECK(site.host(first).level == kFourthLevel);
    CHECK_FALSE(site.limit(first).has_value());
  }
  for (std::size_t at = 0; at < kEach; ++at) site.d.power_off(site.host(at), true, kLate);
  CHECK(site.within(site.by_leases(), [&] { return site.is_taken_over(); }));
}

}  // namespace wardom::sim::guardian_cases
