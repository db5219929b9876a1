// The port NfsServers. Threads of its own carry out the orders, so that one server that hangs does
// not delay the others.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <optional>
#include <utility>

#include "libha/port/nfs_servers.hpp"

namespace wardom::nfs {

class NfsServers final : public port::NfsServers {
 public:
  using Answered = std::function<void(core::LocksReleased)>;
  explicit NfsServers(Answered answered) : answered_(std::move(answered)) {}

  void release(const core::ReleaseLocks& order) override;

 private:
  const Answered answered_;
  std::optional<boost::asio::thread_pool> workers_;  // from the first order on
};

}  // namespace wardom::nfs
