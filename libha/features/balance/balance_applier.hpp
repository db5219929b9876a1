// Carries out a plan of balancing for a person, of the console or of wardomctl: one migration after
// the other, each asked for in that person's name. On the loop's thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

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

  // The commands "balance-apply", "balance-wait" and "balance-stop".
  void apply(const boost::json::object& request, const control::Answer& answer);
  void wait(const boost::json::object& request, const control::Answer& answer);
  void stop(const boost::json::object& request, const control::Answer& answer);
  // The plan under way, or the last one; null: there was none.
  [[nodiscard]] boost::json::value shown() const;

 private:
  using Then = std::function<void(const boost::json::value& reply)>;
  void ask(boost::json::object request, const Then& then);
  void take_plan(const boost::json::value& plan, const control::Answer& answer);
  void next_move();
  void take_outcome(const boost::json::value& reply);
  void wait_for_outcome();
  void ask_again(const boost::json::value& reply);
  void skip_rest(const std::string& why);
  void end_move(const char* state, const boost::json::value& reply);
  void answer_waiters(const boost::json::value& reply);
  boost::json::object& shown_move() { return shown_.at("moves").at(current_).get_object(); }
  [[nodiscard]] boost::json::object may_apply(bool first) const;

  SightSource sight_;
  boost::asio::io_context& loop_;
  control::Handler serve_;
  std::chrono::milliseconds pause_;
  boost::asio::steady_timer timer_{loop_};
  bool busy_{false};             // from the request to the end of its last migration
  boost::json::object request_;  // that is being served
  boost::json::array moves_;     // as the new plan has them
  std::size_t current_{0};
  std::string stopped_by_;
  std::map<std::string, boost::json::value> outcomes_;  // by the migration's id; null: none yet
  std::multimap<std::string, control::Answer> waiters_;
  int asks_without_news_{0};
  boost::json::object shown_;
  // Requests that are dropped as wardomd stops find it gone.
  std::shared_ptr<bool> lifetime_{std::make_shared<bool>()};
};

}  // namespace wardom::daemon
