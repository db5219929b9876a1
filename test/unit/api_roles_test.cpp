// Which role may give which command, and what the audit trail is told of it.
#include <algorithm>
#include <string>
#include <vector>

#include "libha/core/base/exit_codes.hpp"
#include "test/unit/api_fixture.hpp"

namespace wardom::daemon {
namespace {

using control::Role;

boost::json::object given_by(Role role, boost::json::object request) {
  request[control::kCallerField] =
      control::to_json({1000, std::string(control::to_text(role)) + "1", role});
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
  requests.on_reply({std::get<core::OperatorAsk>(submitted.at(0)).request, true, kDone, ""});
  // A step that another host asks for an operator's command.
  ask(given_by(Role::operator_, {{"do", "guest-release"}, {"from_host", "n2"}}), Socket::relay);
  CHECK(seen == std::vector<std::string>{"admin1@", "true", "operator1@n2", "false"});
  CHECK_FALSE(last_answer.as_object().contains("refused"));
}

}  // namespace wardom::daemon
