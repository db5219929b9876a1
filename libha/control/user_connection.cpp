#include "libha/control/user_connection.hpp"

#include <sys/socket.h>

#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <utility>

namespace wardom::control {

using boost::system::error_code;

UserConnection::UserConnection(Socket socket)
    : socket_(std::move(socket)), timer_(socket_.get_executor()) {}

void UserConnection::after(std::chrono::milliseconds time, std::function<void()> expired) {
  timer_.expires_after(time);
  timer_.async_wait([self = shared_from_this(), number = ++timer_number_,
                     expired = std::move(expired)](error_code /*cancelled*/) {
    if (number == self->timer_number_) expired();
  });
}

void UserConnection::read_line(std::size_t most, std::chrono::milliseconds timeout,
                               std::function<void(Read, std::string_view)> then) {
  // Unlike a cancellation, this also ends a read that is between two of its steps.
  after(timeout, [this] {
    error_code ignored;
    socket_.shutdown(Socket::shutdown_receive, ignored);
    timed_out_ = true;
  });
  boost::asio::async_read_until(
      socket_, boost::asio::dynamic_buffer(in_, most), '\n',
      [self = shared_from_this(), then = std::move(then)](error_code failed, std::size_t bytes) {
        const auto in = std::exchange(self->in_, {});
        self->has_read_ = !failed;
        if (!failed) return then(Read::line, std::string_view(in).substr(0, bytes));
        if (failed == boost::asio::error::not_found) return then(Read::too_long, {});
        then(in.empty() && !self->timed_out_ ? Read::nothing : Read::unfinished, {});
      });
}

void UserConnection::reply(std::string text, std::chrono::milliseconds timeout) {
  if (std::exchange(replied_, true)) return;
  out_ = std::move(text);
  after(timeout, [this] { close(); });
  boost::asio::async_write(socket_, boost::asio::buffer(out_),
                           [self = shared_from_this()](error_code failed, std::size_t) {
                             if (failed || self->has_read_) return self->close();
                             // Many clients read only once all of their request is written.
                             constexpr std::size_t kMostDiscarded = 2 * 1024 * 1024;
                             self->socket_.shutdown(Socket::shutdown_send, failed);
                             self->after(std::chrono::seconds{1}, [self] { self->close(); });
                             self->discard_input(kMostDiscarded);
                           });
}

// NOLINTBEGIN(misc-no-recursion): each call only starts a read
void UserConnection::discard_input(std::size_t most) {
  in_.resize(std::size_t{16} * 1024);
  socket_.async_read_some(boost::asio::buffer(in_),
                          [self = shared_from_this(), most](error_code failed, std::size_t bytes) {
                            if (failed || bytes >= most) return self->close();
                            self->discard_input(most - bytes);
                          });
}
// NOLINTEND(misc-no-recursion)

void UserConnection::reply_at_once(std::string_view text) {
  ::send(socket_.native_handle(), text.data(), text.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  close();
}

void UserConnection::close() {
  replied_ = true;
  ++timer_number_;
  timer_.cancel();
  error_code ignored;
  // A child of wardomd may have inherited the descriptor.
  socket_.shutdown(Socket::shutdown_both, ignored);
  socket_.close(ignored);
  if (const auto closed = std::exchange(closed_, {})) closed();
}

}  // namespace wardom::control
