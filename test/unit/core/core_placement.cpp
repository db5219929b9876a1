#include <catch2/catch.hpp>

#include "libha/core/placement/placement.hpp"
#include "test/support/placement_cases.hpp"

using namespace wardom;
using namespace wardom::core;

namespace {

GuestId guest(std::uint8_t n) {
  GuestId id;
  id.bytes[0] = n;
  return id;
}

Seeker seeker(std::uint8_t n, std::uint64_t mib, std::int32_t priority = 0) {
  Seeker one;
  one.guest = guest(n);
  one.name = std::string(1, static_cast<char>('a' + n));
  one.priority = priority;
  one.memory_kib = mib * 1024;
  one.vcpus = 1;
  return one;
}

Candidate candidate(std::uint16_t host, std::uint32_t load, std::uint64_t free_mib) {
  Candidate one{};
  one.host = HostId{host};
  one.load = {load, 4, 65536, free_mib};
  return one;
}

PlacementPolicy reserve(std::uint64_t mib) {
  PlacementPolicy policy;
  policy.reserve_mib = mib;
  return policy;
}

HostId target_of(const std::vector<Place>& places, std::uint8_t n) {
  for (const auto& place : places)
    if (place.guest == guest(n)) return place.target;
  FAIL("guest " << int{n} << " is not in the plan");
  return kNoHost;
}

std::string rejections(const Place& place, const Seeker& of) {
  std::string text;
  for (const auto& one : place.rejected)
    text += std::to_string(one.host.value) + " " + to_text(one, of) + "; ";
  return text;
}

}  // namespace

TEST_CASE("place_on_the_least_loaded_with_room", "[placement]") {
  const auto places = place({seeker(1, 1000)}, {candidate(1, 500, 9000), candidate(2, 100, 500),
                                                candidate(3, 300, 9000)}, reserve(512));
  REQUIRE(places.size() == 1);
  CHECK(places[0].target == HostId{3});
  CHECK(places[0].why == "lowest CPU load (550 permille) of the 2 hosts that can take it");
  CHECK(rejections(places[0], seeker(1, 1000)) == "2 has 0 MiB; ");
}

TEST_CASE("place_ties_on_the_lower_id", "[placement]") {
  const auto places =
      place({seeker(1, 100)}, {candidate(3, 0, 9000), candidate(2, 0, 9000)}, reserve(0));
  CHECK(places[0].target == HostId{2});
}

TEST_CASE("place_in_order_of_priority_memory_and_name", "[placement]") {
  const auto places = place({seeker(3, 100), seeker(1, 100), seeker(2, 900), seeker(4, 10, 5)},
                            {candidate(1, 0, 9000)}, reserve(0));
  REQUIRE(places.size() == 4);
  CHECK(places[0].guest == guest(4));
  CHECK(places[1].guest == guest(2));
  CHECK(places[2].guest == guest(1));
  CHECK(places[3].guest == guest(3));
}

TEST_CASE("place_within_memory_and_reserve", "[placement]") {
  // 64 MiB of QEMU's own go with each guest.
  CHECK(place({seeker(1, 936)}, {candidate(1, 0, 1512)}, reserve(512))[0].target == HostId{1});
  const auto tight = place({seeker(1, 937)}, {candidate(1, 0, 1512)}, reserve(512))[0];
  CHECK(tight.target == kNoHost);
  CHECK(tight.why == "needs 1001 MiB; host 1 has 1000 MiB");
  CHECK(place({seeker(1, 1)}, {}, reserve(0))[0].why == "no host is fit to take it");
}

TEST_CASE("place_counts_what_it_has_promised", "[placement]") {
  const auto places = place({seeker(1, 600), seeker(2, 600)},
                            {candidate(1, 0, 1000), candidate(2, 900, 1000)}, reserve(0));
  CHECK(places[0].target == HostId{1});
  CHECK(places[1].target == HostId{2});
}

// Most of a guest's memory is free until the guest has touched it.
TEST_CASE("place_counts_what_its_guests_may_still_touch", "[placement]") {
  auto host = candidate(1, 0, 60000);
  host.held_mib = 64000;
  CHECK(place({seeker(1, 2000)}, {host}, reserve(0))[0].why ==
        "needs 2064 MiB; host 1 has 1536 MiB");
  auto more = reserve(0);
  more.overcommit = 10;
  CHECK(place({seeker(1, 2000)}, {host}, more)[0].target == HostId{1});
}

TEST_CASE("place_keeps_to_what_is_said_of_hosts", "[placement]") {
  auto picky = seeker(1, 100);
  picky.tried = {HostId{1}};
  picky.rules = {{}, {HostId{2}}, {"db"}, {"ssd"}};
  picky.needs = {"bridge:br0", "pool:images"};
  std::vector<Candidate> hosts;
  for (std::uint16_t i = 1; i <= 6; ++i) hosts.push_back(candidate(i, 100 * i, 9000));
  for (std::size_t i = 3; i < 6; ++i) hosts[i].labels = {"rack-a", "ssd"};
  hosts[3].offers = {"bridge:", "bridge:br1"};
  hosts[4].apart = {"web", "db"};
  hosts[5].offers = {"bridge:", "bridge:br0"};  // what pools it has is unknown
  const auto placed = place({picky}, hosts, reserve(0))[0];
  CHECK(placed.target == HostId{6});
  CHECK(placed.why == "the only host that can take it");
  CHECK(rejections(placed, picky) ==
        "1 refused it or did not answer; 2 is to be avoided; 3 has no label ssd; "
        "4 has no bridge:br0; 5 has a guest of group db; ");
  hosts.pop_back();
  CHECK(
      place({picky}, hosts, reserve(0))[0].why ==
      "no host qualifies; host 1 refused it or did not answer; host 2 is to be avoided; host 3 has "
      "no label ssd; host 4 has no bridge:br0; host 5 has a guest of group db");
}

TEST_CASE("place_apart_what_is_to_be_apart", "[placement]") {
  std::vector<Seeker> seekers{seeker(1, 100), seeker(2, 100), seeker(3, 100)};
  for (auto& one : seekers) one.rules.apart = {"db"};
  const auto places =
      place(seekers, {candidate(1, 0, 9000), candidate(2, 900, 9000)}, reserve(0));
  CHECK(target_of(places, 1) == HostId{1});
  CHECK(target_of(places, 2) == HostId{2});
  CHECK(target_of(places, 3) == kNoHost);
}

TEST_CASE("place_where_it_is_preferred_while_there_is_room", "[placement]") {
  auto fond = seeker(1, 600);
  fond.rules.prefer = {HostId{2}};
  const std::vector hosts{candidate(1, 0, 1000), candidate(2, 900, 1000)};
  CHECK(place({fond}, hosts, reserve(0))[0].target == HostId{2});
  CHECK(place({fond}, hosts, reserve(0))[0].why == "preferred of the 2 hosts that can take it");
  CHECK(target_of(place({fond, seeker(2, 600, 5)}, {hosts[1]}, reserve(0)), 1) == kNoHost);
}

TEST_CASE("place_by_each_policy", "[placement]") {
  // Host 1 is idle, 2 has the most memory left, 3 the fewest guests, 4 the least memory left.
  std::vector hosts{candidate(1, 0, 9000), candidate(2, 500, 30000), candidate(3, 500, 9000),
                    candidate(4, 500, 2000)};
  for (auto& host : hosts) host.guests = host.host == HostId{3} ? 1 : 5;
  auto moved = seeker(1, 1000);
  moved.previous = {HostId{4}, HostId{9}};
  const auto with = [&](std::uint32_t PlacementPolicy::*weight) {
    PlacementPolicy policy;
    policy.reserve_mib = policy.cpu = 0;
    policy.*weight = 1;
    return place({moved}, hosts, policy)[0].target;
  };
  CHECK(with(&PlacementPolicy::cpu) == HostId{1});
  CHECK(with(&PlacementPolicy::memory) == HostId{2});
  CHECK(with(&PlacementPolicy::spread) == HostId{3});
  CHECK(with(&PlacementPolicy::pack) == HostId{4});
  CHECK(with(&PlacementPolicy::previous) == HostId{4});
  PlacementPolicy both;
  both.cpu = 1;
  both.previous = 2;  // 2 x 1000 outweighs a load of 500 permille
  CHECK(place({moved}, hosts, both)[0].target == HostId{4});
}

TEST_CASE("place_on_hosts_kept_free_for_want_of_others", "[placement]") {
  auto policy = reserve(0);
  policy.keep_free = 1;
  const std::vector hosts{candidate(1, 0, 3000), candidate(2, 900, 2000)};
  const auto places = place({seeker(1, 1500), seeker(2, 1500)}, hosts, policy);
  CHECK(target_of(places, 1) == HostId{2});
  CHECK(target_of(places, 2) == HostId{1});
}

TEST_CASE("place_on_an_impaired_host_last", "[placement]") {
  std::vector hosts{candidate(1, 0, 9000), candidate(2, 1000, 9000)};
  hosts[0].last_choice = true;
  auto fond = seeker(1, 100);
  fond.rules.prefer = {HostId{1}};
  CHECK(place({fond}, hosts, reserve(0))[0].target == HostId{2});
  hosts.pop_back();
  CHECK(place({fond}, hosts, reserve(0))[0].target == HostId{1});
}

TEST_CASE("place_on_an_ill_host_rather_than_where_it_failed", "[placement]") {
  std::vector hosts{candidate(1, 0, 9000), candidate(2, 0, 9000), candidate(3, 1000, 9000)};
  hosts[1].quarantined = hosts[1].being_emptied = hosts[2].quarantined = true;
  auto failed = seeker(1, 100);
  CHECK(place({failed}, hosts, reserve(0))[0].target == HostId{1});
  failed.failed_on = HostId{1};
  CHECK(place({failed}, hosts, reserve(0))[0].target == HostId{3});
  hosts.pop_back();
  CHECK(place({failed}, hosts, reserve(0))[0].target == HostId{2});
}

// The small ones go to the idle host first; then the large one fits only if one of them moves.
TEST_CASE("place_moves_others_aside", "[placement]") {
  const auto places = place({seeker(1, 400, 2), seeker(2, 400, 1), seeker(3, 900)},
                            {candidate(1, 0, 1000), candidate(2, 100, 1000)}, reserve(0));
  CHECK(target_of(places, 1) == target_of(places, 2));
  CHECK(target_of(places, 3) != kNoHost);
  CHECK(target_of(places, 3) != target_of(places, 1));
  CHECK(places[2].why == "it has room once others of this plan go elsewhere");
}

TEST_CASE("place_never_gives_a_place_up_for_a_lower_priority", "[placement]") {
  const auto places = place({seeker(1, 900, 1), seeker(2, 400), seeker(3, 400)},
                            {candidate(1, 0, 1000)}, reserve(0));
  CHECK(target_of(places, 1) == HostId{1});
  CHECK(target_of(places, 2) == kNoHost);
  CHECK(target_of(places, 3) == kNoHost);
}

TEST_CASE("place_leaves_out_nothing_that_fits", "[placement]") {
  cases::Judged all;
  for (std::uint64_t seed = 0; seed < 10'000; ++seed) {
    const auto drawn = cases::draw(seed);
    const auto judged = cases::judge(drawn, place(drawn.seekers, drawn.hosts, drawn.policy));
    INFO("case " << seed);
    REQUIRE(judged.faults == std::vector<std::string>{});
    all.placed += judged.placed;
    all.left_out += judged.left_out;
  }
  CHECK(all.placed > 10'000);
  CHECK(all.left_out > 10'000);
}

TEST_CASE("place_alike_in_whatever_order_things_are_named", "[placement]") {
  std::mt19937_64 random(1);
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    auto drawn = cases::draw(seed);
    const auto before = place(drawn.seekers, drawn.hosts, drawn.policy);
    std::shuffle(drawn.seekers.begin(), drawn.seekers.end(), random);
    std::shuffle(drawn.hosts.begin(), drawn.hosts.end(), random);
    const auto after = place(drawn.seekers, drawn.hosts, drawn.policy);
    REQUIRE(before.size() == after.size());
    for (std::size_t i = 0; i < before.size(); ++i) {
      CHECK(before[i].guest == after[i].guest);
      CHECK(before[i].target == after[i].target);
    }
  }
}
