// Emptying a host through Nova, with faults, against test/support/nova_stand_in.py. The real Nova:
// test/contract/nova_contract.cpp.
#include <algorithm>
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "libha/features/health/remedies/nova_remedy.hpp"
#include "libha/features/health/remedies/remedies.hpp"
#include "libha/features/reports/delivery/http.hpp"
#include "test/support/remedy_fixture.hpp"

namespace wardom::health {
namespace {

using namespace std::chrono_literals;
using Catch::Contains;
using core::HealthState;

struct Cloud {
  Cloud() { context.guidance = guidance_of(HealthState::evacuating); }

  // Returns the stand-in's state.
  boost::json::value set(const std::string& change) const {
    return boost::json::parse(report::send({server.url("/control"), {}, change, 20s, 20s}).body);
  }
  std::string state(const char* key) const { return boost::json::serialize(set("{}").at(key)); }
  void restart() { remedy.emplace(config, config.hosts[0], folder.path / "nova.json"); }
  // Late enough for any retry. Returns the troubles.
  std::string round() {
    if (!remedy) restart();
    context.step(*remedy, 10min);
    return lines_of(context.troubles);
  }
  auto requests_to(const char* part) const {
    return std::ranges::count_if(server.requests(), [&](const auto& request) {
      return request.at("path").as_string().find(part) != boost::json::string::npos;
    });
  }

  Folder folder;
  report::Receiver server{folder.path, PYTHON, NOVA_STAND_IN};
  Config config{nova_config(server.url("/v3"), folder.path)};
  TestContext context;
  std::optional<NovaRemedy> remedy;
};

constexpr const char* kThree = R"({"add": [{"name": "a"}, {"name": "b"}, {"name": "c"}]})";

}  // namespace

TEST_CASE_METHOD(Cloud, "a_host_is_emptied_a_few_at_a_time_across_a_restart_and_enabled_again") {
  set(R"({"add": [{"name": "elsewhere", "OS-EXT-SRV-ATTR:host": "n10"}]})");
  set(kThree);
  CHECK_THAT(round(), Contains("note: Nova empties n1; migrating: a, b; waiting: 1 instance"));
  CHECK(state("disabled_reason") == R"("Wardom: fan 2 has stopped")");
  restart();
  round();
  CHECK(state("migrating") == R"(["a","b"])");
  set(R"({"finish": true, "token": "token-2"})");
  round();
  CHECK(state("migrating") == R"(["c"])");
  set(R"({"finish": true})");
  CHECK(round() == "note: nova-compute on n1 is disabled by Wardom\n");
  CHECK(context.actions.size() == 4);
  CHECK_THAT(lines_of(context.actions), Contains("has live-migrated a (") && Contains(") to n2"));
  CHECK(requests_to("/action") == 3);
  CHECK(requests_to("/auth/tokens") == 3);
  CHECK(requests_to("not-followed") == 0);

  auto in_maintenance = guidance_of(HealthState::healthy);
  in_maintenance.maintenance = true;
  for (const auto& guidance :
       {guidance_of(HealthState::quarantined), guidance_of(HealthState::unknown), in_maintenance}) {
    context.guidance = guidance;
    round();
    CHECK(state("status") == R"("disabled")");
  }
  restart();
  context.guidance = guidance_of(HealthState::healthy);
  CHECK(round().empty());
  CHECK(state("status") == R"("enabled")");
}

TEST_CASE_METHOD(Cloud, "a_service_that_somebody_else_has_disabled_stays_so") {
  set(R"({"status": "disabled", "disabled_reason": "new DIMMs", "add": [{"name": "a"}]})");
  round();
  CHECK(state("migrating") == R"(["a"])");
  context.guidance = guidance_of(HealthState::healthy);
  round();
  CHECK(state("disabled_reason") == R"("new DIMMs")");
}

TEST_CASE_METHOD(Cloud, "without_act_arming_or_force_nothing_is_changed") {
  set(kThree);
  set(R"({"add": [{"name": "off", "status": "SHUTOFF"}]})");
  SECTION("advise") { config.health.mode = core::HealthMode::advise; }
  SECTION("disarmed") { context.guidance->armed = false; }
  SECTION("braked") { context.guidance->in_force = false; }
  CHECK(round() ==
        "note: Wardom would disable nova-compute on n1 and live-migrate 3 instances; these cannot "
        "leave live: off (SHUTOFF)\n");
  for (const auto& request : server.requests())
    CHECK((request.at("method") == "GET" || request.at("path") == "/v3/auth/tokens"));
}

TEST_CASE_METHOD(Cloud, "no_migration_begins_once_the_state_has_ended_or_wardomd_is_silent") {
  set(kThree);
  round();
  set(R"({"finish": true})");
  context.guidance.reset();
  round();
  context.guidance = guidance_of(HealthState::quarantined);
  round();
  CHECK(requests_to("/action") == 2);
  CHECK_THAT(lines_of(context.actions), Contains("has live-migrated b"));
}

TEST_CASE_METHOD(Cloud, "foreign_migrations_count_against_the_budget") {
  config.migration = Config::Migration{};
  config.migration->max = 3;
  set(kThree);
  set(R"({"add": [{"name": "theirs", "OS-EXT-STS:task_state": "migrating"},
                  {"name": "A", "OS-EXT-STS:task_state": "image_snapshot"}]})");
  round();
  CHECK(state("migrating") == R"(["a","b","theirs"])");
}

TEST_CASE_METHOD(Cloud, "instances_that_cannot_leave_stay_and_are_named") {
  set(R"({"add": [{"name": "stuck"}, {"name": "locked"}, {"name": "z"},
                  {"name": "off\n", "status": "SHUTOFF"}, {"name": "bad", "status": "ERROR"}]})");
  for (int i = 0; i < 10; ++i) {
    round();
    set(R"({"finish": true})");
    restart();
  }
  CHECK_THAT(round(), Contains("problem: 4 instances of Nova cannot leave n1 live: bad (ERROR)") &&
                          Contains("(SHUTOFF)") && !Contains("off\n") &&
                          Contains("locked (Nova: HTTP status 409: Instance is locked)") &&
                          Contains("stuck (No valid host was found.)"));
  CHECK(requests_to("/action") == 3 + 3 + 1);

  for (const auto state : {HealthState::healthy, HealthState::evacuating}) {
    context.guidance = guidance_of(state);
    round();
  }
  CHECK(state("migrating") == R"(["stuck"])");
}

TEST_CASE_METHOD(Cloud, "a_retry_waits") {
  set(R"({"add": [{"name": "locked"}]})");
  round();
  context.step(*remedy, 29s);
  CHECK(requests_to("/action") == 1);
  context.step(*remedy, 5s);
  CHECK(requests_to("/action") == 2);
}

TEST_CASE_METHOD(Cloud, "a_request_whose_answer_is_lost_is_not_repeated") {
  set(R"({"add": [{"name": "a"}], "faults": {"/action": "drop"}})");
  CHECK_THAT(round(), Contains("problem: Nova cannot be made to empty n1"));
  round();
  set(R"({"finish": true})");
  round();
  CHECK(requests_to("/action") == 1);
  CHECK_THAT(lines_of(context.actions), Contains("has live-migrated a"));
}

TEST_CASE_METHOD(Cloud, "faults_of_openstack_are_told_without_secrets_and_outlived") {
  set(kThree);
  const auto fails = [&](const std::string& fault, const std::string& why) {
    set(fault);
    CHECK_THAT(round(), Contains("problem: ") && Contains(why) && !Contains("sesame") &&
                            !Contains("token-1"));
    CHECK(state("migrating") == "[]");
  };
  fails(R"({"password": "other"})", "Keystone: HTTP status 401");
  fails(R"({"password": "open sesame", "regions": ["one", "two"]})", "give `region`");
  fails(R"({"regions": ["one"], "faults": {"services": "<html>"}})", "no list of Nova's services");
  fails(R"({"faults": {"services?": "{\"services\": []}"}})", "`nova_host`");
  fails(R"({"faults": {"services/": 403}})", "HTTP status 403");
  fails(R"({"faults": {"detail": 401}})", "HTTP status 401");
  fails(R"({"faults": {"detail": "huge"}})", "longer than");
  fails(R"({"faults": {"detail": "{\"servers\": [{\"id\""}})", "no list of instances");
  fails(R"({"faults": {"detail": "{\"servers\": [7]}"}})", "valid ID");
  fails(R"({"faults": {"detail": "{\"servers\": [{\"id\": \"../x\"}]}"}})", "valid ID");
  fails(R"({"faults": {"detail": "{\"servers\": [{\"id\": \"a\"}]}"}})", "lacks its rights");
  fails(R"({"faults": {"detail": "{\"servers\": [{\"id\": \"a\", \"OS-EXT-SRV-ATTR:host\": null}],)"
        R"( \"servers_links\": [{\"rel\": \"next\"}]}"}})",
        "twice");
  for (int i = 0; i < 4; ++i) fails(R"({"faults": {"/action": 503}})", "HTTP status 503");
  set(R"({"faults": {}})");
  put_file(folder.path / "nova.json", R"({"instances": [{"id": "a", "attempts": -1}, 3]})");
  restart();
  CHECK_THAT(round(), !Contains("problem: "));
  CHECK(state("migrating") == R"(["a","b"])");
}

TEST_CASE_METHOD(Cloud, "a_healthy_host_tells_of_a_login_that_keeps_failing") {
  context.guidance = guidance_of(HealthState::healthy);
  set(R"({"password": "other"})");
  CHECK(round().empty());
  CHECK(round().empty());
  CHECK_THAT(round(), Contains("problem: Nova could not empty n1 if that were needed"));
}

TEST_CASE_METHOD(Cloud, "the_region_and_the_hosts_name_in_nova_are_followed") {
  set(R"({"regions": ["one", "two"]})");
  config.nova->region = "two";
  config.hosts[0].name = "kvm-7";
  config.hosts[0].nova_host = "n1";
  round();
  CHECK(requests_to("/two/os-services/") == 1);
}

TEST_CASE("a_certificate_is_checked_before_the_password_is_sent") {
  const Folder folder;
  const report::Receiver server(folder.path, PYTHON, NOVA_STAND_IN, {folder.path / "ca.pem"});
  auto config = nova_config(server.url("/v3").insert(4, "s"), folder.path);
  TestContext context;
  context.guidance = guidance_of(HealthState::evacuating);
  NovaRemedy doubting(config, config.hosts[0], folder.path / "nova.json");
  context.step(doubting, 1s);
  CHECK_THAT(lines_of(context.troubles), Contains("certificate"));
  CHECK(server.requests().empty());
  config.nova->ca_file = folder.path / "ca.pem";
  NovaRemedy trusting(config, config.hosts[0], folder.path / "nova.json");
  context.step(trusting, 1s);
  CHECK_THAT(lines_of(context.actions), Contains("disabled nova-compute on n1"));
}

TEST_CASE_METHOD(Cloud, "a_nova_that_hangs_holds_up_neither_the_collector_nor_its_end") {
  set(R"({"faults": {"detail": "hang"}})");
  config.nova->timeout = 5min;  // longer than this test may take
  Remedies remedies(config, config.hosts[0], folder.path);
  REQUIRE(eventually([&] {
    remedies.guide(*context.guidance);
    return requests_to("detail") == 1;
  }));
  CHECK_THAT(lines_of(remedies.take_actions()), Contains("disabled nova-compute"));
  CHECK(remedies.take_actions().empty());
}

}  // namespace wardom::health
