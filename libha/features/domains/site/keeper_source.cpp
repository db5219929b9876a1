#include "libha/features/domains/site/keeper_source.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <deque>
#include <iterator>
#include <utility>

#include "libha/core/base/timing.hpp"
#include "libha/wire/superblock.hpp"
#include "libha/wire/survey_protocol.hpp"

namespace wardom::site {
namespace {

constexpr std::size_t kCellsPerRequest = 32;
constexpr int kStopCheckMs = 100;
constexpr const char* kKeeperClosed = "wardom-keeper has closed the connection";

}  // namespace

KeeperSource::Connection::Connection()
    : fd(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)) {}

KeeperSource::Connection::~Connection() {
  if (fd >= 0) ::close(fd);
}

Result<std::unique_ptr<CellSource>> KeeperSource::open(const std::string& keeper_socket,
                                                       const std::atomic<bool>& stop) {
  auto source = std::make_unique<KeeperSource>(stop);
  for (unsigned i = 0; i < wire::kSurveyConnections; ++i)
    if (auto done = source->connect(wire::survey_socket_path(keeper_socket)); !done)
      return done.error();
  return std::unique_ptr<CellSource>(std::move(source));
}

Result<void> KeeperSource::connect(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return failure(path + ": too long for a socket");
  path.copy(address.sun_path, path.size());
  auto& connection = connections_.emplace_back();
  if (::connect(connection.fd, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    return failure("wardom-keeper is stopped, or still of an older release (" + path + ": " +
                   std::strerror(errno) + ")");
  std::vector<wire::CellView> greeting;
  if (auto done = receive(connection, greeting); !done) return done;
  if (greeting.size() != 1) return failure("wardom-keeper has sent no superblock");
  const auto superblock = wire::decode_superblock(greeting.front().payload);
  if (!superblock) return superblock.error();
  geometry_ = superblock.value().geometry;
  return success();
}

Result<std::vector<wire::CellView>> KeeperSource::read(std::span<const Cell> cells) {
  const auto wanted = cells.size();
  std::vector<wire::CellView> views;
  views.reserve(wanted);
  std::deque<Connection*> asked;  // in the order of their cells
  const auto ask = [&](Connection& connection) {
    if (cells.empty()) return true;
    const auto part = cells.first(std::min(kCellsPerRequest, cells.size()));
    cells = cells.subspan(part.size());
    const auto frame = wire::encode_frame(wire::ReadRequest{Ticket{}, {part.begin(), part.end()}},
                                          wire::kSurveyVersion);
    asked.push_back(&connection);
    return ::send(connection.fd, frame.data(), frame.size(), MSG_NOSIGNAL) == std::ssize(frame);
  };
  if (!std::ranges::all_of(connections_, ask)) return failure(kKeeperClosed);
  while (!asked.empty()) {
    auto& connection = *asked.front();
    asked.pop_front();
    if (auto done = receive(connection, views); !done) return done.error();
    if (!ask(connection)) return failure(kKeeperClosed);
  }
  if (views.size() != wanted) return failure("wardom-keeper has left cells out");
  return views;
}

Result<void> KeeperSource::receive(Connection& from, std::vector<wire::CellView>& cells) {
  for (;;) {
    const auto frame = next_frame(from);
    if (!frame) return frame.error();
    auto message = wire::decode_keeper_frame(frame.value(), wire::kSurveyVersion);
    if (!message) return message.error();
    if (const auto* refused = std::get_if<wire::RefusedMessage>(&message.value()))
      return failure("wardom-keeper: " + refused->reason);
    auto* answer = std::get_if<wire::ReadAnswer>(&message.value());
    if (answer == nullptr) return failure("wardom-keeper has sent something else than cells");
    std::ranges::move(answer->cells, std::back_inserter(cells));
    if (answer->last) return success();
  }
}

Result<wire::Bytes> KeeperSource::next_frame(Connection& from) {
  const auto until = std::chrono::steady_clock::now() + wire::kSurveyTimeout;
  for (;;) {
    if (auto frame = from.frames.next()) return std::move(*frame);
    if (stop_ || from.frames.broken() || std::chrono::steady_clock::now() > until)
      return failure("a read has not ended within " +
                     wardom::to_text(Duration{wire::kSurveyTimeout}));
    pollfd ready{from.fd, POLLIN, 0};
    if (::poll(&ready, 1, kStopCheckMs) <= 0) continue;
    const auto got = ::recv(from.fd, buffer_.data(), buffer_.size(), 0);
    if (got <= 0) return failure(kKeeperClosed);
    from.frames.feed({buffer_.data(), static_cast<std::size_t>(got)});
  }
}

}  // namespace wardom::site
