// How hosts are divided into detection domains, and what a failure then takes.
#include <algorithm>
#include <catch2/catch.hpp>
#include <map>
#include <random>
#include <set>

#include "domain-split/losses.hpp"
#include "domain-split/names.hpp"

using namespace wardom;
using namespace wardom::split;

namespace {

void put(Host& host, Kind kind, std::vector<std::string> on) {
  host.on[static_cast<std::size_t>(kind)] = std::move(on);
}

Host host(int number, const std::string& network_switch, const std::string& feed) {
  Host one;
  one.name = "n" + std::to_string(number);
  put(one, Kind::network_switch, {network_switch});
  put(one, Kind::feed, {feed});
  return one;
}

// Switches and feeds whose loss takes the majority of a domain.
std::size_t takers(const Site& site, const std::vector<Domain>& domains) {
  std::size_t count = 0;
  for (const auto& loss : losses(site, domains))
    if (loss.kind == Kind::network_switch || loss.kind == Kind::feed) count += loss.taken.size();
  return count;
}

// Tries every division: host by host into each domain that has begun, or into a new one.
bool can_be_divided(const Site& site, const Policy& policy, std::vector<Domain>& domains,
                    std::size_t next) {
  if (next == site.hosts.size())
    return std::all_of(domains.begin(), domains.end(),
                       [&](const Domain& one) { return one.hosts.size() >= policy.least; }) &&
           takers(site, domains) == 0;
  for (std::size_t i = 0; i <= domains.size(); ++i) {
    const bool fresh = i == domains.size();
    if (fresh) domains.emplace_back();
    bool found = false;
    if (domains[i].hosts.size() < policy.most) {
      domains[i].hosts.push_back(next);
      found = can_be_divided(site, policy, domains, next + 1);
      domains[i].hosts.pop_back();
    }
    if (fresh) domains.pop_back();
    if (found) return true;
    if (fresh) break;
  }
  return false;
}

// Racks of 16 hosts with a switch each; the hosts are on two power feeds in turn.
Site data_centre(int hosts) {
  Site site;
  for (int i = 0; i < hosts; ++i) {
    const auto rack = std::to_string(i / 16);
    site.hosts.push_back(host(i, "s" + rack, i % 2 == 0 ? "a" : "b"));
    put(site.hosts.back(), Kind::rack, {"r" + rack});
  }
  return site;
}

}  // namespace

TEST_CASE("division_leaves_no_majority_on_one_thing_whenever_that_can_be") {
  std::mt19937 random(7);
  const auto below = [&](unsigned most) { return static_cast<int>(random() % most); };
  int possible = 0, impossible = 0;
  for (int round = 0; round < 400; ++round) {
    Site site;
    const int hosts = 4 + below(4), switches = 2 + below(3), feeds = 2 + below(2);
    for (int i = 0; i < hosts; ++i)
      site.hosts.push_back(host(i, "s" + std::to_string(below(static_cast<unsigned>(switches))),
                                "f" + std::to_string(below(static_cast<unsigned>(feeds)))));
    Policy policy;
    policy.least = 2 + static_cast<unsigned>(below(2));
    policy.most = policy.least + 1 + static_cast<unsigned>(below(4));
    policy.about = policy.least + static_cast<unsigned>(below(policy.most - policy.least + 1));
    const auto domains = divide(site, policy);
    std::vector<Domain> tried;
    const bool can = can_be_divided(site, policy, tried, 0);
    ++(can ? possible : impossible);
    INFO("round " << round << ", " << hosts << " hosts, " << policy.least << "-" << policy.most);
    if (!domains) {
      CHECK_FALSE(can);
      continue;
    }
    CHECK((takers(site, domains.value()) == 0) == can);
    std::multiset<std::size_t> placed;
    for (const auto& domain : domains.value()) {
      CHECK(domain.hosts.size() >= policy.least);
      CHECK(domain.hosts.size() <= policy.most);
      placed.insert(domain.hosts.begin(), domain.hosts.end());
    }
    CHECK(placed.size() == site.hosts.size());
    CHECK(std::set(placed.begin(), placed.end()).size() == site.hosts.size());
  }
  CHECK(possible > 50);
  CHECK(impossible > 50);
}

TEST_CASE("division_of_a_large_site_bears_every_single_loss") {
  const auto site = data_centre(2000);
  const auto domains = divide(site, {});
  REQUIRE(domains.has_value());
  CHECK(domains.value().size() == 250);
  CHECK(takers(site, domains.value()) == 0);
  for (const auto& loss : losses(site, domains.value()))
    if (loss.kind == Kind::rack) CHECK(loss.taken.empty());
  std::map<std::size_t, std::size_t> guards;
  for (std::size_t i = 0; i < domains.value().size(); ++i) {
    const auto& by = domains.value()[i].guardians;
    REQUIRE(by.size() == kGuardians);
    CHECK(std::find(by.begin(), by.end(), i) == by.end());
    for (const auto guardian : by) ++guards[guardian];
  }
  for (const auto& [domain, count] : guards) CHECK(count == kGuardians);
}

TEST_CASE("division_does_not_depend_on_the_order_of_the_hosts") {
  auto site = data_centre(80);
  const auto named = [&] {
    std::vector<std::vector<std::string>> all;
    const auto domains = divide(site, {});
    for (const auto& domain : domains.value()) {
      all.emplace_back();
      for (const auto at : domain.hosts) all.back().push_back(site.hosts[at].name);
    }
    return all;
  };
  const auto before = named();
  std::shuffle(site.hosts.begin(), site.hosts.end(), std::mt19937(3));
  CHECK(named() == before);
}

TEST_CASE("division_keeps_racks_together_where_it_is_to") {
  Site site;  // four racks, each host on both of two switches
  for (int i = 0; i < 32; ++i) {
    Host one = host(i, "s1", "a");
    put(one, Kind::network_switch, {"s1", "s2"});
    put(one, Kind::feed, {"a", "b"});
    put(one, Kind::rack, {"r" + std::to_string(i % 4)});
    site.hosts.push_back(std::move(one));
  }
  const auto racks = [&](Racks wish) {
    Policy policy;
    policy.racks = wish;
    std::size_t most = 0;
    for (const auto& loss : losses(site, divide(site, policy).value()))
      if (loss.kind == Kind::rack) most = std::max(most, loss.worst);
    return most;
  };
  CHECK(racks(Racks::together) == 8);
  CHECK(racks(Racks::spread) == 2);
}

TEST_CASE("hosts_that_are_added_leave_the_others_where_they_are") {
  auto site = data_centre(32);  // two racks, each with its switch
  for (std::size_t i = 0; i < 16; ++i) site.hosts[i].domain = i % 2 == 0 ? "a" : "b";
  const auto domains = extend(site, {});
  REQUIRE(domains.has_value());
  std::size_t stayed = 0;
  for (const auto& domain : domains.value())
    for (const auto at : domain.hosts)
      if (!site.hosts[at].domain.empty()) {
        CHECK(site.hosts[at].domain == domain.name);
        ++stayed;
      }
  CHECK(stayed == 16);
  CHECK(takers(site, domains.value()) == 0);  // a domain of the new rack alone has one switch
  CHECK(domains.value().size() == 2);
  Policy full;
  full.most = 8;  // there is no room beside the others
  CHECK(extend(site, full).value().size() == 4);
  site.hosts[2].on[static_cast<std::size_t>(Kind::store)] = {"san2"};
  CHECK(extend(site, {}).error().message.find("domain a has hosts of two stores") == 0);
}

TEST_CASE("division_never_mixes_hosts_of_two_stores") {
  auto site = data_centre(20);
  for (std::size_t i = 0; i < 20; ++i) put(site.hosts[i], Kind::store, {i < 15 ? "san1" : "san2"});
  const auto domains = divide(site, {});
  REQUIRE(domains.has_value());
  for (const auto& domain : domains.value()) {
    std::set<std::string> stores;
    for (const auto at : domain.hosts) stores.insert(site.hosts[at].of(Kind::store).front());
    CHECK(stores.size() == 1);
  }
  CHECK(domains.value().back().guardians.empty());  // the only one on its store
  for (std::size_t i = 15; i < 18; ++i) put(site.hosts[i], Kind::store, {"san1"});
  CHECK(divide(site, {}).error().message ==
        "store san2 has 2 hosts (n18, n19), which no domains of 4 to 16 hosts hold; give other "
        "sizes, such as --sizes 2-16");
}

TEST_CASE("a_ring_notices_a_death_after_its_tokens_time_and_consensus") {
  using std::chrono::milliseconds;
  CHECK(kCorosyncTimes.notices(4) == milliseconds{9460});
  CHECK(kCorosyncTimes.notices(16) == milliseconds{26620});
  CHECK(kDomainTimes.notices(1) == milliseconds{2200});
  CHECK(most_hosts_within(milliseconds{3520}, kDomainTimes) == 8);
  CHECK(most_hosts_within(milliseconds{3519}, kDomainTimes) == 7);
  CHECK(most_hosts_within(milliseconds{2199}, kDomainTimes) == 0);
}

TEST_CASE("names_are_in_the_order_in_which_people_count") {
  const std::vector<std::string> names{"a", "n1", "n01", "n2", "n2a", "n10", "n10b2", "n10b10"};
  for (std::size_t i = 0; i < names.size(); ++i)
    for (std::size_t k = 0; k < names.size(); ++k)
      if (names[i] != "n01" && names[k] != "n01") CHECK(in_order(names[i], names[k]) == (i < k));
  CHECK(in_order("n1", "n01") != in_order("n01", "n1"));
}
