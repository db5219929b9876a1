#include "libha/core/placement/tolerance.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

using namespace wardom;
using namespace wardom::core;

namespace {

// Hosts 1, 2, … with so much memory, all of it for guests.
struct Rack : Occupancy {
  PlacementPolicy policy{.reserve_mib = 0, .tolerate = 1};
  unsigned made{0};

  explicit Rack(const std::vector<std::uint64_t>& mib) {
    for (const auto one : mib)
      hosts.push_back({HostId{static_cast<std::uint16_t>(hosts.size() + 1)}, {0, 8, one, one}});
  }
  // `mib`: with QEMU's own share.
  Seeker guest(std::uint64_t mib, const GuestRules& rules = {}) {
    Seeker seeker{{}, "vm" + std::to_string(++made), 0, (mib - need_mib(0)) * 1024, 1};
    seeker.guest.bytes[0] = static_cast<std::uint8_t>(made);
    seeker.guest.bytes[1] = static_cast<std::uint8_t>(made >> 8U);
    seeker.rules = rules;
    return seeker;
  }
  Seeker run(std::size_t host, std::uint64_t mib, const GuestRules& rules = {}) {
    auto seeker = guest(mib, rules);
    auto& there = hosts.at(host - 1);
    there.held_mib += mib;
    there.apart.insert(there.apart.end(), rules.apart.begin(), rules.apart.end());
    guests.push_back({seeker, there.host});
    return seeker;
  }
  bool tolerates(unsigned deaths, Counted counted = Counted::all) const {
    return shortfall(*this, policy, deaths, counted).mib == 0;
  }
  bool is_worse_with(const Seeker& seeker, HostId from, HostId to) const {
    Occupancy after = static_cast<const Occupancy&>(*this);
    relocate(after, seeker, from, to);
    return added_shortfall(*this, after, policy).mib > 0;
  }
  // By placement itself, for every set of so many hosts.
  bool recovers_from_any(unsigned deaths) const {
    std::vector<char> dies(hosts.size());
    std::fill_n(dies.rbegin(), deaths, 1);
    for (bool more = true; more; more = std::ranges::next_permutation(dies).found) {
      std::vector<Seeker> lost;
      for (const auto& one : guests)
        if (dies[one.host.value - 1U] != 0) lost.push_back(one.seeker);
      auto left = hosts;
      std::erase_if(left, [&](const Candidate& one) { return dies[one.host.value - 1U] != 0; });
      if (std::ranges::count(place(lost, left, policy), kNoHost, &Place::target) > 0) return false;
    }
    return true;
  }
};

}  // namespace

TEST_CASE("the_death_of_the_largest_host_decides", "[tolerance]") {
  Rack rack({4000, 16000, 4000});
  for (int i = 0; i < 4; ++i) rack.run(2, 2000);
  CHECK(rack.tolerates(1));
  CHECK_FALSE(rack.tolerates(2));
  rack.run(2, 100);
  const auto found = shortfall(rack, rack.policy, 1);
  CHECK(found.mib == 100);
  CHECK(found.lost == std::vector{HostId{2}});
}

TEST_CASE("free_memory_in_pieces_is_no_room_for_a_large_guest", "[tolerance]") {
  Rack rack({8000, 3000, 3000, 3000});
  rack.run(1, 4000);
  CHECK_FALSE(rack.tolerates(1));
}

TEST_CASE("an_arrangement_that_best_fit_misses_is_found", "[tolerance]") {
  Rack rack({8000, 700, 600});
  for (const auto mib : {400U, 300U, 300U, 300U}) rack.run(1, mib);
  CHECK(rack.tolerates(1));
}

TEST_CASE("rules_take_room_away", "[tolerance]") {
  Rack rack({8000, 8000, 8000});
  SECTION("apart") {
    for (std::size_t host = 1; host <= 2; ++host)
      rack.run(host, 100, GuestRules{{}, {}, {"db"}, {}});
    CHECK(rack.tolerates(1));
    CHECK_FALSE(rack.tolerates(2));
    CHECK(rack.tolerates(2, Counted::lacking_memory));
  }
  SECTION("labels") {
    rack.hosts[0].labels = rack.hosts[1].labels = {"ssd"};
    rack.run(1, 1000, {{}, {}, {}, {"ssd"}});
    CHECK(rack.tolerates(1));
    CHECK_FALSE(rack.tolerates(2));
    rack.run(2, 7500);
    CHECK_FALSE(rack.tolerates(1));
  }
  SECTION("no room would help a guest that only its own host can run") {
    rack.run(1, 1000, {{}, {HostId{2}, HostId{3}}, {}, {}});
    CHECK(rack.tolerates(2));
  }
}

TEST_CASE("guests_of_a_host_that_is_being_emptied_need_room_as_well", "[tolerance]") {
  Rack rack({4000, 4000, 4000});
  for (std::size_t host = 1; host <= 3; ++host) rack.run(host, 1500);
  CHECK(rack.tolerates(1));
  rack.hosts.pop_back();
  CHECK(rack.tolerates(0));
  CHECK_FALSE(rack.tolerates(1));
}

TEST_CASE("only_a_change_for_the_worse_adds_to_the_shortfall", "[tolerance]") {
  Rack rack({8000, 4000});
  const auto first = rack.run(1, 2000);
  CHECK_FALSE(rack.is_worse_with(rack.guest(2000), kNoHost, HostId{1}));
  CHECK(rack.is_worse_with(rack.guest(2001), kNoHost, HostId{2}));
  CHECK(rack.is_worse_with(rack.guest(2001), HostId{1}, HostId{1}));
  rack.run(1, 2000);
  rack.run(1, 2000);
  REQUIRE_FALSE(rack.tolerates(1));
  CHECK_FALSE(rack.is_worse_with(first, HostId{1}, HostId{2}));
  CHECK(rack.is_worse_with(rack.guest(500), kNoHost, HostId{1}));
  rack.policy.tolerate = 0;
  CHECK_FALSE(rack.is_worse_with(rack.guest(500), kNoHost, HostId{1}));
}

TEST_CASE("the_check_agrees_with_placement_on_small_domains", "[tolerance]") {
  unsigned tolerated = 0;
  for (unsigned seed = 0; seed < 200; ++seed) {
    INFO("seed " << seed);
    std::mt19937 random(seed);
    std::vector<std::uint64_t> sizes(4 + random() % 2);
    for (auto& size : sizes) size = 4000 + random() % 6000;
    Rack rack(sizes);
    for (std::size_t host = 1; host <= sizes.size(); ++host)
      for (auto n = random() % 4; n > 0; --n)
        rack.run(host, 300 + random() % 2400,
                 n == 1 && random() % 2 == 0 ? GuestRules{{}, {}, {"db"}, {}} : GuestRules{});
    const unsigned deaths = 1 + seed % 2;
    CHECK(rack.tolerates(deaths) == rack.recovers_from_any(deaths));
    tolerated += rack.tolerates(deaths) ? 1U : 0U;
  }
  CHECK(tolerated > 40);
  CHECK(tolerated < 180);
}

TEST_CASE("a_weak_spot_among_128_hosts_and_5000_guests_is_found", "[tolerance]") {
  Rack rack(std::vector<std::uint64_t>(128, 100'000));
  for (std::size_t i = 0; i < 5000; ++i) rack.run(1 + i % 125, 2000);
  CHECK(rack.tolerates(3));
  for (std::size_t host = 125; host < 128; ++host) {
    rack.hosts[host] = {rack.hosts[host].host, {0, 8, 2000, 2000}};
    rack.hosts[host].labels = {"gpu"};
  }
  rack.run(127, 1000, {{}, {}, {}, {"gpu"}});
  CHECK(rack.tolerates(2));
  CHECK(shortfall(rack, rack.policy, 3).lost == std::vector{HostId{126}, HostId{127}, HostId{128}});
}
