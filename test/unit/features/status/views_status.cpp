// `wardomctl status` as wardomd answers it.
#include <boost/json.hpp>
#include <catch2/catch.hpp>

#include "libha/features/status/domain_view.hpp"
#include "test/support/problem_words.hpp"
#include "test/unit/features/status/views_fixture.hpp"

using namespace wardom;

namespace {

// The problems with this text in `what`.
std::vector<boost::json::object> problems(const daemon::StatusContext& sight,
                                          const std::string& text) {
  std::vector<boost::json::object> found;
  const auto status = mapping::write(daemon::status(sight));
  for (const auto& one : status.at("problems").as_array())
    if (std::string(one.at("what").as_string()).find(text) != std::string::npos)
      found.push_back(one.as_object());
  return found;
}

}  // namespace

TEST_CASE("status_lists_notes_apart_from_problems") {
  const auto config = daemon::two_hosts();
  daemon::TwoHosts two(0);
  two.power_on();
  two.run(sim::ms(5000));
  const auto& host = *two.domain.hosts[0];
  daemon::StatusContext sight{config, *config.find_host(host.id), *host.loop, {}};
  const auto of_n2 = [](const char* what, bool note) {
    return core::Problem{"keeper-trouble"_problem, core::about(HostId{2}),
                         {{"what", what}, {"remedy", "know it"}}, note};
  };
  sight.problems = {of_n2("a fault", false), of_n2("a risk", true)};
  CHECK(problems(sight, "a fault").size() == 1);
  CHECK(problems(sight, "a risk").empty());
  const auto note = boost::json::parse(R"({"id": "keeper-trouble", "check": "services",
      "what": "a risk", "where": "n2", "do": "know it", "hosts": ["n2"], "guests": [],
      "commands": [], "operation": null})");
  const auto notes = mapping::write(daemon::status(sight)).at("notes").as_array();
  CHECK(std::count(notes.begin(), notes.end(), note) == 1);
}

TEST_CASE("status_shows_what_the_keeper_has_for_an_operator") {
  const auto config = daemon::two_hosts();
  daemon::TwoHosts two(0);
  two.power_on();
  two.run(sim::ms(5000));
  auto& d = two.domain;
  auto& host = *d.hosts[0];
  daemon::StatusContext sight{config, *config.find_host(host.id), *host.loop, {}};
  CHECK(problems(sight, "a list is malformed").empty());
  port::KeeperTroubles told;
  told.troubles.push_back({"a list is malformed", "remove it"});
  d.to_daemon(host, sim::us(10), told);
  two.run(sim::ms(100));
  const auto shown = problems(sight, "a list is malformed");
  REQUIRE(shown.size() == 1);
  CHECK(shown[0].at("where") == "n1");
  CHECK(shown[0].at("do") == "remove it");
  d.to_daemon(host, sim::us(10), port::VolumeLost{"the keeper is gone"});
  two.run(sim::ms(100));
  CHECK(problems(sight, "a list is malformed").empty());
}

TEST_CASE("status_names_a_lost_guest_of_a_host_that_is_up_again") {
  const auto config = daemon::two_hosts();
  daemon::TwoHosts two(1);
  two.power_on();
  two.run(sim::ms(5000));
  auto& hosts = two.domain.hosts;
  two.run(sim::ms(15'000));
  two.protect_all_on(*hosts[1]);
  two.run(sim::ms(5000));
  REQUIRE(hosts[0]->loop->member().guests().size() == 1);
  const auto sight = [&] {
    return daemon::StatusContext{config, config.hosts[0], *hosts[0]->loop, {}};
  };
  CHECK(problems(sight(), "lost: ").empty());
  for (auto& host : hosts) two.domain.power_off(*host, false, {});
  two.run(sim::ms(1000));
  two.power_on();
  two.run(sim::ms(20'000));  // without leases, nothing proves the earlier boots over
  const auto status = mapping::write(daemon::status(sight()));
  CHECK(status.at("hosts").at(1).at("state") == "alive");
  CHECK(status.at("guests").at(0).at("state") == "lost");
  const auto told = problems(sight(), "lost: it ran in an earlier boot of n2");
  REQUIRE(told.size() == 1);
  CHECK(told[0].at("where") == status.at("guests").at(0).at("name"));
  const auto console = daemon::DomainView().render(sight()).problems;
  REQUIRE_FALSE(console.empty());
  CHECK(console.front().what == told[0].at("what").as_string().c_str());
  CHECK(console.front().severity == site::Severity::critical);
}

TEST_CASE("status_does_not_judge_leases_by_old_slots_during_a_hold") {
  const auto config = daemon::two_hosts();
  daemon::TwoHosts two(0);
  two.power_on();
  two.run(sim::ms(5000));
  auto& host = *two.domain.hosts[0];
  const daemon::StatusContext sight{config, config.hosts[0], *host.loop, {}};
  CHECK(problems(sight, "holds no lease").size() == 2);
  two.domain.to_daemon(host, sim::us(10),
                       port::VolumeLost{"/v: is held for planned work", VolumeFault::planned_hold});
  two.run(sim::ms(100));
  for (const auto& problem : host.loop->member().problems(host.loop->now().at))
    CHECK(in_words(problem).remedy.find("watchdog") == std::string::npos);
  CHECK(problems(sight, "is held").at(0).at("do").as_string().starts_with(
      "run `wardomctl volume resume`"));
}

TEST_CASE("reads_that_do_not_complete_are_known_to_stop_recovery") {
  daemon::TwoHosts two(0);
  two.power_on();
  two.run(sim::ms(5000));
  auto& host = *two.domain.hosts[0];
  two.domain.set_storage(host, false);
  two.run(sim::ms(15'000));
  const auto found = host.loop->member().problems(host.loop->now().at);
  REQUIRE_FALSE(found.empty());
  CHECK(found.front().id == "volume-reads-stall"_problem);
  CHECK(in_words(found.front()).severity == wire::ProblemSeverity::critical);
}
