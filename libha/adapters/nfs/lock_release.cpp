#include "libha/adapters/nfs/lock_release.hpp"

#include <chrono>
#include <random>
#include <thread>

#include "libha/adapters/nfs/connection.hpp"
#include "libha/adapters/nfs/tcp.hpp"

namespace wardom::nfs {
namespace {

using core::ReleaseOutcome;

// Many round trips of a storage network, and less than QEMU needs to get to its images.
constexpr Duration kLifeProbeTimeout = std::chrono::milliseconds{100};
constexpr Duration kBusyPause = std::chrono::milliseconds{100};
// A confirmation that is sent with less time left would likely stay without an answer.
constexpr Duration kAnswerAllowance = std::chrono::seconds{1};

struct Released {
  ReleaseOutcome outcome;
  std::string error{};
};

// Linux is busy while it executes a request of the old client. A client id is stale if somebody
// else has announced the same client meanwhile.
bool is_transient(Status status) {
  return status == Status::delay || status == Status::stale_clientid;
}

Released replace_client(Connection& server, const NfsClient& client, Duration deadline) {
  for (;;) {
    const auto announced = server.exchange_id(client.owner);
    if (!announced) return {ReleaseOutcome::failed, announced.error().message};
    auto status = announced.value().status;
    if (status == Status::ok) {
      if (machine_answers(client.address, kLifeProbeTimeout))
        return {ReleaseOutcome::failed, "a machine answers at " + client.address};
      if (boot_time() + kAnswerAllowance > deadline)
        return {ReleaseOutcome::failed, "the server is too slow"};
      const auto confirmed = server.create_session(announced.value().client);
      if (!confirmed) return {ReleaseOutcome::unanswered, confirmed.error().message};
      status = confirmed.value().status;
      if (status == Status::ok) {
        server.destroy(announced.value().client, confirmed.value().session);
        return {ReleaseOutcome::released};
      }
    }
    if (!is_transient(status) || boot_time() + kBusyPause + kAnswerAllowance > deadline)
      return {ReleaseOutcome::failed, to_text(status)};
    std::this_thread::sleep_for(kBusyPause);
  }
}

Released release(const NfsClient& client, Duration deadline) {
  auto server = Connection::open(client, deadline);
  if (!server) return {ReleaseOutcome::failed, server.error().message};
  const auto known = server.value().look_up(client.owner);
  if (!known) return {ReleaseOutcome::failed, known.error().message};
  if (known.value().status == Status::noent) return {ReleaseOutcome::no_client};
  return replace_client(server.value(), client, deadline);
}

Result<Reply> accepted(Result<Reply> reply) {
  if (reply && reply.value().status != Status::ok) return failure(to_text(reply.value().status));
  return reply;
}

}  // namespace

core::LocksReleased release_locks(const core::ReleaseLocks& order, Duration deadline) {
  auto released = release(order.client, deadline);
  return {order.ticket, released.outcome, std::move(released.error)};
}

Result<bool> server_has_client(const NfsClient& client, Duration deadline) {
  auto server = Connection::open(client, deadline);
  if (!server) return server.error();
  const auto known = server.value().look_up(client.owner);
  if (!known) return known.error();
  const auto status = known.value().status;
  if (status != Status::not_same && status != Status::noent) return failure(to_text(status));
  return status == Status::not_same;
}

Result<void> try_release(const NfsClient& client, Duration deadline) {
  std::random_device random;
  const NfsClient made_up{client.server, client.port, client.minor_version,
                          "wardomctl doctor " + std::to_string(random()) + std::to_string(random()),
                          ""};
  auto server = Connection::open(made_up, deadline);
  if (!server) return server.error();
  const auto announced = accepted(server.value().exchange_id(made_up.owner));
  if (!announced) return announced.error();
  const auto confirmed = accepted(server.value().create_session(announced.value().client));
  if (!confirmed) return confirmed.error();
  const auto released = release(made_up, deadline);
  const auto after = server.value().sequence(confirmed.value().session);
  if (after && after.value().status == Status::badsession) return success();
  server.value().destroy(announced.value().client, confirmed.value().session);
  if (!after) return after.error();
  return failure(released.error.empty() ? "it keeps a client that has rebooted" : released.error);
}

}  // namespace wardom::nfs
