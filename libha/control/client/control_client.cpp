#include "libha/control/client/control_client.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <thread>
#include <utility>

#include "libha/api/envelope.hpp"
#include "libha/api/error_reply.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/base/proc/daemon_socket.hpp"
#include "libha/base/proc/descriptor.hpp"

namespace wardom::control {
namespace {

std::string connect_remedy(const std::string& socket, int cause) {
  if (cause == EACCES || cause == EPERM) return "run this as root";
  if (socket == kDefaultSocket && ::access(kDefaultConfigFile, F_OK) != 0 && errno == ENOENT)
    return std::string("this host is in no domain, for it has no ") + kDefaultConfigFile +
           ". Make a new domain with `wardomctl setup`, or add this host to one with "
           "`wardomctl host add` on a host of that domain";
  return "start it with `systemctl start wardomd`";
}

using proc::Descriptor;

namespace json = boost::json;
using Clock = std::chrono::steady_clock;

std::string& named_command() {
  static std::string words;
  return words;
}

std::string system_error() { return std::strerror(errno); }

// One conversation. Each step returns what went wrong, or nothing.
class Conversation {
 public:
  Conversation(int fd, Clock::time_point deadline) : fd_(fd), deadline_(deadline) {}

  // EAGAIN: the daemon's queue of connections is full; it is there, but does not take them.
  std::optional<std::string> connect_to(const std::string& socket) {
    if (proc::connect_to_daemon(fd_, socket)) return std::nullopt;
    if (errno == EAGAIN) return "it takes no connections";
    return system_error();
  }

  std::optional<std::string> send_all(std::string_view data) {
    while (!data.empty()) {
      const auto sent = send(fd_, data.data(), data.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (sent > 0) {
        data.remove_prefix(static_cast<std::size_t>(sent));
      } else if (auto error = wait_for(POLLOUT)) {
        return error;
      }
    }
    return std::nullopt;
  }

  std::optional<std::string> receive_all(std::string& reply) {
    std::array<char, 64 * 1024> buffer;
    for (;;) {
      const auto got = recv(fd_, buffer.data(), buffer.size(), MSG_DONTWAIT);
      // A daemon that refuses a request unread resets the connection after its reply.
      if (got == 0 || (got < 0 && errno == ECONNRESET && reply.ends_with('\n')))
        return std::nullopt;
      if (got > 0) {
        reply.append(buffer.data(), static_cast<std::size_t>(got));
        if (reply.size() > kMaxReplyBytes) return "its reply is longer than 16 MiB";
      } else if (auto error = wait_for(POLLIN)) {
        return error;
      }
    }
  }

 private:
  // Called after a failed call: waits if it would have blocked, else reports its error.
  std::optional<std::string> wait_for(short events) {
    if (errno == EINTR) return std::nullopt;
    if (errno != EAGAIN && errno != EWOULDBLOCK) return system_error();
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline_ - Clock::now()).count();
    if (left <= 0) return "no reply in time";
    pollfd one{fd_, events, 0};
    const int ready = poll(&one, 1, static_cast<int>(left));
    if (ready < 0 && errno != EINTR) return system_error();
    if (ready == 0) return "no reply in time";
    return std::nullopt;
  }

  int fd_;
  Clock::time_point deadline_;
};

Answer no_answer(const std::string& socket, const std::string& why, const std::string& remedy) {
  Answer answer;
  answer.why_unheard = with_remedy("wardomd does not answer on " + socket + ": " + why, remedy);
  answer.error = answer.why_unheard->message;
  return answer;
}

Answer read_reply(const std::string& socket, const std::string& reply) {
  constexpr auto kRemedy = "see `journalctl -u wardomd` for why";
  if (reply.empty()) return no_answer(socket, "it closed the connection", kRemedy);
  boost::system::error_code error;
  auto value = json::parse(reply, error);
  if (error || !api::is_reply(value))
    return no_answer(socket, "its reply makes no sense", "are both of the same version?");
  Answer answer;
  answer.heard = Heard::answer;
  if (const auto* result = api::result_in(value)) {
    answer.result = *result;
    answer.exit_code = kDone;
    return answer;
  }
  auto failed = api::error_in(value);
  if (failed.exit >= kFailed && failed.exit <= kRefused) answer.exit_code = failed.exit;
  answer.not_yet = failed.exit == kNotYet;
  answer.host_silent = failed.silent;
  answer.retry_after = failed.retry_after_ms;
  answer.error = std::move(failed.error);
  answer.error_id = failed.id;
  answer.result = std::move(failed.result);
  return answer;
}

Answer ask_once(const std::string& socket, const json::object& request,
                Clock::time_point deadline) {
  if (socket.size() >= sizeof sockaddr_un{}.sun_path) {
    Answer answer;
    answer.exit_code = kUsage;
    answer.error = "--socket " + socket + ": the path is too long for a socket";
    return answer;
  }
  const Descriptor fd(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (fd.get() < 0) return no_answer(socket, system_error(), "try again");

  Conversation talk(fd.get(), deadline);
  if (const auto error = talk.connect_to(socket)) {
    const int cause = errno;
    auto answer = no_answer(socket, *error, connect_remedy(socket, cause));
    if (cause == ENOENT || cause == ECONNREFUSED) answer.heard = Heard::nobody;
    // Root has a queue of its own; the other one may be full only for a moment.
    if (cause == EAGAIN && ::geteuid() != 0) answer.retry_after = std::chrono::milliseconds{0};
    return answer;
  }
  constexpr auto kRemedy = "see `journalctl -u wardomd` for what it is doing";
  const auto versioned =
      api::with_envelope(request, {.typed = named_command(), .version = kControlVersion});
  const auto unsent = talk.send_all(json::serialize(versioned) + "\n");
  if (unsent && errno != EPIPE) return no_answer(socket, *unsent, kRemedy);
  std::string reply;
  const auto unread = talk.receive_all(reply);
  if (unsent && reply.empty()) return no_answer(socket, *unsent, kRemedy);
  if (unread) return no_answer(socket, *unread, kRemedy);
  return read_reply(socket, reply);
}

}  // namespace

void name_command(std::string words) {
  if (::geteuid() != 0) named_command() = std::move(words);
}

Answer ask(const std::string& socket, const json::object& request,
           std::chrono::milliseconds patience) {
  constexpr std::chrono::milliseconds kLeastPause{50};
  constexpr std::chrono::milliseconds kLongestRetrying{5000};
  // A request that was turned away has done nothing, so each attempt has all of its time.
  const auto last_attempt = Clock::now() + std::min(patience, kLongestRetrying);
  // After every write to a host's table, wardomd is behind the volume for one read.
  constexpr std::chrono::milliseconds kLongestReadPause{400};
  for (auto read_pause = kLeastPause;;) {
    auto answer = ask_once(socket, request, Clock::now() + patience);
    if (answer.not_yet && read_pause <= kLongestReadPause && Clock::now() < last_attempt) {
      std::this_thread::sleep_for(read_pause);
      read_pause *= 2;
      continue;
    }
    if (!answer.retry_after) return answer;
    const auto pause = std::clamp(*answer.retry_after, kLeastPause, kLongestRetrying);
    if (Clock::now() + pause >= last_attempt) return answer;
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace wardom::control
