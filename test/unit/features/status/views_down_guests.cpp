// Guests that are down, remedies as commands, and problems that an operation has caused.
#include <algorithm>
#include <catch2/catch.hpp>
#include <string>
#include <vector>

#include "libha/features/status/why.hpp"
#include "test/unit/features/status/reporting_hosts.hpp"

namespace wardom::daemon {
namespace {

const api::Problem* problem_with_id(const api::Status& shown, const std::string& id) {
  const auto found = std::ranges::find(shown.problems, id, &api::Problem::id);
  return found == shown.problems.end() ? nullptr : &*found;
}

// As the other host shows it.
api::Status after_the_plug_is_pulled(Reporting& hosts, std::size_t victim,
                                     const std::string& updated = {}) {
  hosts.two.domain.power_off(*hosts.two.domain.hosts[victim], true, Duration{});
  hosts.two.run(sim::ms(5000));
  auto sight = hosts.sight(1 - victim);
  if (!updated.empty())
    sight.operations = {{"7", "host-update", "root on n9", updated, "rebooting"}};
  return status(sight);
}

}  // namespace

TEST_CASE("a_guest_of_a_silent_host_is_named_and_not_called_running") {
  Reporting hosts;
  const auto shown = after_the_plug_is_pulled(hosts, 0);
  const auto& guest = shown.guests.at(0);
  CHECK(guest.state == api::GuestState::unknown);
  CHECK(guest.condition == api::GuestCondition::unconfirmed);
  const auto* problem = problem_with_id(shown, "guest-down");
  REQUIRE(problem != nullptr);
  CHECK(problem->guests == std::vector{guest.name});
  CHECK(problem->commands.at(0).command == "wardomctl host confirm-dead n1");
  CHECK_THAT(why(hosts.sight(1), {guest.name}).value().answer.at(0),
             Catch::StartsWith(guest.name + " was last seen running on n1"));
}

TEST_CASE("an_operation_takes_in_only_the_downtime_of_its_own_empty_host") {
  Reporting hosts;
  const auto operation_of = [&](std::size_t victim, const std::string& updated) {
    const auto shown = after_the_plug_is_pulled(hosts, victim, updated);
    const auto* problem = problem_with_id(shown, "host-not-proved-dead");
    if (problem == nullptr) problem = problem_with_id(shown, "host-suspect");
    REQUIRE(problem != nullptr);
    if (!problem->operation.empty()) CHECK_THAT(problem->do_, !Catch::Contains("confirm-dead"));
    return problem->operation;
  };
  SECTION("its own") { CHECK(operation_of(1, "n2") == "7"); }
  SECTION("another host") { CHECK(operation_of(1, "n1").empty()); }
  SECTION("a host with a guest") { CHECK(operation_of(0, "n1").empty()); }
}

TEST_CASE("an_operation_hides_no_remedy_before_its_first_step_or_where_guests_are_at_risk") {
  Reporting hosts;
  const auto is_attributed = [&](std::size_t host, const std::string& step) {
    auto sight = hosts.sight(host);
    sight.problems = {{"volume-unusable/no-keeper"_problem, core::about(hosts.id(host))}};
    sight.operations = {{"7", "config-push", "root on n9", "", step}};
    const auto shown = status(sight);
    const auto* problem = problem_with_id(shown, "volume-unusable");
    REQUIRE(problem != nullptr);
    return !problem->operation.empty();
  };
  CHECK(is_attributed(1, "restarting"));
  CHECK_FALSE(is_attributed(1, ""));
  CHECK_FALSE(is_attributed(0, "restarting"));
}

TEST_CASE("a_remedys_command_reaches_other_hosts_with_its_names_quoted") {
  Reporting hosts;
  hosts.local[1] = {{"guest-definition/autostart"_problem,
                     core::about_guest("it's; here"),
                     {{"what", "has autostart"}}}};
  hosts.run(2);
  const auto shown = status(hosts.sight(0));
  const auto* problem = problem_with_id(shown, "guest-definition");
  REQUIRE(problem != nullptr);
  REQUIRE(problem->commands.size() == 1);
  CHECK(problem->commands[0].command == R"(virsh autostart --disable 'it'\''s; here')");
  CHECK(problem->commands[0].on == "n2");
}

}  // namespace wardom::daemon
