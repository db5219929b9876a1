#include "libha/control/control_server.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/streambuf.hpp>
#include <boost/asio/write.hpp>
#include <boost/json.hpp>
#include <cerrno>
#include <chrono>
#include <cstring>

#include "libha/api/error_reply.hpp"
#include "libha/control/request_line.hpp"
#include "libha/control/serialized_reply.hpp"
#include "libha/control/user_server.hpp"
#include "libha/base/proc/daemon_socket.hpp"

namespace wardom::control {
namespace {

namespace asio = boost::asio;
namespace json = boost::json;
using Protocol = asio::local::stream_protocol;
using boost::system::error_code;

// For asio to own.
int copy_of(const proc::Descriptor& descriptor) {
  return ::fcntl(descriptor.get(), F_DUPFD_CLOEXEC, 0);
}

// Replaces a socket file that a dead daemon has left.
Result<proc::Descriptor> listen_at(const std::string& path, mode_t mode) {
  const auto new_socket = [] {
    return proc::Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  };
  const auto fault = [&] {
    return failure(path + ": cannot listen there: " + std::strerror(errno));
  };
  if (const auto probe = new_socket(); proc::connect_local(probe.get(), path) || errno == EAGAIN)
    return failure(path + ": another wardomd answers there; stop it first");
  else if (errno == ENAMETOOLONG)
    return fault();
  ::unlink(path.c_str());
  const Protocol::endpoint address(path);
  auto socket = new_socket();
  // The file is born with the socket's own mode. The umask is shared with other threads.
  if (::fchmod(socket.get(), 0600) != 0 ||
      ::bind(socket.get(), address.data(), static_cast<socklen_t>(address.size())) != 0 ||
      ::chmod(path.c_str(), mode) != 0 || ::listen(socket.get(), SOMAXCONN) != 0)
    return fault();
  return socket;
}

}  // namespace

class ControlServer::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(asio::io_context& io, ServerOptions options, Handler handler)
      : io_(io),
        options_(std::move(options)),
        path_(options_.path),
        handler_(std::move(handler)),
        acceptor_(io) {}

  Result<void> listen() {
    auto control = listen_at(path_, options_.users.empty() && !options_.access ? 0600 : 0666);
    if (!control) return control.error();
    auto own = std::move(control).value();
    if (options_.access) {
      users_ = std::make_unique<UserServer>(
          io_, own, *options_.access,
          UserServer::Hands{handler_, [this](const proc::Descriptor& connection, uid_t uid) {
                              error_code failed;
                              Protocol::socket socket(io_);
                              socket.assign(Protocol(), copy_of(connection), failed);
                              if (!failed) serve(std::move(socket), uid);
                            }});
      // With so long a path, root shares the control socket.
      const auto beside = proc::root_socket_of(path_);
      if (beside.size() >= sizeof sockaddr_un{}.sun_path) return success();
      auto roots = listen_at(beside, 0600);
      if (!roots) return roots.error();
      own = std::move(roots).value();
    }
    error_code failed;
    acceptor_.assign(Protocol(), copy_of(own), failed);
    if (failed) return failure(path_ + ": cannot listen there: " + failed.message());
    accept();
    return success();
  }

  void stop() {
    stopped_ = true;
    error_code ignored;
    acceptor_.close(ignored);
    ::unlink(path_.c_str());
    if (options_.access) ::unlink(proc::root_socket_of(path_).c_str());
    stop_serving_users();
  }

  void stop_serving_users() { users_.reset(); }

 private:
  struct Session : std::enable_shared_from_this<Session> {
    Session(asio::io_context& io, Protocol::socket s, std::size_t most)
        : socket(std::move(s)), buffer(most), timer(io) {}
    Protocol::socket socket;
    asio::streambuf buffer;
    asio::steady_timer timer;
    std::string out;
    bool answered{false};
    uid_t uid{0};
  };

  void accept() {
    acceptor_.async_accept([self = shared_from_this()](error_code failed, Protocol::socket socket) {
      if (self->stopped_) return;
      if (const auto peer = failed ? std::nullopt : credentials_of(socket.native_handle());
          peer && self->may_ask(peer->uid))
        self->serve(std::move(socket), peer->uid);
      self->accept();
    });
  }

  bool may_ask(uid_t uid) const {
    const auto& users = options_.users;
    return users.empty() || std::find(users.begin(), users.end(), uid) != users.end();
  }

  void serve(Protocol::socket socket, uid_t uid) {
    if (open_ >= options_.max_connections) return;
    ++open_;
    auto session = std::shared_ptr<Session>(new Session(io_, std::move(socket),
                                                        options_.max_request),
                                            [self = shared_from_this()](Session* ended) {
                                              --self->open_;
                                              delete ended;
                                            });
    session->uid = uid;
    end_after(session, options_.patience);
    asio::async_read_until(session->socket, session->buffer, '\n',
                           [self = shared_from_this(), session](error_code failed, std::size_t n) {
                             if (!failed) self->handle(session, n);
                           });
  }

  // From now on, whatever was said before.
  static void end_after(const std::shared_ptr<Session>& session, std::chrono::milliseconds time) {
    session->timer.expires_after(time);
    session->timer.async_wait([weak = std::weak_ptr(session)](error_code cancelled) {
      const auto held = weak.lock();
      error_code ignored;
      if (!cancelled && held) held->socket.close(ignored);
    });
  }

  void handle(const std::shared_ptr<Session>& session, std::size_t bytes) {
    const auto data = session->buffer.data();
    const std::string line(asio::buffers_begin(data),
                           asio::buffers_begin(data) + static_cast<std::ptrdiff_t>(bytes));
    auto [request, rejection] = read_request(line);
    const auto answer = [self = shared_from_this(), session](json::value value) {
      self->send(session, value);
    };
    if (rejection) return answer(std::move(*rejection));
    const auto uid = session->uid;
    if (options_.access)
      sign_request(request, {uid, uid == 0 ? "root" : std::to_string(uid), Role::root});
    // Where few may ask, nobody is given more time than all are.
    if (const auto time = time_asked_by(request);
        options_.users.empty() && time > options_.patience)
      end_after(session, time);
    handler_(request, answer);
  }

  static void send(const std::shared_ptr<Session>& session, const json::value& value) {
    if (std::exchange(session->answered, true)) return;
    session->out = reply_line(value);
    asio::async_write(session->socket, asio::buffer(session->out),
                      [session](error_code, std::size_t) { session->timer.cancel(); });
  }

  asio::io_context& io_;
  ServerOptions options_;
  std::string path_;
  Handler handler_;
  Protocol::acceptor acceptor_;
  std::unique_ptr<UserServer> users_;
  std::size_t open_{0};
  bool stopped_{false};
};

ControlServer::ControlServer(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
void ControlServer::stop_serving_users() { impl_->stop_serving_users(); }

ControlServer::~ControlServer() { impl_->stop(); }

Result<std::unique_ptr<ControlServer>> ControlServer::create(asio::io_context& io,
                                                             ServerOptions options,
                                                             Handler handler) {
  auto impl = std::make_shared<Impl>(io, std::move(options), std::move(handler));
  auto listening = impl->listen();
  if (!listening) return listening.error();
  return std::unique_ptr<ControlServer>(new ControlServer(std::move(impl)));
}

json::value reply_with(json::value result) {
  return api::success_reply(std::move(result));
}

json::value reply_error(int exit_code, std::string error) {
  return api::error_reply(exit_code, {std::move(error)});
}

}  // namespace wardom::control
