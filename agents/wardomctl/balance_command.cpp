#include "agents/wardomctl/balance_command.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "agents/wardomctl/balance_text.hpp"
#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/guest_batch.hpp"
#include "agents/wardomctl/migration_commands.hpp"
#include "agents/wardomctl/migration_follower.hpp"
#include "libha/control_client/balance_requests.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// For a plan behind others, and for the records of silent hosts.
constexpr std::chrono::seconds kBalanceAnswerTimeout{20};

struct BalanceOptions {
  std::string goal;
  unsigned eagerness{0};  // 0: not given
  bool now{false};
  bool as_json{false};

  [[nodiscard]] json::object plan_request() const {
    json::object request{{"do", "balance-plan"}};
    if (!goal.empty()) request["goal"] = goal;
    if (eagerness != 0) request["eagerness"] = eagerness;
    return request;
  }
};

// One migration after the other. After a refusal the rest of the plan is out of date.
int apply_plan(const std::string& socket, const BalanceOptions& options) {
  const auto may_apply = [&](bool begins) {
    return ask(socket, control::may_apply_request(options.now, begins), kAskPatience);
  };
  if (const auto allowed = may_apply(true); allowed.exit_code != kDone)
    return fail(allowed.exit_code, "nothing is migrated: " + allowed.error);
  const auto plan = ask(socket, options.plan_request(), kBalanceAnswerTimeout);
  if (plan.exit_code != kDone) return fail(plan.exit_code, plan.error);
  std::vector<ChosenGuest> guests;
  std::map<std::string, json::object> requests;
  for (const auto& move : field_list(plan.result, "moves")) {
    guests.push_back({field_text(move, "guest"), field_text(move, "uuid")});
    requests[guests.back().id] = control::request_for_move(move, who());
  }
  if (!options.as_json)
    std::cout << print_balance_moves(plan.result, Paint(stdout_takes_colours()))
              << (guests.empty() ? "" : "\n") << std::flush;
  GuestAction action{{}, [](const std::string& guest, const json::value& result, const Paint&) {
                       return print_migrated(guest, "", result);
                     }};
  std::optional<control::Answer> refusal;
  action.send = [&](const json::object& about) {
    if (!refusal)
      if (auto allowed = may_apply(false); allowed.exit_code != kDone) {
        allowed.error = "not migrated: " + allowed.error;
        allowed.retry_after.reset();
        refusal = std::move(allowed);
      }
    if (refusal) return *refusal;
    auto answer = follow_migration(socket, requests.at(field_text(about, "guest")));
    if (answer.exit_code != kDone) answer.exit_code = kFailed;
    return answer;
  };
  return for_each_of(socket, guests, options.as_json, action);
}

void add_planning_options(CLI::App& command, BalanceOptions& options) {
  add_json_flag(command, options.as_json);
  command.add_option("--goal", options.goal, "Default: balance.goal of wardom.toml")
      ->check(CLI::IsMember({"spread", "pack"}));
  command
      .add_option("--eagerness", options.eagerness,
                  "Higher migrates for less gain; default: balance.eagerness of wardom.toml")
      ->check(CLI::Range(core::kLeastEagerness, core::kMostEagerness));
}

}  // namespace

void add_balance_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<BalanceOptions>();
  auto* balance =
      app.add_subcommand("balance", "Live migrations by which guests get the time they ask for");
  balance->require_subcommand(1);

  auto* plan = balance->add_subcommand("plan", "Which guests would migrate now, and why");
  add_planning_options(*plan, *options);
  plan->callback([options, &socket, &exit_code] {
    exit_code = show(
        socket, options->as_json, options->plan_request(),
        [](const json::value& result, const Paint& paint) {
          return print_balance_plan(result, paint, locale_is_utf8());
        },
        kBalanceAnswerTimeout);
  });

  auto* apply = balance->add_subcommand("apply", "Make a plan, and migrate its guests");
  add_planning_options(*apply, *options);
  apply->add_flag("--now", options->now, "Also outside the time windows of wardom.toml");
  apply->callback([options, &socket, &exit_code] { exit_code = apply_plan(socket, *options); });

  auto* status =
      balance->add_subcommand("status", "The mode, what holds it back, and what has migrated");
  add_json_flag(*status, options->as_json);
  status->callback([options, &socket, &exit_code] {
    exit_code = show(socket, options->as_json, {{"do", "balance-status"}}, print_balance_status,
                     kBalanceAnswerTimeout);
  });
}

}  // namespace wardom::ctl
