// Which role may give which command, and what the audit trail is told of it.
#include <algorithm>
#include <atomic>
#include <memory>
#include <random>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "libha/control/user_access.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/features/access/redaction.hpp"
#include "libha/features/access/roles.hpp"
#include "libha/features/audit/audit_desk.hpp"
#include "libha/features/balance/balance_desk.hpp"
#include "libha/features/guests/guest_router.hpp"
#include "libha/features/health/history_client.hpp"
#include "libha/features/migration/migrations.hpp"
#include "libha/features/status/live_views.hpp"
#include "libha/features/status/what_if.hpp"
#include "test/unit/features/api_fixture.hpp"
#include "test/unit/features/status/site_fixture.hpp"

namespace wardom::daemon {
namespace {

using control::Role;

boost::json::object given_by(Role role, boost::json::object request) {
  request["caller"] = control::to_json({1000, std::string(control::to_text(role)) + "1", role});
  return request;
}

std::string as_users_see(const char* key, const std::string& text) {
  boost::json::value reply = boost::json::array{boost::json::object{{key, text}}};
  redact_reply(reply);
  return std::string(reply.at(0).at(key).as_string());
}

// n1, whose ring is down.
struct LoneLink final : RelayLink {
  Instant now() const override { return {}; }
  Level level() const override { return kSecondLevel; }
  bool ring_up() const override { return false; }
  std::vector<HostId> members() const override { return {HostId{1}, HostId{2}}; }
  std::string name(HostId host) const override { return "n" + std::to_string(host.value); }
  wire::RelayAddress own() const override { return {HostId{1}, 1, {}}; }
  std::optional<wire::RelayAddress> peer(HostId /*host*/) const override { return std::nullopt; }
  void send(const wire::RingMessage& /*message*/) override { FAIL("there is no ring"); }
};

// Fields that the views read, with values that are right for one of them, or for none.
boost::json::object drawn_request(std::string_view command, const std::string& guest,
                                  std::mt19937& random) {
  static const std::vector<const char*> kKeys{
      "about",  "id",      "fail",    "host",      "guest", "goal",        "eagerness", "now",
      "begins", "last",    "cause",   "owner_of",  "show",  "series",      "since_ms",  "until_ms",
      "points", "after",   "step_ms", "before_ms", "stamp", "patience_ms", "since",     "until",
      "user",   "subject", "text",    "limit",     "kind",  "cursor",      "domain",    "list"};
  auto values = boost::json::parse(R"(
      [null, true, 0, -1, 3, 1001, 0.5, 1e308, 9223372036854775807, -9223372036854775808,
       18446744073709551615, "", "n1", "n2", "n2", "pack", "points", "events", "series", "0",
       "change", "d1", "host 2",
       "\u0000", "%s%n", "\ud83d\ude00", [], ["n1", "n2", "n1"], [7, null, ["n1"]], {}])")
                    .as_array();
  for (const auto& text : {guest, guest, std::string(4096, 'f')}) values.emplace_back(text);
  boost::json::object request{{"do", command}};
  const auto one_in = 1 + random() % 6;
  for (const auto* key : kKeys)
    if (random() % one_in == 0) request[key] = values[random() % values.size()];
  return request;
}

}  // namespace

TEST_CASE_METHOD(ApiFixture, "every_command_is_refused_below_its_role") {
  for (const auto& command : commands())
    for (const auto role : {Role::none, Role::viewer, Role::operator_, Role::admin}) {
      if (role >= command.role || command.handler == nullptr) continue;
      CAPTURE(std::string(command.name));
      const auto answer = ask(given_by(role, {{"do", command.name}}));
      CHECK(answer.at("exit") == kRefused);
      CHECK(answer.at("refused") == "role");
    }
  CHECK(submitted.empty());
  CHECK(ask(given_by(Role::viewer, {{"do", "disarm"}})).at("error") ==
        "disarm needs the role admin (Unix group wardom-admin), and viewer1 has the role viewer; "
        "a new membership counts from the next login");
  CHECK(ask({{"do", "status"}, {"caller", "root"}}).at("refused") == "role");
}

TEST_CASE("a_refusal_names_the_command_that_was_typed") {
  const auto begins = [](const char* request, const std::string& typed, const char* words) {
    const auto refusal =
        role_refusal({}, {1000, "user1", Role::none}, {{"do", request}, {"typed", typed}});
    return refusal.value().at("error").as_string().starts_with(words);
  };
  CHECK(begins("domain", "top", "`wardomctl top` is refused: its request domain needs the role"));
  CHECK(begins("guest-set", "guest set", "guest-set needs the role"));
  CHECK(begins("domain", "\x1b[31m", "domain needs"));
  CHECK(begins("domain", std::string(41, 'a'), "domain needs"));
}

TEST_CASE("some_fields_need_more_than_their_command") {
  const auto refused = [](Role role, const boost::json::object& request) {
    return role_refusal({}, {1000, "user1", role}, request).has_value();
  };
  CHECK(refused(Role::admin, {{"do", "migration-request"}, {"overrides", nullptr}}));
  CHECK(refused(Role::admin, {{"do", "guest-migrate"}, {"to_node", nullptr}}));
  CHECK(refused(Role::operator_, {{"do", "guest-protect"}, {"disks_on", "n1"}}));
  CHECK_FALSE(refused(Role::admin, {{"do", "guest-protect"}, {"disks_on", "n1"}}));
  CHECK_FALSE(refused(Role::operator_, {{"do", "guest-protect"}, {"waive", boost::json::array()}}));
  CHECK_FALSE(refused(Role::operator_, {{"do", "guest-check"}, {"waive", {"a", "b", "c"}}}));
}

TEST_CASE("only_commands_of_operators_may_ask_for_more_time") {
  const CommandWatch watch;
  const auto users = user_access({}, watch);
  const control::Caller admin{1000, "admin1", Role::admin};
  for (const auto* name : {"migration-request", "migration-wait", "guest-power-off", "volume-hold"})
    CHECK(users->terms(admin, {{"do", name}}).may_wait);
  CHECK_FALSE(users->terms(admin, {{"do", "status"}}).may_wait);
}

TEST_CASE("changes_and_what_asks_all_hosts_are_limited") {
  const CommandWatch watch;
  const auto users = user_access({}, watch);
  const auto needs = [&](const boost::json::object& request) {
    return users->terms({1000, "admin1", Role::admin}, request).needs;
  };
  for (const auto& command : commands())
    CHECK(needs({{"do", command.name}}).changes == (command.effect == Effect::changes));
  for (const auto* name : {"history", "balance-status", "migration-list", "migration-show",
                           "guest-list-unprotected", "guest-check"})
    CHECK(needs({{"do", name}}).ring);
  CHECK_FALSE(needs({{"do", "domain"}}).ring);
  CHECK(needs({{"do", "migration-list"}, {"last", 1000}}).pool_size == 1);
  CHECK(needs({{"do", "whatif"}}).pool_size == 1);
  CHECK(needs({{"do", "host-confirm-dead"}}).may_use_reserve);
  CHECK_FALSE(needs({{"do", "migration-wait"}}).may_use_reserve);
}

TEST_CASE("no_secret_of_a_guests_xml_is_shown") {
  const auto shown = as_users_see("xml", R"(
<domain type='kvm' xmlns:q='http://libvirt.org/schemas/domain/qemu/1.0'>
  <name>g1</name><memory unit='KiB'>1024</memory><!-- SECRET -->
  <description>SECRET</description><metadata><a:b xmlns:a='urn:a' c='SECRET'/></metadata>
  <sysinfo type='smbios'><oemStrings><entry>SECRET</entry></oemStrings></sysinfo>
  <os><cmdline>token=SECRET</cmdline></os><future><![CDATA[SECRET]]></future>
  <devices>
    <graphics type='vnc' passwd='SECRET'/><graphics type='spice' passwd="SECRET"/>
    <disk><source protocol='https' name='/SECRET' query='SECRET'>
      <cookies><cookie name='a'>SECRET</cookie></cookies></source></disk>
    <disk><source file='/srv/g1.qcow2'/></disk>
  </devices>
  <q:commandline><q:arg value='secret,data=SECRET'/></q:commandline>
</domain>)");
  CHECK_THAT(shown, !Catch::Contains("SECRET") && Catch::Contains("<name>g1</name>") &&
                        Catch::Contains("/srv/g1.qcow2") && Catch::Contains(">1024<"));
  CHECK(as_users_see("xml", "<domain passwd='SECRET") == "***");
}

TEST_CASE("no_secret_in_a_text_is_shown") {
  for (const auto& [text, shown] : std::vector<std::pair<std::string, std::string>>{
           {"at https://me:pw@bmc/a@b?token=1 and nbd://h",
            "at https://***@bmc/a@b?*** and nbd://h"},
           {"2 wait: HTTP status 404: no /hook/token", "2 wait: HTTP status 404: ***"},
           {"the command did not end in time: curl token", "the command did not end in time: ***"},
           {"argument:secret,data=a/b", "argument:***"},
           {"invalid argument: HTTP status 500; see: x",
            "invalid argument: HTTP status 500; see: x"}})
    CHECK(as_users_see("why", text) == shown);
}

TEST_CASE_METHOD(ApiFixture, "every_view_answers_once_whatever_its_fields_are") {
  hosts.emplace(2);
  hosts->power_on();
  hosts->run(sim::ms(5000));
  auto& host = *hosts->domain.hosts[0];
  hosts->protect_all_on(host);
  auto handlers = basic_handlers();
  LoneLink link;
  Relay relay(link, [&](const auto& request, const auto& answer) {
    dispatch(handlers, Socket::relay, request, answer);
  });
  GuestRouter router(handlers.sight, relay);
  Migrations migrations(to_core, relay, {}, storage.root + "/migrations");
  BalanceDesk balance(io, handlers.sight, migrations.finder, migrations.tracker);
  HistoryClient history(io, storage.root + "/no-socket");
  WhatIfDesk what_ifs(io, handlers.sight);
  AuditDesk audit(io, config, self, *host.loop, relay,
                  {storage.root + "/audit", storage.root, storage.root + "/wardom.toml"});
  std::atomic<std::int64_t> clock_ms{1000};
  LiveViews live(
      config, self, handlers.status, [&] { return core::Now{{sim::ms(clock_ms)}, {clock_ms}}; },
      [](const auto& /*stop*/) -> Result<std::unique_ptr<site::CellSource>> {
        return std::unique_ptr<site::CellSource>(std::make_unique<site::GhostVolume>(2, 8));
      });
  handlers.add(what_ifs, audit, live, router, migrations.finder, relay, history, balance);

  const auto guest = host.loop->member().guests().at(0).entry.name;
  std::mt19937 random(1);  // NOLINT(cert-msc*): the same requests in every run
  std::set<std::string_view> served;
  for (int round = 0; round < 150; ++round, clock_ms += 100)
    for (const auto& command : commands()) {
      if (command.role > Role::viewer) continue;
      const auto request = given_by(Role::viewer, drawn_request(command.name, guest, random));
      CAPTURE(serialize(request));
      std::vector<boost::json::value> answers;
      dispatch(handlers, Socket::control, request,
               [&](const auto& reply) { answers.push_back(reply); });
      run_until([&] { return !answers.empty(); });
      REQUIRE(answers.size() == 1);
      redact_reply(answers[0]);
      REQUIRE(answers[0].at("ok").is_bool());
      if (answers[0].at("ok") == true || answers[0].at("exit") == kNotYet)
        served.insert(command.name);
    }
  for (const auto* name : {"site", "domain", "domain-list", "audit", "audit-verify", "whatif"}) {
    CAPTURE(name);
    CHECK(served.contains(name));
  }
  CHECK(submitted.empty());
}

TEST_CASE("a_viewer_changes_nothing") {
  for (const auto& command : commands())
    if (command.role <= Role::viewer) CHECK(command.effect == Effect::reads);
}

TEST_CASE_METHOD(ApiFixture, "whoami_lists_what_the_role_allows") {
  const auto result = ask(given_by(Role::operator_, {{"do", "whoami"}})).at("result");
  CHECK(result.at("user") == "operator1");
  CHECK(result.at("uid") == 1000);
  CHECK(result.at("role") == "operator");
  CHECK(result.at("host") == "n1");
  const auto& may = result.at("may").as_array();
  CHECK(std::ranges::count(may, boost::json::value("host-maintenance")) == 1);
  CHECK(std::ranges::count(may, boost::json::value("disarm")) == 0);
}

TEST_CASE_METHOD(ApiFixture, "the_watch_sees_changes_with_their_final_answer") {
  std::vector<std::string> seen;
  watch.on_change = [&](const CommandCall& call) {
    seen.push_back(call.caller.user + "@" + call.origin);
    return [&](const boost::json::value& answer) { seen.push_back(serialize(answer.at("ok"))); };
  };
  ask(given_by(Role::admin, {{"do", "status"}}));
  ask(given_by(Role::admin, {{"do", "arm"}}));
  CHECK(seen == std::vector<std::string>{"admin1@"});
  to_core.on_reply({std::get<core::OperatorAsk>(submitted.at(0)).request, true, kDone, ""});
  // A step that another host asks for an operator's command.
  ask(given_by(Role::operator_, {{"do", "guest-release"}, {"from_host", "n2"}}), Socket::relay);
  CHECK(seen == std::vector<std::string>{"admin1@", "true", "operator1@n2", "false"});
  CHECK_FALSE(last_answer.as_object().contains("refused"));
}

TEST_CASE_METHOD(ApiFixture, "the_watch_sees_an_end_of_a_change_whose_handler_throws") {
  std::vector<boost::json::value> seen;
  watch.on_change = [&](const CommandCall& /*call*/) {
    return [&](const boost::json::value& answer) { seen.push_back(answer.at("exit")); };
  };
  CommandHandlers handlers{[]() -> Sight { throw std::runtime_error("planted"); },
                           []() -> StatusContext { throw std::runtime_error("planted"); }};
  LoneLink link;
  Relay relay(link, {});
  GuestRouter router(handlers.sight, relay);
  handlers.add(router, watch);
  CHECK_THROWS(dispatch(handlers, Socket::control, {{"do", "guest-retry"}, {"guest", "g1"}},
                        [](const auto& /*reply*/) {}));
  CHECK(seen == std::vector<boost::json::value>{boost::json::value(1)});
}

}  // namespace wardom::daemon
