#include "libha/adapters/nfs/tcp.hpp"

#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <rpc/rpc.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <system_error>

#include "libha/base/proc/clock.hpp"

namespace wardom::nfs {
namespace {

constexpr std::uint16_t kSshPort = 22;  // the one that a host's firewall is likeliest to leave open

struct Attempt {
  proc::Descriptor socket;
  int error{0};
};

int await_connection(int socket, Duration deadline) {
  pollfd writable{socket, POLLOUT, 0};
  int ready = 0;
  while (ready <= 0 && boot_time() < deadline)
    ready = ::poll(&writable, 1,
                   static_cast<int>(std::max<std::int64_t>(whole_ms(deadline - boot_time()), 1)));
  int error = ETIMEDOUT;
  socklen_t size = sizeof error;
  if (ready > 0) ::getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size);
  return error;
}

Attempt attempt(const std::string& address, std::uint16_t port, bool reserved, Duration deadline) {
  addrinfo wanted{};
  wanted.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.c_str(), std::to_string(port).c_str(), &wanted, &found) != 0)
    return {{}, EINVAL};
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> peer(found, ::freeaddrinfo);
  proc::Descriptor socket(::socket(peer->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket.get() < 0) return {{}, errno};
  const linger discard{1, 0};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_LINGER, &discard, sizeof discard);
  if (reserved) ::bindresvport_sa(socket.get(), nullptr);
  int error = ::connect(socket.get(), peer->ai_addr, peer->ai_addrlen) == 0 ? 0 : errno;
  if (error == EINPROGRESS) error = await_connection(socket.get(), deadline);
  return {std::move(socket), error};
}

}  // namespace

Duration boot_time() { return proc::read_clock(CLOCK_BOOTTIME); }

Result<proc::Descriptor> connect_to(const std::string& address, std::uint16_t port,
                                    Duration deadline) {
  auto made = attempt(address, port, true, deadline);
  if (made.error != 0)
    return failure("no connection: " + std::system_category().message(made.error));
  ::fcntl(made.socket.get(), F_SETFL, 0);
  return std::move(made.socket);
}

bool machine_answers(const std::string& address, Duration within) {
  const int error = attempt(address, kSshPort, false, boot_time() + within).error;
  return error == 0 || error == ECONNREFUSED;
}

}  // namespace wardom::nfs
