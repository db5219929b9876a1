// The planner under the rules between guests.
#include <catch2/catch.hpp>

#include "libha/core/placement/placement.hpp"

namespace wardom::core {
namespace {

Seeker member(std::uint8_t number, GuestRules rules) {
  Seeker one;
  one.guest.bytes[0] = number;
  one.name = "g" + std::to_string(number);
  one.memory_kib = std::uint64_t{1000} * 1024;
  one.vcpus = 1;
  one.rules = std::move(rules);
  return one;
}

Candidate host(std::uint16_t id, std::uint64_t free_mib, const std::string& label = "ssd") {
  Candidate one{};
  one.host = HostId{id};
  one.load = {100U * id, 4, 65536, free_mib};
  one.labels = {label};
  return one;
}

std::vector<int> targets(const std::vector<Seeker>& guests, const std::vector<Candidate>& hosts) {
  PlacementPolicy policy;
  policy.reserve_mib = 0;
  std::vector<int> ids;
  for (const auto& one : place(guests, hosts, policy)) ids.push_back(one.target.value);
  return ids;
}

}  // namespace

TEST_CASE("soft_group_shares_a_host_only_for_want_of_another", "[groups]") {
  GuestRules rules;
  rules.apart = {"db"};
  const std::vector hosts{host(1, 9000), host(2, 9000)};
  CHECK(targets({member(1, rules), member(2, rules), member(3, rules)}, hosts) ==
        std::vector{1, 2, 0});
  rules.apart_soft = true;
  CHECK(targets({member(1, rules), member(2, rules), member(3, rules)}, hosts) ==
        std::vector{1, 2, 1});
}

TEST_CASE("group_is_kept_apart_by_label", "[groups]") {
  GuestRules rules;
  rules.apart = {"db"};
  rules.apart_by = "rack";
  const std::vector hosts{host(1, 9000, "rack-a"), host(2, 9000, "rack-a"),
                          host(3, 9000, "rack-b")};
  CHECK(targets({member(1, rules), member(2, rules), member(3, rules)}, hosts) ==
        std::vector{1, 3, 0});
  auto late = member(1, rules);
  late.taken_zones = {{"rack-a", 0}};
  CHECK(targets({late}, hosts) == std::vector{3});
}

TEST_CASE("a_guest_with_a_group_rule_makes_room_for_another", "[groups]") {
  GuestRules rules;
  rules.apart = {"db"};
  std::vector pair{member(1, rules), member(2, rules)};
  pair[1].rules.avoid = {HostId{2}};
  std::vector hosts{host(1, 1500, "rack-a"), host(2, 1500, "rack-b")};
  SECTION("together") { pair[0].rules.together = "shop"; }
  SECTION("soft") { pair[0].rules.apart_soft = true; }
  SECTION("zones") {
    pair[0].rules.apart_by = pair[1].rules.apart_by = "rack";
    CHECK(targets(pair, {hosts[0], host(2, 1500, "rack-a")}) == std::vector{1, 0});
  }
  CHECK(targets(pair, hosts) == std::vector{2, 1});
}

TEST_CASE("companions_go_where_all_have_room_and_part_rather_than_wait", "[groups]") {
  GuestRules rules;
  rules.together = "shop";
  std::vector pair{member(1, rules), member(2, rules)};
  pair[0].companions = {{pair[1].guest, HostId{9}, 1064}};
  pair[1].companions = {{pair[0].guest, HostId{9}, 1064}};
  CHECK(targets(pair, {host(1, 1500), host(2, 2500)}) == std::vector{2, 2});
  CHECK(targets(pair, {host(1, 1500), host(2, 1500)}) == std::vector{1, 2});
  pair[0].companions[0].host = HostId{2};
  CHECK(targets({pair[0]}, {host(1, 9000), host(2, 9000)}) == std::vector{2});
}

}  // namespace wardom::core
