// Emptying a host through Debian's own Keystone and Nova (test/support/nova_site.py).
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "../support/remedy_fixture.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/features/health/remedies/remedies.hpp"
#include "libha/features/reports/delivery/keystone.hpp"

namespace wardom::health {
namespace {

using namespace std::chrono_literals;
using boost::json::object;
using boost::json::value;
using Catch::Contains;
using core::HealthState;
using json_lookup::text_at;

constexpr auto kNovaLimit = 180s;

struct Site {
  Site() {
    config.health.interval = 200ms;
    config.nova->timeout = kNovaLimit;
    REQUIRE(eventually([&] { return !server.requests().empty(); }, kNovaLimit));
    facts = server.requests()[0];
  }

  // As an operator.
  value ask(const std::string& path, const value& body = {}, bool put = false) {
    const auto answer = operator_session.send(
        {.url = text_at(facts, "/url") + path,
         .headers = {"Content-Type: application/json", "OpenStack-API-Version: compute 2.74"},
         .body = body.is_null() ? "" : boost::json::serialize(body),
         .connect = kNovaLimit,
         .timeout = kNovaLimit,
         .put = put,
         .max_answer_bytes = 1 << 20});
    INFO(path << ": " << answer.http.body << answer.http.error);
    REQUIRE(answer.http.status / 100 == 2);
    return answer.http.body.empty() ? value() : boost::json::parse(answer.http.body);
  }
  std::string of(const std::string& instance, const char* pointer) {
    return text_at(ask("/servers/" + instance).at("server"), pointer);
  }
  std::string host_of(const std::string& instance) { return of(instance, "/OS-EXT-SRV-ATTR:host"); }
  void act(const std::string& instance, const char* action, const char* status) {
    if (action != nullptr) ask("/servers/" + instance + "/action", object{{action, nullptr}});
    REQUIRE(eventually([&] { return of(instance, "/status") == status; }, kNovaLimit));
  }
  std::string create(const char* name) {
    const object wanted{{"name", name},
                        {"host", "n1"},
                        {"networks", "none"},
                        {"flavorRef", facts.at("flavor")},
                        {"imageRef", facts.at("image")}};
    auto id = text_at(ask("/servers", object{{"server", wanted}}), "/server/id");
    act(id, nullptr, "ACTIVE");
    return id;
  }
  std::string service(const std::string& host, const char* pointer) {
    return text_at(ask("/os-services?binary=nova-compute&host=" + host).at("services").at(0),
                   pointer);
  }
  void set_service(const std::string& host, const object& change) {
    ask("/os-services/" + service(host, "/id"), change, true);
  }

  void restart() { remedies.emplace(config, config.hosts[0], folder.path); }
  // Until it stands in the troubles or in the actions so far.
  void guide_until(HealthState state, const std::string& words) {
    const bool told = eventually(
        [&] {
          std::this_thread::sleep_for(100ms);
          remedies->guide(guidance_of(state));
          actions += lines_of(remedies->take_actions());
          return (actions + lines_of(remedies->troubles())).find(words) != std::string::npos;
        },
        kNovaLimit);
    INFO(actions << lines_of(remedies->troubles()));
    REQUIRE(told);
  }

  Folder folder;
  report::Receiver server{folder.path, DEBIANS_PYTHON, NOVA_SITE, {"open sesame", "n1", "n2"}};
  Config config{nova_config(server.url("/v3"), folder.path)};
  report::KeystoneSession operator_session{
      {config.nova->keystone, "wardom", "service", config.nova->password_file}};
  value facts;
  std::optional<Remedies> remedies;
  std::string actions;
};

}  // namespace

// One case, since the site takes long to start. Its pages hold two instances.
TEST_CASE_METHOD(Site, "nova_empties_an_ill_host") {
  const std::vector<std::string> live{create("a"), create("b"), create("paused")};
  const auto off = create("off");
  act(live[2], "pause", "PAUSED");
  act(off, "os-stop", "SHUTOFF");

  config.health.mode = core::HealthMode::advise;
  restart();
  guide_until(HealthState::evacuating, "live-migrate 3 instances; these cannot leave live: off");
  CHECK(service("n1", "/status") == "enabled");

  // With nowhere to go.
  set_service("n2", {{"status", "disabled"}});
  config.health.mode = core::HealthMode::act;
  config.migration = Config::Migration{};
  config.migration->retries = 1;
  restart();
  guide_until(HealthState::evacuating, "4 instances of Nova cannot leave n1 live");
  CHECK_THAT(actions,
             Contains("attempt 2 of 2: No valid host was found") && !Contains("attempt 3"));
  CHECK(service("n1", "/disabled_reason") == "Wardom: fan 2 has stopped");
  guide_until(HealthState::healthy, "enabled nova-compute on n1");
  CHECK(service("n1", "/status") == "enabled");

  set_service("n2", {{"status", "enabled"}});
  guide_until(HealthState::evacuating, "has live-migrated a");
  restart();
  guide_until(HealthState::evacuating, "has live-migrated paused");
  guide_until(HealthState::evacuating, "1 instance of Nova cannot leave n1 live: off (SHUTOFF)");
  for (const auto& instance : live)
    CHECK(eventually([&] { return host_of(instance) == "n2"; }, kNovaLimit));
  CHECK(host_of(off) == "n1");
  CHECK(
      json_lookup::list_at(ask("/os-migrations?migration_type=evacuation"), "/migrations").empty());

  // An operator takes the service over.
  set_service("n1", {{"status", "disabled"}, {"disabled_reason", "new fan"}});
  CHECK(eventually(
      [&] {
        remedies->guide(guidance_of(HealthState::healthy));
        return remedies->troubles().empty();
      },
      kNovaLimit));
  CHECK(service("n1", "/disabled_reason") == "new fan");

  put_file(config.nova->password_file, "wrong\n");
  restart();
  guide_until(HealthState::evacuating, "Keystone: HTTP status 401");
}

}  // namespace wardom::health
