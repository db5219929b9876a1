// What is read of a site, and what is made of it.
#include <algorithm>
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <map>
#include <string>

#include "libha/features/domains/site/problems.hpp"
#include "libha/features/domains/site/site_json.hpp"
#include "test/unit/features/status/site_fixture.hpp"

namespace wardom::site {
namespace {

struct ReadSite {
  explicit ReadSite(unsigned domains) : volume(domains, std::size_t{8} * domains) {}

  void look(int times = 1) {
    for (int i = 0; i < times; ++i) {
      now = now + std::chrono::seconds{2};
      volume.ghosts.beat();
      volume.reads.clear();
      REQUIRE(reader.look(volume));
    }
  }
  // Of the hosts that are not alive.
  [[nodiscard]] std::map<std::string, std::string> states() const {
    std::map<std::string, std::string> found;
    for (const auto& domain : picture_of(reader))
      for (const auto& host : domain.hosts)
        if (host.state != HostState::alive) found[host.config->name] = to_text(host.state);
    return found;
  }
  [[nodiscard]] std::string problems(std::size_t domain) const {
    std::string text;
    const auto picture = picture_of(reader);
    for (const auto& one : problems_of(picture.at(domain), volume.config, reader.geometry())) {
      CHECK_FALSE(one.remedy.empty());
      text += std::string(to_text(one.severity)) + " " + one.where + ": " + one.what + "\n";
    }
    return text;
  }

  GhostVolume volume;
  Instant now{std::chrono::hours{1}};
  Reader reader{volume.config, [this] { return now; }};
};

}  // namespace

TEST_CASE("a_host_is_alive_only_once_its_slot_has_been_seen_to_move") {
  using States = std::map<std::string, std::string>;
  ReadSite site(3);
  site.look();
  CHECK(site.states().at("n1") == "checking");
  site.look();
  CHECK(site.states() == States{{"n6", "dead"}, {"n10", "checking"}});
  site.look();
  CHECK(site.states() == States{{"n6", "dead"}, {"n10", "silent"}});
  CHECK(is_settled(picture_of(site.reader)));
  // They may have stopped at any time since.
  site.reader.interrupt();
  site.look();
  CHECK(site.states().at("n1") == "checking");
  CHECK(site.states().at("n10") == "silent");
}

TEST_CASE("each_fault_of_another_domain_is_a_problem") {
  using Catch::Contains;
  ReadSite site(10);
  site.look(3);
  CHECK(site.problems(0).empty());
  CHECK(site.problems(1) == "critical n6: dead (proof: power-off)\n");
  CHECK_THAT(site.problems(2), Contains("critical n10: silent") &&
                                   Contains("build-20, mail-19: without a living host"));
  CHECK_THAT(site.problems(3), Contains("critical domain d4: disarmed by admin1 on n14"));
  CHECK_THAT(site.problems(4),
             Contains("warning n18: daemon-down") && Contains("note n19: is in maintenance"));
  CHECK_THAT(site.problems(5), Contains("critical domain d6: nobody decides"));
  CHECK_THAT(site.problems(6), Contains("critical n26: a cell of the state volume cannot"));
  CHECK_THAT(site.problems(7),
             Contains("warning n30: health: would be quarantined: power supply 2 has failed") &&
                 Contains("warning n31: mgmt-lost"));
  CHECK_THAT(site.problems(8), Contains("given up by n34: libvirt") && Contains("no host of the"));
  CHECK(site.problems(9) ==
        "critical domain d10: none of its hosts writes a disk heartbeat; guests without a living "
        "host: 8\n");
}

TEST_CASE("a_recovered_guest_is_listed_once_and_names_stay_text") {
  ReadSite site(9);
  site.look(3);
  const auto picture = picture_of(site.reader);
  const auto guests = boost::json::parse(guest_rows(picture)).as_array();
  CHECK(guests.size() == 70);  // two are in the damaged table
  const boost::json::value odd = boost::json::array{"=<b>\"odd\" & 'name'</b>", 33, "given-up"};
  CHECK(std::ranges::count(guests, odd) == 1);
  const auto hosts = boost::json::parse(host_rows(picture));
  CHECK(serialize(hosts.at(5)) == R"(["n6",1,"dead",0,"10.0.0.7"])");
  CHECK(hosts.at(6).at(3) == 4);
  const auto listed = mapping::write(domain_list(picture));
  CHECK(serialize(listed.at(2).at("without_host")) == R"(["build-20","mail-19"])");
  CHECK(listed.at(2).at("alive") == 3);
}

TEST_CASE("a_calm_site_is_read_in_turns_and_a_stirred_domain_at_once") {
  ReadSite site(200);
  site.look();
  CHECK(site.volume.reads[Region::table] == 800);
  CHECK(site.volume.reads[Region::decision] == 200);
  site.look(8);
  const auto revision = site.reader.revision();
  site.look();
  CHECK(site.volume.reads[Region::table] == kHostsPerLook);
  CHECK(site.reader.revision() == revision);
  CHECK(site.now - site.reader.oldest_reading() <= std::chrono::seconds{8});
  auto& decision = site.volume.cells.at(wire::decision_cell(HostId{797}));
  decision.sequence = decision.sequence.next();
  site.look();
  CHECK(site.volume.reads[Region::table] == kHostsPerLook + 4);
  CHECK(site.reader.domains().back().read_whole == site.now);
}

TEST_CASE("an_unreadable_volume_is_an_error_and_no_site_of_silent_hosts") {
  ReadSite site(1);
  site.volume.fails = true;
  CHECK(site.reader.look(site.volume).error().message == "Input/output error");
}

TEST_CASE("hosts_beyond_the_volume_are_problems") {
  ReadSite site(1);
  site.volume.shape.hosts = 3;
  site.volume.cells.clear();
  site.look(2);
  CHECK_THAT(site.problems(0), Catch::Contains("n4: the state volume has no room for its id"));
}

}  // namespace wardom::site
