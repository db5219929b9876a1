// Asks this host's wardom-health for its history, without ever waiting. On the loop's thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/json/object.hpp>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "libha/control/control_server.hpp"
#include "libha/core/base/time.hpp"
#include "libha/health_protocol/history_paths.hpp"

namespace wardom::daemon {

inline constexpr Duration kHistoryTimeout = std::chrono::seconds{5};

class HistoryClient {
 public:
  explicit HistoryClient(boost::asio::io_context& io, std::string socket = health::kHistorySocket,
                         Duration timeout = kHistoryTimeout)
      : io_(io), socket_(std::move(socket)), timeout_(timeout) {}

  // Answers once, within the timeout, with wardom-health's reply or an error.
  void ask(const boost::json::object& request, const control::Answer& answer);

 private:
  class Exchange;

  boost::asio::io_context& io_;
  std::string socket_;
  Duration timeout_;
  // Each exchange that is under way holds a copy.
  std::shared_ptr<int> open_{std::make_shared<int>()};
};

}  // namespace wardom::daemon
