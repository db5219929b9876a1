// Where guests run after an outage of the whole domain, when its hosts come back one by one.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "test/sim/site.hpp"

namespace wardom::sim::cold_start_cases {
namespace {

constexpr std::uint64_t kSeeds = 3;
constexpr Duration kWait = ms(100'000);
constexpr Duration kProofTime = ms(60'000);  // more than it takes to prove the old boots dead

using Counts = std::vector<std::size_t>;

// Three hosts with two guests each.
struct Blackout : Site {
  explicit Blackout(std::uint64_t seed, core::ColdStartSettings settings = {kWait},
                    bool lease = true)
      : Site(options(seed, settings, lease)), first(seed % 3) {
    bring_up_guests(2, ms(8000));
  }
  static Options options(std::uint64_t seed, core::ColdStartSettings settings, bool lease) {
    auto options = fast_options(seed, 3, 6);
    options.lease = lease;
    options.anonymous_bmcs = !lease;
    options.priorities = true;
    options.cold_start = settings;
    return options;
  }
  // In the order in which they come back.
  Host& host(std::size_t nth) { return *d.hosts[(first + nth) % 3]; }
  void cut_all() {
    for (auto& one : d.hosts) d.power_off(*one, false, ms(0));
  }
  Counts counts() {
    Counts all;
    for (std::size_t nth = 0; nth < 3; ++nth)
      all.push_back(static_cast<std::size_t>(std::ranges::count_if(
          d.guests, [&](const auto& guest) { return d.runner(guest.id) == &host(nth); })));
    return all;
  }
  bool reaches(const Counts& wanted, Duration time) {
    return within(time, [&] { return counts() == wanted; });
  }
  bool all_run(Duration time) {
    return within(time, [&] {
      return std::ranges::all_of(d.guests,
                                 [&](const auto& guest) { return d.runner(guest.id) != nullptr; });
    });
  }

  std::size_t first;
};

}  // namespace

TEST_CASE("hosts_that_are_still_booting_get_their_share") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Blackout site(seed, {kWait, true});
    site.cut_all();
    site.d.power_on(site.host(0), ms(1000));
    site.run_for(kProofTime);
    site.d.power_on(site.host(1), ms(10'000));
    site.d.power_on(site.host(2), ms(30'000));
    CHECK(site.counts() == Counts{2, 0, 0});
    for (const auto& guest : site.d.guests)
      CHECK((site.d.runner(guest.id) != nullptr) == (guest.priority >= 4));
    CHECK(site.tells(site.first, "to come up after the outage"));
    CHECK(site.reaches({2, 2, 0}, ms(25'000)));
    CHECK(site.reaches({2, 2, 2}, ms(30'000)));
    site.run_for(ms(2000));
    CHECK_FALSE(site.tells(site.first, "waits for"));
  });
}

// For all that it can see, it is on a copy of the volume, and the others run their guests.
TEST_CASE("the_first_host_up_starts_nothing_while_more_have_power_and_are_not_seen") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Blackout site(seed);
    site.cut_all();
    site.d.power_on(site.host(0), ms(1000));
    site.d.power_on(site.host(1), ms(70'000));
    site.d.power_on(site.host(2), ms(90'000));
    site.run_for(kProofTime);
    CHECK(site.counts() == Counts{0, 0, 0});
    CHECK(site.all_run(ms(55'000)));
  });
}

TEST_CASE("the_wait_for_a_host_that_never_comes_up_ends") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Blackout site(seed);
    site.cut_all();
    site.d.power_on(site.host(0), ms(1000));
    site.d.power_on(site.host(1), ms(1000));
    site.d.power_on(site.host(2), ms(3'600'000));
    REQUIRE(site.reaches({2, 2, 0}, kProofTime));
    CHECK_FALSE(site.all_run(kWait - ms(20'000)));
    CHECK(site.reaches({3, 3, 0}, ms(25'000)));
  });
}

TEST_CASE("a_host_that_is_off_is_awaited_only_where_that_is_set") {
  for (const bool awaits_all : {false, true}) {
    Blackout site(1, {kWait, awaits_all});
    site.cut_all();
    site.d.power_on(site.host(0), ms(1000));
    site.run_for(kProofTime);
    CHECK(site.counts() == Counts{awaits_all ? 2U : 6U, 0, 0});
  }
}

// No daemon has seen the earlier boots alive. The BMCs tell no GUID, and these keepers do not say
// that they follow their own boots, so nothing proves those over.
TEST_CASE("guests_of_hosts_without_leases_start_on_an_operators_word") {
  const std::size_t booting = GENERATE(1, 3);
  INFO(booting << " boot");
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Blackout site(seed, {kWait}, false);
    std::vector<core::OperatorAsk> words;
    for (const auto& host : site.d.hosts) {
      auto& word = words.emplace_back();
      word.from = site.host(0).id;
      word.request = Ticket{site.d.ids.next() | (1ULL << 63U)};
      word.wish = core::Wish::confirm_dead;
      word.host = host->id;
      word.incarnation = host->incarnation;
      word.by = "root";
    }
    site.cut_all();
    for (std::size_t nth = 0; nth < booting; ++nth) site.d.power_on(site.host(nth), ms(1000));
    site.run_for(kProofTime);
    CHECK(site.counts() == Counts{0, 0, 0});
    for (const auto& word : words) {
      site.host(0).replies[word.request.value] = {site.d.guests[0].id, true};
      site.d.to_daemon(site.host(0), us(10), core::Input{word});
      site.run_for(ms(1000));
    }
    CHECK(site.all_run(kProofTime));
  });
}

TEST_CASE("no_guest_waits_for_a_host_in_an_ordinary_failover") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Blackout site(seed, {kWait, true});
    for (std::size_t nth = 1; nth < 3; ++nth) {
      site.d.power_off(site.host(nth), false, ms(0));
      site.d.power_on(site.host(nth), ms(3'600'000));
    }
    CHECK(site.reaches({6, 0, 0}, kProofTime));
  });
}

TEST_CASE("guests_that_start_one_after_the_other_are_spread") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Blackout site(seed, {Duration::zero()});
    site.cut_all();
    for (std::size_t nth = 0; nth < 3; ++nth) site.d.power_on(site.host(nth), ms(1000));
    for (int second = 0; second < 60; ++second) {
      for (auto& host : site.d.hosts)
        site.d.to_daemon(*host, ms(1), core::Input{Load{100, 8, 65536, 60000}});
      site.run_for(ms(1000));
    }
    CHECK(site.counts() == Counts{2, 2, 2});
  });
}

}  // namespace wardom::sim::cold_start_cases
