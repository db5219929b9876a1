#include "libha/features/balance/balance_applier.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <random>
#include <set>

#include "libha/base/json/fields.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/control/caller.hpp"
#include "libha/control/client/migration_requests.hpp"
#include "libha/control/single_answer.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/migration_id.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using json_lookup::list_at;
using json_lookup::text_at;
using json_lookup::value_at;

bool has_succeeded(const json::value& reply) { return value_at(reply, "/ok") == true; }

bool are_distinct_moves(const json::array& moves) {
  std::set<std::string> guests;
  return std::ranges::all_of(moves, [&](const json::value& move) {
    const auto guest = text_at(move, "/uuid");
    return !guest.empty() && !text_at(move, "/from").empty() && !text_at(move, "/to").empty() &&
           guests.insert(guest).second;
  });
}

bool is_same_move(const json::value& one, const json::value& other) {
  return std::ranges::all_of(std::array{"/uuid", "/from", "/to"}, [&](const char* key) {
    return value_at(one, key) == value_at(other, key);
  });
}

json::object request_for_move(const json::value& move, const std::string& id,
                              const std::string& by) {
  return {
      {"do", "migration-request"},
      {"id", id},
      {"guest", text_at(move, "/uuid")},
      {"to", text_at(move, "/to")},
      {"mode", "pre-copy"},
      {"balance", json::object{{"from", text_at(move, "/from")}, {"why", text_at(move, "/why")}}},
      {"by", by},
      {"patience_ms", control::kLongestMigrationWait.count()},
      {"timeout_ms", "auto"}};
}

json::value nothing_migrated(const json::value& reply) {
  auto refusal = reply;
  refusal.get_object()["error"] = "nothing is migrated: " + text_at(reply, "/error");
  return refusal;
}

}  // namespace

void BalanceApplier::apply(const json::object& request, const control::Answer& answer) {
  const auto* given = request.if_contains("moves");
  const auto* moves = given == nullptr ? nullptr : given->if_array();
  const bool takes_all = given != nullptr && *given == "all";
  if (!takes_all && (moves == nullptr || moves->empty() ||
                     moves->size() > core::kMostRoundMigrations || !are_distinct_moves(*moves)))
    return answer(control::reply_error(
        kUsage, "balance apply: `moves` is \"all\", or a list of 1 to " +
                    std::to_string(core::kMostRoundMigrations) +
                    " moves of different guests, each with the uuid, from and to of its plan"));
  if (busy_)
    return answer(control::reply_error(
        kRefused, "nothing is migrated: another plan is being carried out; wait for its end"));
  busy_ = true;
  request_ = request;
  const auto refuse = [this, answer](const json::value& reply) {
    busy_ = false;
    answer(nothing_migrated(reply));
  };
  json::object plan{{"do", "balance-plan"}};
  for (const char* key : {"goal", "eagerness"})
    if (const auto* value = request.if_contains(key)) plan[key] = *value;
  ask(may_apply(true), [this, answer, refuse, plan](const json::value& allowed) {
    if (!has_succeeded(allowed)) return refuse(allowed);
    ask(plan, [this, answer, refuse](const json::value& planned) {
      if (!has_succeeded(planned)) return refuse(planned);
      take_plan(value_at(planned, "/result"), answer);
    });
  });
}

void BalanceApplier::take_plan(const json::value& plan, const control::Answer& answer) {
  const auto& planned = list_at(plan, "/moves");
  json::array moves;
  json::array states;
  const auto* approved = request_.at("moves").if_array();
  for (const auto& seen : approved != nullptr ? *approved : planned) {
    const auto* const move = std::ranges::find_if(
        planned, [&](const json::value& one) { return is_same_move(one, seen); });
    if (move == planned.end()) {
      busy_ = false;
      return answer(control::reply_error(
          kRefused, "nothing is migrated: the plan is out of date; look at the new one"));
    }
    moves.push_back(*move);
    json::object state{
        {"state", "waiting"}, {"why", nullptr}, {"id", draw_migration_id(std::random_device{})}};
    for (const char* key : {"guest", "uuid", "from", "to"}) state[key] = move->at(key);
    states.push_back(std::move(state));
  }
  if (text_of(request_, "by").empty()) request_["by"] = control::caller_of(request_).user;
  const auto sight = sight_();
  moves_ = std::move(moves);
  current_ = 0;
  stopped_by_.clear();
  outcomes_.clear();
  for (const auto& state : states) outcomes_[text_at(state, "/id")] = nullptr;
  shown_ = {{"by", asker(sight, request_)},
            {"since_ms", sight.loop.now().wall.ms},
            {"finished", false},
            {"moves", std::move(states)}};
  auto result = shown_;
  if (approved == nullptr) result["plan"] = plan;
  answer(control::reply_with(std::move(result)));
  next_move();
}

// Answers as "migration-request" does.
void BalanceApplier::wait(const json::object& request, const control::Answer& answer) {
  const auto found = outcomes_.find(text_of(request, "id"));
  if (found == outcomes_.end())
    return answer(control::reply_error(
        kFailed, "this wardomd has no plan with that move; see `wardomctl balance status`"));
  if (!found->second.is_null()) return answer(found->second);
  if (waiters_.size() >= kMaxPending) return answer(too_many());
  waiters_.emplace(found->first, answer);
}

// The migration that is under way goes on.
void BalanceApplier::stop(const json::object& request, const control::Answer& answer) {
  if (outcomes_.contains(text_of(request, "id"))) stopped_by_ = asker(sight_(), request);
  answer(control::reply_with(json::object{}));
}

// After a refusal the rest of the plan is out of date; after a failed migration it is not.
void BalanceApplier::next_move() {
  if (current_ == moves_.size()) {
    shown_["finished"] = true;
    busy_ = false;
    return;
  }
  ask(may_apply(false), [this](const json::value& allowed) {
    if (!stopped_by_.empty()) return skip_rest("the plan was stopped by " + stopped_by_);
    if (!has_succeeded(allowed)) return skip_rest(text_at(allowed, "/error"));
    shown_move()["state"] = "migrating";
    asks_without_news_ = 0;
    ask(request_for_move(moves_[current_], text_of(shown_move(), "id"), text_of(request_, "by")),
        [this](const json::value& reply) { take_outcome(reply); });
  });
}

void BalanceApplier::take_outcome(const json::value& reply) {
  if (value_at(reply, "/silent") == true) return ask_again(reply);
  asks_without_news_ = 0;
  if (has_succeeded(reply) && value_at(reply, "/result/done") == false) {
    answer_waiters(reply);
    return wait_for_outcome();
  }
  auto outcome = reply;
  if (!has_succeeded(reply)) outcome.get_object()["exit"] = kFailed;
  end_move(has_succeeded(reply) ? "done" : "failed", outcome);
  next_move();
}

// An error without the migration's record says nothing of its end.
void BalanceApplier::wait_for_outcome() {
  ask(control::wait_request(shown_move()), [this](const json::value& reply) {
    if (!value_at(reply, "/result").is_object()) return ask_again(reply);
    take_outcome(reply);
  });
}

// The migration may be under way, so no other begins.
void BalanceApplier::ask_again(const json::value& reply) {
  if (asks_without_news_++ == kMostAsksForOutcome) {
    const auto guest = text_of(shown_move(), "guest");
    end_move("unknown", control::reply_error(kFailed, text_at(reply, "/error") +
                                                          "; see `wardomctl migration show " +
                                                          text_of(shown_move(), "id") + "`"));
    return skip_rest("the migration of " + guest + " may still be under way");
  }
  timer_.expires_after(pause_);
  timer_.async_wait([this](boost::system::error_code cancelled) {
    if (!cancelled) wait_for_outcome();
  });
}

void BalanceApplier::skip_rest(const std::string& why) {
  while (current_ < moves_.size()) end_move("skipped", control::reply_error(kRefused, why));
  next_move();
}

void BalanceApplier::end_move(const char* state, const json::value& reply) {
  shown_move()["state"] = state;
  if (!has_succeeded(reply)) shown_move()["why"] = text_at(reply, "/error");
  outcomes_[text_of(shown_move(), "id")] = reply;
  answer_waiters(reply);
  ++current_;
}

void BalanceApplier::answer_waiters(const json::value& reply) {
  while (auto waiter = waiters_.extract(text_of(shown_move(), "id"))) waiter.mapped()(reply);
}

json::object BalanceApplier::may_apply(bool first) const {
  const auto* now = request_.if_contains("now");
  return {{"do", "balance-may-apply"}, {"now", now != nullptr && *now == true}, {"begins", first}};
}

void BalanceApplier::ask(json::object request, const Then& then) {
  if (const auto* caller = request_.if_contains(control::kCallerField))
    request[control::kCallerField] = *caller;
  // Not from within the answer to the request before.
  boost::asio::post(loop_, [this, request = std::move(request), then] {
    control::serve_guarded(serve_, request,
                           [then, applier = std::weak_ptr(lifetime_)](const json::value& reply) {
                             if (!applier.expired()) then(reply);
                           });
  });
}

json::value BalanceApplier::shown() const {
  return shown_.empty() ? json::value() : json::value(shown_);
}

}  // namespace wardom::daemon
