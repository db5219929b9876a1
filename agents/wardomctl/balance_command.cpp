#include "agents/wardomctl/balance_command.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <iostream>
#include <map>
#include <memory>
#include <vector>

#include "agents/wardomctl/balance_text.hpp"
#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/guest_batch.hpp"
#include "agents/wardomctl/migration_commands.hpp"
#include "agents/wardomctl/migration_follower.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// For a plan behind others, and for the records of silent hosts.
constexpr std::chrono::seconds kBalanceAnswerTimeout{20};
constexpr const char* kPlanMayGoOn =
    "a wardomd that has not ended goes on with the plan; see `wardomctl balance status`";

struct BalanceOptions {
  std::string goal;
  unsigned eagerness{0};  // 0: not given
  bool now{false};
  bool as_json{false};

  [[nodiscard]] api::BalancePlanRequest plan() const {
    api::BalancePlanRequest request;
    request.goal = mapping::from_word<core::BalanceGoal>(goal);
    if (eagerness != 0) request.eagerness = eagerness;
    return request;
  }
};

// wardomd carries the plan out, and this follows its moves.
int apply_plan(const std::string& socket, const BalanceOptions& options) {
  count_interrupts();
  const auto begun = call<api::ApplyBalance>(
      socket, {options.plan(), api::AllMoves::all, options.now}, kBalanceAnswerTimeout, who());
  if (begun.heard == control::Heard::silence)
    return fail(begun.exit_code, begun.error + "; " + kPlanMayGoOn);
  // The wardomd of ed687a8 takes one migration at a time.
  if (!begun.reply && begun.exit_code == kUsage)
    return fail(kUsage, begun.error + "; if wardomd is older than wardomctl, restart wardomd");
  if (!begun.reply) return fail(begun.exit_code, begun.error);
  std::vector<ChosenGuest> guests;
  std::map<std::string, std::string> ids;  // of the migrations, by guest
  for (const auto& move : begun.reply->moves) {
    guests.push_back({printable(move.guest), printable(move.route.uuid)});
    ids[guests.back().id] = printable(move.id);
  }
  if (!options.as_json && begun.reply->plan)
    std::cout << print_balance_moves(*begun.reply->plan, Paint(stdout_takes_colours()))
              << (guests.empty() ? "" : "\n") << std::flush;
  GuestAction action{{}, [](const std::string& guest, const json::value& result, const Paint&) {
                       const auto reply = api::reply_in<api::WaitForMove>(result);
                       if (!reply) return reply.error().message + "\n";
                       return print_migrated(guest, "", reply.value());
                     }};
  bool silent = false;
  action.send = [&](const json::object& about) {
    control::Answer answer;
    answer.error = std::string("not followed: ") + kPlanMayGoOn;
    const auto guest = mapping::read<api::AboutGuest>(about).value().guest;
    if (!silent) answer = follow_move(socket, guest, ids.at(guest));
    silent = silent || answer.heard == control::Heard::silence;
    if (answer.exit_code == kRefused) answer.error = "not migrated: " + answer.error;
    return answer;
  };
  return for_each_of(socket, guests, options.as_json, action);
}

void add_planning_options(CLI::App& command, BalanceOptions& options) {
  command.add_option("--goal", options.goal, "Default: balance.goal of wardom.toml")
      ->check(CLI::IsMember(mapping::enumerators<core::BalanceGoal>().words));
  command
      .add_option("--eagerness", options.eagerness,
                  "Higher migrates for less gain; default: balance.eagerness of wardom.toml")
      ->check(CLI::Range(core::kLeastEagerness, core::kMostEagerness));
}

}  // namespace

void add_balance_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto options = std::make_shared<BalanceOptions>();
  auto* balance = app.add_subcommand("balance", "Balance load across hosts");
  balance->require_subcommand(1);

  auto* plan = balance->add_subcommand("plan", "Which guests would migrate now, and why");
  add_json_flag<api::BalancePlan>(*plan, options->as_json);
  add_planning_options(*plan, *options);
  plan->callback([options, &socket, &exit_code] {
    exit_code = show(call<api::PlanBalance>(socket, options->plan(), kBalanceAnswerTimeout),
                     options->as_json, [](const api::BalancePlan& result, const Paint& paint) {
                       return print_balance_plan(result, paint, locale_is_utf8());
                     });
  });

  auto* apply = balance->add_subcommand("apply", "Make a plan, and migrate its guests");
  add_json_flag<std::vector<BatchEntry<api::MigrationOutcome, api::UnrecordedMigration>>>(
      *apply, options->as_json);
  add_planning_options(*apply, *options);
  apply->add_flag("--now", options->now, "Also outside the time windows of wardom.toml");
  apply->callback([options, &socket, &exit_code] { exit_code = apply_plan(socket, *options); });

  auto* status = balance->add_subcommand(
      "status", "Show the mode, what blocks balancing, and recent migrations");
  add_json_flag<api::BalanceStatus>(*status, options->as_json);
  status->callback([options, &socket, &exit_code] {
    exit_code = show(call<api::GetBalanceStatus>(socket, {}, kBalanceAnswerTimeout),
                     options->as_json, print_balance_status);
  });
}

}  // namespace wardom::ctl
