// Carries out a plan of balancing for a person, of the console or of wardomctl: one migration after
// the other, each asked for in that person's name. On the loop's thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/json/object.hpp>
#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/api/balance.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

// A source that gives no news of its migration is asked so many times more.
inline constexpr int kMostAsksForOutcome = 30;

class BalanceApplier {
 public:
  // `serve`: the control socket's handler. `pause`: before a silent source is asked again.
  BalanceApplier(SightSource sight, boost::asio::io_context& loop, control::Handler serve,
                 std::chrono::milliseconds pause = std::chrono::seconds{2})
      : sight_(std::move(sight)), loop_(loop), serve_(std::move(serve)), pause_(pause) {}

  void apply(const Call<api::ApplyBalance>& call);
  void wait(const Call<api::WaitForMove>& call);
  void stop(const Call<api::StopBalance>& call);
  // The plan under way, or the last one.
  [[nodiscard]] const std::optional<api::AppliedPlan>& shown() const { return shown_; }

 private:
  using Then = std::function<void(const boost::json::value& reply)>;
  void ask(boost::json::object request, const Then& then);
  void take_plan(const api::BalancePlan& plan, const Responder<api::AppliedPlan>& answer);
  void next_move();
  void take_outcome(const boost::json::value& reply);
  void wait_for_outcome();
  void ask_again(const boost::json::value& reply);
  void skip_rest(const std::string& why);
  void end_move(api::AppliedMoveState state, const boost::json::value& reply);
  void answer_waiters(const boost::json::value& reply);
  api::AppliedMove& shown_move() { return shown_->moves.at(current_); }

  SightSource sight_;
  boost::asio::io_context& loop_;
  control::Handler serve_;
  std::chrono::milliseconds pause_;
  boost::asio::steady_timer timer_{loop_};
  bool busy_{false};                     // from the request to the end of its last migration
  api::BalanceApplyRequest request_;     // that is being served
  boost::json::object line_;             // of that request, with who asks
  std::vector<api::BalanceMove> moves_;  // as the new plan has them
  std::size_t current_{0};
  std::string stopped_by_;
  std::map<std::string, boost::json::value> outcomes_;  // by the migration's id; null: none yet
  std::multimap<std::string, control::Answer> waiters_;
  int asks_without_news_{0};
  std::optional<api::AppliedPlan> shown_;
  // Requests that are dropped as wardomd stops find it gone.
  std::shared_ptr<bool> lifetime_{std::make_shared<bool>()};
};

}  // namespace wardom::daemon
