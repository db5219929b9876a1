// wardomd towards its supervisor: says when it is ready, notices that the machine shuts down, and
// ends the loop in order after SIGTERM or SIGINT.
#pragma once

#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <csignal>
#include <optional>

#include "agents/wardomd/context.hpp"

namespace wardom::daemon {

class Lifecycle {
 public:
  explicit Lifecycle(const Context& context) : context_(context) {}

  void begin();
  // True: wardomd ends, and no turn follows.
  bool after_turn();
  void every_second();

 private:
  void notify(const char* state);
  void leave();
  void await_end();

  const Context& context_;
  boost::asio::signal_set signals_{context_.io, SIGTERM, SIGINT};
  boost::asio::steady_timer leave_timer_{context_.io};
  std::optional<Instant> ready_by_;  // none: the supervisor was told, or there is none
  bool leaves_{false};
  bool hands_over_{false};  // guests, as of the last poll
  boost::asio::thread_pool asks_systemd_{1};
};

}  // namespace wardom::daemon
