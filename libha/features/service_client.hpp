// Asks another of Wardom's services on this host, without ever waiting. On the loop's thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/json/object.hpp>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "libha/control/control_server.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::daemon {

struct LocalService {
  std::string name;
  std::string units;  // for journalctl -u
  std::string socket;
  Duration timeout{};
  std::size_t max_reply{0};
  std::string absent;  // the error when nobody listens there
  std::string busy;    // and when too many requests wait for it
};

class ServiceClient {
 public:
  ServiceClient(boost::asio::io_context& io, LocalService service)
      : io_(io), service_(std::move(service)) {}

  // Answers once, within the timeout, with the service's reply or an error.
  void ask(const boost::json::object& request, const control::Answer& answer);

 private:
  class Exchange;

  boost::asio::io_context& io_;
  LocalService service_;
  // Each exchange that is under way holds a copy.
  std::shared_ptr<int> open_{std::make_shared<int>()};
};

}  // namespace wardom::daemon
