// One connection of a user who is not root: a line in and a line out, each within a time.
#pragma once

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace wardom::control {

class UserConnection : public std::enable_shared_from_this<UserConnection> {
 public:
  using Socket = boost::asio::local::stream_protocol::socket;
  enum class Read : std::uint8_t { line, too_long, unfinished, nothing };

  explicit UserConnection(Socket socket);

  // Called once, when the connection is closed; not if it is only destroyed.
  void on_close(std::function<void()> closed) { closed_ = std::move(closed); }

  // `then` is called once. `unfinished`: the time was over, or the client stopped within the line.
  void read_line(std::size_t most, std::chrono::milliseconds timeout,
                 std::function<void(Read, std::string_view line)> then);
  // Replaces the timer before it.
  void after(std::chrono::milliseconds time, std::function<void()> expired);
  // Sends the text and closes. Only the first reply counts.
  void reply(std::string text, std::chrono::milliseconds timeout);
  // The same without any wait: a client that is still writing finds the connection broken.
  void reply_at_once(std::string_view text);
  void close();

 private:
  void discard_input(std::size_t most);

  Socket socket_;
  boost::asio::steady_timer timer_;
  std::uint64_t timer_number_{0};
  std::function<void()> closed_;
  std::string in_;
  std::string out_;
  bool has_read_{false};
  bool timed_out_{false};
  bool replied_{false};
};

}  // namespace wardom::control
