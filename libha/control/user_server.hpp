// Serves the control socket on a thread of its own: accepts, identifies, reads, parses, limits and
// serialises. The loop's thread gets one request of a user at a time, and only those that the user
// may give. Root's connections are handed to the loop's thread unread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>

#include "libha/base/proc/descriptor.hpp"
#include "libha/control/control_server.hpp"
#include "libha/control/user_access.hpp"

namespace wardom::control {

// Made and destroyed on the loop's thread, or while that does not run.
class UserServer {
 public:
  // Both are called on the loop's thread.
  struct Hands {
    Handler handle;
    std::function<void(proc::Descriptor connection, uid_t uid)> serve_root;
  };

  UserServer(boost::asio::io_context& loop, const proc::Descriptor& listening, UserAccess access,
             Hands hands);
  UserServer(const UserServer&) = delete;
  UserServer& operator=(const UserServer&) = delete;
  ~UserServer();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace wardom::control
