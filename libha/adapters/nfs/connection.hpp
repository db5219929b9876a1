// One connection to an NFSv4.1 server, with the operations that make and end a client. It acts as
// root by AUTH_SYS, as Linux's own client does for these. Calls block; one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "libha/adapters/nfs/reply.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/nfs_locks.hpp"

namespace wardom::nfs {

class Connection {
 public:
  // To the server of that client. No call waits beyond `deadline`, which is of boot_time().
  static Result<Connection> open(const NfsClient& client, Duration deadline);
  Connection(Connection&&) noexcept;
  Connection& operator=(Connection&&) noexcept;
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  // An error of any of these means that no answer came: the request may still take effect.

  // Changes nothing. not_same: the server has that client; noent: it has not.
  Result<Reply> look_up(const std::string& owner);
  // Announces a new boot of that client. Nothing follows from it before create_session().
  Result<Reply> exchange_id(const std::string& owner);
  // Confirms the client, which ends its earlier boot with all locks and delegations.
  Result<Reply> create_session(const ClientId& client);
  // The first request of a session. badsession: the session is gone.
  Result<Reply> sequence(const SessionId& session);
  // Whatever comes of it, the server drops the client when its lease ends.
  void destroy(const ClientId& client, const SessionId& session);

 private:
  struct State;
  explicit Connection(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace wardom::nfs
