#include "libha/features/status/metrics_server.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <chrono>
#include <utility>

namespace wardom::daemon {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::uint32_t kMaxHeaderBytes = 8 * 1024;
constexpr std::uint64_t kMaxBodyBytes = 1024;
constexpr std::chrono::seconds kPatience{5};

// One connection: one question, one answer.
class Scrape : public std::enable_shared_from_this<Scrape> {
 public:
  Scrape(tcp::socket socket, std::function<std::string()> text, std::shared_ptr<std::size_t> open)
      : stream_(std::move(socket)), text_(std::move(text)), open_(std::move(open)) {
    ++*open_;
    parser_.header_limit(kMaxHeaderBytes);
    parser_.body_limit(kMaxBodyBytes);
  }
  ~Scrape() { --*open_; }

  void start() {
    stream_.expires_after(kPatience);
    http::async_read(stream_, buffer_, parser_,
                     [self = shared_from_this()](error_code failed, std::size_t) {
                       if (!failed) self->answer();
                     });
  }

 private:
  void answer() {
    const auto& request = parser_.get();
    const bool known = request.target() == "/metrics";
    const bool asks = request.method() == http::verb::get;
    answer_.result(!known  ? http::status::not_found
                   : !asks ? http::status::method_not_allowed
                           : http::status::ok);
    answer_.version(request.version());
    answer_.keep_alive(false);
    answer_.set(http::field::content_type, "text/plain; version=0.0.4; charset=utf-8");
    answer_.body() = !known ? "the metrics are at /metrics\n" : asks ? text_() : "GET only\n";
    answer_.prepare_payload();
    stream_.expires_after(kPatience);
    http::async_write(stream_, answer_, [self = shared_from_this()](error_code, std::size_t) {
      error_code ignored;
      self->stream_.socket().shutdown(tcp::socket::shutdown_send, ignored);
    });
  }

  beast::tcp_stream stream_;
  beast::flat_buffer buffer_;
  http::request_parser<http::string_body> parser_;
  http::response<http::string_body> answer_;
  std::function<std::string()> text_;
  std::shared_ptr<std::size_t> open_;
};

}  // namespace

class MetricsServer::Impl : public std::enable_shared_from_this<MetricsServer::Impl> {
 public:
  Impl(asio::io_context& io, std::function<std::string()> text)
      : acceptor_(io), pause_(io), text_(std::move(text)) {}

  Result<void> listen(const std::string& address, std::uint16_t port) {
    error_code failed;
    const auto ip = asio::ip::make_address(address, failed);
    const tcp::endpoint end(ip, port);
    if (!failed) acceptor_.open(end.protocol(), failed);
    if (!failed) acceptor_.set_option(asio::socket_base::reuse_address(true), failed);
    if (!failed) acceptor_.bind(end, failed);
    if (!failed) acceptor_.listen(static_cast<int>(kMaxScrapes), failed);
    if (failed)
      return failure("metrics.address " + address + ", port " + std::to_string(port) + ": " +
                     failed.message());
    return success();
  }
  void accept() {
    acceptor_.async_accept([self = shared_from_this()](error_code failed, tcp::socket socket) {
      if (failed == asio::error::operation_aborted) return;
      if (failed) return self->accept_later();
      if (*self->open_ < kMaxScrapes)
        std::make_shared<Scrape>(std::move(socket), self->text_, self->open_)->start();
      self->accept();
    });
  }
  void stop() {
    error_code ignored;
    acceptor_.close(ignored);
    pause_.cancel();
  }

 private:
  // As when no more files may be open.
  void accept_later() {
    pause_.expires_after(kPatience);
    pause_.async_wait([self = shared_from_this()](error_code cancelled) {
      if (!cancelled) self->accept();
    });
  }

  tcp::acceptor acceptor_;
  asio::steady_timer pause_;
  std::function<std::string()> text_;
  std::shared_ptr<std::size_t> open_{std::make_shared<std::size_t>(0)};
};

MetricsServer::MetricsServer(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
MetricsServer::~MetricsServer() { impl_->stop(); }

Result<std::unique_ptr<MetricsServer>> MetricsServer::create(asio::io_context& io,
                                                             const std::string& address,
                                                             std::uint16_t port,
                                                             std::function<std::string()> text) {
  auto impl = std::make_shared<Impl>(io, std::move(text));
  if (auto open = impl->listen(address, port); !open) return open.error();
  impl->accept();
  return std::unique_ptr<MetricsServer>(new MetricsServer(std::move(impl)));
}

}  // namespace wardom::daemon
