#include "libha/features/balance/balance_desk.hpp"

#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <utility>

#include "libha/base/json/fields.hpp"
#include "libha/base/proc/thread_priority.hpp"
#include "libha/control/caller.hpp"
#include "libha/core/balance/planner.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/balance/balance_views.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

Result<core::BalancePolicy> asked_policy(core::BalancePolicy policy, const json::object& request) {
  if (request.contains("goal")) {
    const auto goal = text_of(request, "goal");
    if (goal != "spread" && goal != "pack") return failure("goal is spread or pack");
    policy.goal = goal == "pack" ? core::BalanceGoal::pack : core::BalanceGoal::spread;
  }
  if (request.contains("eagerness")) {
    const auto eagerness = count_of(request, "eagerness").value_or(0);
    if (eagerness < core::kLeastEagerness || eagerness > core::kMostEagerness)
      return failure("eagerness is a number from 1 to 5");
    policy.eagerness = static_cast<unsigned>(eagerness);
  }
  return policy;
}

}  // namespace

BalanceDesk::BalanceDesk(boost::asio::io_context& loop, SightSource sight, MigrationFinder& finder,
                         const MigrationTracker& tracker)
    : loop_(loop), sight_(std::move(sight)), finder_(finder), tracker_(tracker) {}

void BalanceDesk::plan(const json::object& request, const control::Answer& answer) {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto policy = asked_policy(sight.config.balance, request);
  if (!policy)
    return answer(control::reply_error(kUsage, "balance plan: " + policy.error().message));
  if (!member.ready()) return answer(not_yet());
  const bool by_root = control::caller_of(request).role == control::Role::root;
  if (pending_ >= kMaxPendingPlans - (by_root ? 0 : 1)) return answer(too_many());
  auto scene = member.balance_scene(sight.loop.now().at);
  scene.policy = policy.value();
  ++pending_;
  if (!worker_) worker_.emplace(1);
  // The answer belongs to the loop's thread, and is only carried here.
  boost::asio::post(*worker_, [this, scene = std::move(scene), reply = answer]() mutable {
    proc::run_in_background("balance-plan");
    boost::asio::post(loop_, [this, used = scene.policy, made = core::plan_balance(scene),
                              reply = std::move(reply)] {
      --pending_;
      reply(control::reply_with(shown_plan(sight_(), used, made)));
    });
  });
}

void BalanceDesk::may_apply(const json::object& request, const control::Answer& answer) {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  const auto* now = request.if_contains("now");
  auto why = apply_refusal(member.balance(sight.loop.now().at), now != nullptr && *now == true);
  // A plan knows a guest in flight only at its source, and would fill its target again.
  if (const auto* begins = request.if_contains("begins");
      why.empty() && begins != nullptr && *begins == true)
    for (const auto& view : member.guests())
      if (view.entry.phase == GuestPhase::claimed_incoming ||
          (view.entry.phase == GuestPhase::holding && view.entry.hand_over))
        why = view.entry.name + " is migrating; run this again once it has arrived";
  answer(why.empty() ? control::reply_with(json::object{})
                     : control::reply_error(kRefused, Names(sight.config, member).in_text(why)));
}

void BalanceDesk::status(const json::object& /*request*/, const control::Answer& answer) {
  finder_.list({{"cause", "balance"}}, [this, answer](const json::value& listed) {
    auto state = balance_state(sight_());
    state["moved"] = listed.at("result").at("migrations");
    state["silent"] = listed.at("result").at("silent");
    answer(control::reply_with(std::move(state)));
  });
}

void BalanceDesk::every_second() {
  const auto sight = sight_();
  applied_ = applied_note(tracker_.all(), sight.self, sight.loop.now().wall);
}

void BalanceDesk::add_notes(std::vector<core::Problem>& list) const {
  if (applied_) list.push_back(*applied_);
}

}  // namespace wardom::daemon
