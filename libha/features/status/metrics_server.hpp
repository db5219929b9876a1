// Answers GET /metrics over HTTP, on the loop's own thread: everything is asynchronous and bounded.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>

#include "libha/core/base/result.hpp"

namespace wardom::daemon {

inline constexpr std::size_t kMaxScrapes = 8;  // at a time; more are hung up on

class MetricsServer {
 public:
  // address: an IP address of this host. text: the body of every answer.
  // Error: cannot listen there.
  static Result<std::unique_ptr<MetricsServer>> create(boost::asio::io_context& io,
                                                       const std::string& address,
                                                       std::uint16_t port,
                                                       std::function<std::string()> text);
  ~MetricsServer();

 private:
  class Impl;
  explicit MetricsServer(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace wardom::daemon
