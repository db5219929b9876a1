#include "libha/features/balance/balance_desk.hpp"

#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <utility>

#include "libha/base/proc/thread_priority.hpp"
#include "libha/control/caller.hpp"
#include "libha/core/balance/planner.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/balance/balance_views.hpp"

namespace wardom::daemon {

BalanceDesk::BalanceDesk(boost::asio::io_context& loop, SightSource sight, MigrationFinder& finder,
                         const MigrationTracker& tracker)
    : loop_(loop), sight_(std::move(sight)), finder_(finder), tracker_(tracker) {}

void BalanceDesk::plan(const Call<api::PlanBalance>& call) {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  if (!member.ready()) return call.answer(not_yet());
  const bool by_root = control::caller_of(call.line).role == control::Role::root;
  if (pending_ >= kMaxPendingPlans - (by_root ? 0 : 1)) return call.answer(too_many());
  auto scene = member.balance_scene(sight.loop.now().at);
  scene.policy = sight.config.balance;
  if (call.request.goal) scene.policy.goal = *call.request.goal;
  if (call.request.eagerness) scene.policy.eagerness = *call.request.eagerness;
  ++pending_;
  if (!worker_) worker_.emplace(1);
  // The answer belongs to the loop's thread, and is only carried here.
  boost::asio::post(*worker_, [this, scene = std::move(scene), answer = call.later()]() mutable {
    proc::run_in_background("balance-plan");
    boost::asio::post(loop_, [this, used = scene.policy, made = core::plan_balance(scene),
                              answer = std::move(answer)] {
      --pending_;
      answer.reply(shown_plan(sight_(), used, made));
    });
  });
}

void BalanceDesk::may_apply(const Call<api::MayApplyBalance>& call) {
  const auto sight = sight_();
  const auto& member = sight.loop.member();
  auto why = apply_refusal(member.balance(sight.loop.now().at), call.request.now);
  // A plan knows a guest in flight only at its source, and would fill its target again.
  if (why.empty() && call.request.begins)
    for (const auto& view : member.guests())
      if (view.entry.phase == GuestPhase::claimed_incoming ||
          (view.entry.phase == GuestPhase::holding && view.entry.hand_over))
        why = view.entry.name + " is migrating; run this again once it has arrived";
  if (why.empty()) return call.reply({});
  call.fail(kRefused, Names(sight.config, member).in_text(why));
}

void BalanceDesk::status(const Call<api::GetBalanceStatus>& call,
                         std::optional<api::AppliedPlan> applying) {
  const control::Answer then = [this, answer = call.answer,
                                applying = std::move(applying)](const boost::json::value& line) {
    using mapping::key_of;
    const auto* listed = api::result_in(line);
    if (listed == nullptr) return answer(line);
    auto status =
        mapping::write_object(api::BalanceStatus{balance_state(sight_()), {}, {}, applying});
    // Other hosts' records keep the keys of a later release.
    status[key_of(&api::BalanceStatus::moved)] =
        listed->at(key_of(&api::MigrationList::migrations));
    status[key_of(&api::BalanceStatus::silent)] = listed->at(key_of(&api::MigrationList::silent));
    answer(control::reply_with(std::move(status)));
  };
  finder_.list({{.cause = mapping::word_of(core::MigrationCause::balance)}, {}, then});
}

void BalanceDesk::every_second() {
  const auto sight = sight_();
  applied_ = applied_note(tracker_.all(), sight.self, sight.loop.now().wall);
}

void BalanceDesk::add_notes(std::vector<core::Problem>& list) const {
  if (applied_) list.push_back(*applied_);
}

}  // namespace wardom::daemon
