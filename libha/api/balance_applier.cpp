#include "libha/api/balance_applier.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <boost/json.hpp>
#include <random>
#include <set>

#include "libha/api/request_fields.hpp"
#include "libha/control/caller.hpp"
#include "libha/control/single_answer.hpp"
#include "libha/control_client/balance_requests.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/migration_id.hpp"
#include "libha/core/model/balance.hpp"
#include "libha/json/lookup.hpp"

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

json::value nothing_migrated(const json::value& reply) {
  auto refusal = reply;
  refusal.get_object()["error"] = "nothing is migrated: " + text_at(reply, "/error");
  return refusal;
}

}  // namespace

void BalanceApplier::apply(const json::object& request, const control::Answer& answer) {
  const auto* given = request.if_contains("moves");
  const auto* moves = given == nullptr ? nullptr : given->if_array();
  if (moves == nullptr || moves->empty() || moves->size() > core::kMostRoundMigrations ||
      !are_distinct_moves(*moves))
    return answer(control::reply_error(
        kUsage, "balance apply: `moves` is a list of 1 to " +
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
  for (const auto& seen : request_.at("moves").get_array()) {
    const auto* const move = std::ranges::find_if(
        planned, [&](const json::value& one) { return is_same_move(one, seen); });
    if (move == planned.end()) {
      busy_ = false;
      return answer(control::reply_error(
          kRefused, "nothing is migrated: the plan is out of date; look at the new one"));
    }
    moves.push_back(*move);
    json::object state{{"state", "waiting"}, {"why", nullptr}};
    for (const char* key : {"guest", "uuid", "from", "to"}) state[key] = move->at(key);
    states.push_back(std::move(state));
  }
  if (text_of(request_, "by").empty()) request_["by"] = control::caller_of(request_).user;
  const auto sight = sight_();
  moves_ = std::move(moves);
  current_ = 0;
  shown_ = {{"by", asker(sight, request_)},
            {"since_ms", sight.loop.now().wall.ms},
            {"finished", false},
            {"moves", std::move(states)}};
  answer(control::reply_with(shown_));
  next_move();
}

// After a refusal the rest of the plan is out of date; after a failed migration it is not.
void BalanceApplier::next_move() {
  if (current_ == moves_.size()) {
    shown_["finished"] = true;
    busy_ = false;
    return;
  }
  ask(may_apply(false), [this](const json::value& allowed) {
    if (!has_succeeded(allowed)) return skip_rest(text_at(allowed, "/error"));
    set_state(current_, "migrating");
    auto request = control::request_for_move(moves_[current_], text_of(request_, "by"));
    migration_id_ = draw_migration_id(std::random_device{});
    asks_without_news_ = 0;
    request["id"] = migration_id_;
    ask(std::move(request), [this](const json::value& reply) { take_outcome(reply); });
  });
}

void BalanceApplier::take_outcome(const json::value& reply) {
  if (value_at(reply, "/silent") == true) return ask_again(reply);
  asks_without_news_ = 0;
  if (has_succeeded(reply) && value_at(reply, "/result/done") == false) return wait_for_outcome();
  set_state(current_++, has_succeeded(reply) ? "done" : "failed", text_at(reply, "/error"));
  next_move();
}

// An error without the migration's record says nothing of its end.
void BalanceApplier::wait_for_outcome() {
  const json::object migration{{"id", migration_id_}, {"from", text_at(moves_[current_], "/from")}};
  ask(control::wait_request(migration), [this](const json::value& reply) {
    if (!value_at(reply, "/result").is_object()) return ask_again(reply);
    take_outcome(reply);
  });
}

// The migration may be under way, so no other begins.
void BalanceApplier::ask_again(const json::value& reply) {
  if (asks_without_news_++ == kMostAsksForOutcome) {
    const auto guest = text_at(moves_[current_], "/guest");
    set_state(current_++, "unknown",
              text_at(reply, "/error") + "; see `wardomctl migration show " + migration_id_ + "`");
    return skip_rest("the migration of " + guest + " may still be under way");
  }
  timer_.expires_after(pause_);
  timer_.async_wait([this](boost::system::error_code cancelled) {
    if (!cancelled) wait_for_outcome();
  });
}

void BalanceApplier::skip_rest(const std::string& why) {
  while (current_ < moves_.size()) set_state(current_++, "skipped", why);
  next_move();
}

void BalanceApplier::set_state(std::size_t move, const char* state, const std::string& why) {
  auto& shown = shown_.at("moves").at(move).get_object();
  shown["state"] = state;
  if (!why.empty()) shown["why"] = why;
}

json::object BalanceApplier::may_apply(bool first) const {
  const auto* now = request_.if_contains("now");
  return control::may_apply_request(now != nullptr && *now == true, first);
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
