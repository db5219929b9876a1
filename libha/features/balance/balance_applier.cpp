#include "libha/features/balance/balance_applier.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <random>
#include <set>

#include "libha/control/caller.hpp"
#include "libha/control/client/migration_requests.hpp"
#include "libha/control/single_answer.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/migration_id.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using api::AppliedMoveState;

// Of a reply about a migration, which is otherwise passed on as it is.
struct MoveNews {
  bool done{true};
};
BOOST_DESCRIBE_STRUCT(MoveNews, (), (done))
struct MoveFailure {
  int exit{kFailed};
};
BOOST_DESCRIBE_STRUCT(MoveFailure, (), (exit))

bool are_distinct_moves(const std::vector<api::BalanceRoute>& moves) {
  std::set<std::string> guests;
  return std::ranges::all_of(moves, [&](const api::BalanceRoute& move) {
    return !move.uuid.empty() && !move.from.empty() && !move.to.empty() &&
           guests.insert(move.uuid).second;
  });
}

json::object request_for_move(const api::BalanceMove& move, const std::string& id,
                              const std::string& by) {
  return api::request_of<api::RequestMigration>(
      {.guest = move.route.uuid,
       .to = move.route.to,
       .id = id,
       .mode = api::MigrateMode::pre_copy,
       .patience_ms = control::kLongestMigrationWait,
       .timeout_ms = api::MigrateTimeout::auto_,
       .balance = api::MoveOrigin{move.route.from, move.why}},
      by);
}

json::value nothing_migrated(const json::value& reply) {
  auto refusal = api::error_in(reply);
  refusal.error.insert(0, "nothing is migrated: ");
  return api::error_reply(refusal);
}

}  // namespace

void BalanceApplier::apply(const Call<api::ApplyBalance>& call) {
  const auto* moves = std::get_if<std::vector<api::BalanceRoute>>(&call.request.moves);
  if (moves != nullptr &&
      (moves->empty() || moves->size() > core::kMostRoundMigrations || !are_distinct_moves(*moves)))
    return call.fail(kUsage,
                     "balance apply: `moves` is \"all\", or a list of 1 to " +
                         std::to_string(core::kMostRoundMigrations) +
                         " moves of different guests, each with the uuid, from and to of its plan");
  if (busy_)
    return call.fail(kRefused,
                     "nothing is migrated: another plan is being carried out; wait for its end");
  busy_ = true;
  request_ = call.request;
  line_ = call.line;
  const auto refuse = [this, answer = call.answer](const json::value& reply) {
    busy_ = false;
    answer(nothing_migrated(reply));
  };
  ask(api::request_of<api::MayApplyBalance>({.now = request_.now, .begins = true}),
      [this, answer = call.later(), refuse](const json::value& allowed) {
        if (!api::succeeded(allowed)) return refuse(allowed);
        ask(api::request_of<api::PlanBalance>(request_.plan),
            [this, answer, refuse](const json::value& planned) {
              if (!api::succeeded(planned)) return refuse(planned);
              const auto plan = api::reply_of_line<api::PlanBalance>(planned);
              if (!plan) return refuse(api::error_reply(kFailed, plan.error()));
              take_plan(plan.value(), answer);
            });
      });
}

void BalanceApplier::take_plan(const api::BalancePlan& plan,
                               const Responder<api::AppliedPlan>& answer) {
  const auto* approved = std::get_if<std::vector<api::BalanceRoute>>(&request_.moves);
  moves_ = plan.moves;
  if (approved != nullptr) {
    moves_.clear();
    for (const auto& seen : *approved) {
      const auto move = std::ranges::find(plan.moves, seen, &api::BalanceMove::route);
      if (move == plan.moves.end()) {
        busy_ = false;
        return answer.fail(kRefused,
                           "nothing is migrated: the plan is out of date; look at the new one");
      }
      moves_.push_back(*move);
    }
  }
  if (api::envelope_of(line_).by.empty())
    line_ = api::with_envelope(line_, {.by = control::caller_of(line_).user});
  const auto sight = sight_();
  current_ = 0;
  stopped_by_.clear();
  outcomes_.clear();
  shown_ = api::AppliedPlan{asker(sight, line_), sight.loop.now().wall};
  for (const auto& move : moves_) {
    const auto id = draw_migration_id(std::random_device{});
    shown_->moves.push_back({AppliedMoveState::waiting, {}, id, move.guest, move.route});
    outcomes_[id] = nullptr;
  }
  auto result = *shown_;
  if (approved == nullptr) result.plan = plan;
  answer.reply(result);
  next_move();
}

void BalanceApplier::wait(const Call<api::WaitForMove>& call) {
  const auto found = outcomes_.find(call.request.id);
  if (found == outcomes_.end())
    return call.fail(kFailed,
                     "this wardomd has no plan with that move; see `wardomctl balance status`");
  if (!found->second.is_null()) return call.answer(found->second);
  if (waiters_.size() >= kMaxPending) return call.answer(too_many());
  waiters_.emplace(found->first, call.answer);
}

void BalanceApplier::stop(const Call<api::StopBalance>& call) {
  if (outcomes_.contains(call.request.id)) stopped_by_ = asker(sight_(), call.line);
  call.reply({});
}

// After a refusal the rest of the plan is out of date; after a failed migration it is not.
void BalanceApplier::next_move() {
  if (current_ == moves_.size()) {
    shown_->finished = true;
    busy_ = false;
    return;
  }
  ask(api::request_of<api::MayApplyBalance>({.now = request_.now}),
      [this](const json::value& allowed) {
        if (!stopped_by_.empty()) return skip_rest("the plan was stopped by " + stopped_by_);
        if (!api::succeeded(allowed)) return skip_rest(api::error_in(allowed).error);
        shown_move().state = AppliedMoveState::migrating;
        asks_without_news_ = 0;
        ask(request_for_move(moves_[current_], shown_move().id, api::envelope_of(line_).by),
            [this](const json::value& reply) { take_outcome(reply); });
      });
}

void BalanceApplier::take_outcome(const json::value& reply) {
  if (api::error_in(reply).silent) return ask_again(reply);
  asks_without_news_ = 0;
  const auto* result = api::result_in(reply);
  if (result == nullptr) {
    end_move(AppliedMoveState::failed, mapping::overlaid(reply.get_object(), MoveFailure{}));
  } else if (const auto news = mapping::read<MoveNews>(*result); news && !news.value().done) {
    answer_waiters(reply);
    return wait_for_outcome();
  } else {
    end_move(AppliedMoveState::done, reply);
  }
  next_move();
}

// An error without the migration's record says nothing of its end.
void BalanceApplier::wait_for_outcome() {
  ask(control::wait_request(shown_move().id, shown_move().route.from),
      [this](const json::value& reply) {
        if (!api::succeeded(reply) && !api::error_in(reply).result.is_object())
          return ask_again(reply);
        take_outcome(reply);
      });
}

// The migration may be under way, so no other begins.
void BalanceApplier::ask_again(const json::value& reply) {
  if (asks_without_news_++ == kMostAsksForOutcome) {
    const auto guest = shown_move().guest;
    end_move(AppliedMoveState::unknown,
             control::reply_error(kFailed, api::error_in(reply).error +
                                               "; see `wardomctl migration show " +
                                               shown_move().id + "`"));
    return skip_rest("the migration of " + guest + " may still be under way");
  }
  timer_.expires_after(pause_);
  timer_.async_wait([this](boost::system::error_code cancelled) {
    if (!cancelled) wait_for_outcome();
  });
}

void BalanceApplier::skip_rest(const std::string& why) {
  while (current_ < moves_.size())
    end_move(AppliedMoveState::skipped, control::reply_error(kRefused, why));
  next_move();
}

void BalanceApplier::end_move(api::AppliedMoveState state, const json::value& reply) {
  shown_move().state = state;
  if (!api::succeeded(reply)) shown_move().why = api::error_in(reply).error;
  outcomes_[shown_move().id] = reply;
  answer_waiters(reply);
  ++current_;
}

void BalanceApplier::answer_waiters(const json::value& reply) {
  while (auto waiter = waiters_.extract(shown_move().id)) waiter.mapped()(reply);
}

void BalanceApplier::ask(json::object request, const Then& then) {
  request = api::with_envelope(std::move(request), {.caller = api::envelope_of(line_).caller});
  // Not from within the answer to the request before.
  boost::asio::post(loop_, [this, request = std::move(request), then] {
    control::serve_guarded(serve_, request,
                           [then, applier = std::weak_ptr(lifetime_)](const json::value& reply) {
                             if (!applier.expired()) then(reply);
                           });
  });
}

}  // namespace wardom::daemon
