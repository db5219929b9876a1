// What an inventory of hosts says, and what is wrong with it.
#include <catch2/catch.hpp>

#include "domain-split/site.hpp"

using namespace wardom;
using namespace wardom::split;

namespace {

using Names = std::vector<std::string>;

std::string fault(const std::string& text, const std::string& name = "hosts.csv") {
  const auto site = read_site(text, name);
  return site ? "" : site.error().message;
}

}  // namespace

TEST_CASE("site_reads_a_sheet") {
  const auto site = read_site(
      "\xef\xbb\xbf# made by hand\r\nname, rack,switch,feed\r\nn1,r1,s1,b+a\r\n\nn2,r2,,a+a\n",
      "hosts.csv");
  REQUIRE(site.has_value());
  const auto& hosts = site.value().hosts;
  REQUIRE(hosts.size() == 2);
  CHECK(hosts[0].of(Kind::rack) == Names{"r1"});
  CHECK(hosts[0].of(Kind::feed) == Names{"a", "b"});
  CHECK(hosts[1].of(Kind::network_switch).empty());
  CHECK(hosts[1].of(Kind::feed) == Names{"a"});
}

TEST_CASE("site_names_every_fault_of_a_sheet") {
  CHECK(fault("").find("hosts.csv: has no hosts; its first line names the columns: name") == 0);
  CHECK(fault("name,swich\nn1,s\n") ==
        "hosts.csv:1:6: key `swich`: is no column; did you mean `switch`?");
  CHECK(fault("rack\nr1\n") == "hosts.csv:1:1: key `name`: is missing; each host needs one");
  CHECK(fault("name,rack\nn1,r1\nn1,r2\nn2\n") ==
        "hosts.csv:3:1: key `name`: n1 is already that of line 2; each host stands once\n"
        "hosts.csv:4:1: has 1 fields, and the first line names 2 columns");
  CHECK(fault("name,mgmt\nn1,here\n") ==
        "hosts.csv:2:4: key `mgmt`: is \"here\"; give an IPv4 or IPv6 address, not a name");
  CHECK(fault("name,feed\nn1,a+b c\n").find("hosts.csv:2:6: key `feed`: is \"b c\"; give") == 0);
}

TEST_CASE("site_reads_racks_with_what_their_hosts_stand_on") {
  const auto site = read_site(R"(
[[rack]]
name = "r1"
switch = ["s1", "s2"]
feed = "a"
[[host]]
name = "n1"
rack = "r1"
feed = "b"
)",
                              "site.toml");
  REQUIRE(site.has_value());
  const auto& host = site.value().hosts.front();
  CHECK(host.of(Kind::rack) == Names{"r1"});
  CHECK(host.of(Kind::network_switch) == Names{"s1", "s2"});
  CHECK(host.of(Kind::feed) == Names{"b"});
  CHECK(fault("[[rack]]\nname = \"r1\"\n[[host]]\nname = \"n1\"\nrack = \"r2\"\n", "site.toml") ==
        "site.toml:5:8: key `host.n1.rack`: names \"r2\", which no [[rack]] has; did you mean "
        "\"r1\"?");
  CHECK(fault("[[host]]\nname = \"n1\"\n[[host]]\nname = \"n1\"\n", "site.toml")
            .find("site.toml:4:8: key `host.n1.name`: name n1 is already that of another host") ==
        0);
}

TEST_CASE("site_reads_a_clusters_wardom_toml") {
  const auto site = read_site(R"(
[cluster]
name = "test"
[volume]
path = "/dev/null"
[[domain]]
name = "east"
id = 1
[[host]]
name = "n1"
id = 1
domain = "east"
mgmt = "10.0.0.1"
storage = "10.1.0.1"
labels = ["ssd", "rack-7", "feed-a", "feed-b"]
)",
                              "wardom.toml");
  REQUIRE(site.has_value());
  const auto& host = site.value().hosts.front();
  CHECK(host.domain == "east");
  CHECK(host.of(Kind::rack) == Names{"7"});
  CHECK(host.of(Kind::feed) == Names{"a", "b"});
  CHECK(host.of(Kind::store).empty());
}
