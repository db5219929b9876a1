#include "libha/features/service_client.hpp"

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/json.hpp>

#include "libha/api/error_reply.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::daemon {

class ServiceClient::Exchange : public std::enable_shared_from_this<Exchange> {
 public:
  Exchange(const ServiceClient& client, std::string request, control::Answer answer)
      : socket_(client.io_),
        timer_(client.io_),
        service_(client.service_),
        open_(client.open_),
        request_(std::move(request)),
        answer_(std::move(answer)) {}

  void begin(const std::string& path, Duration timeout) {
    timer_.expires_after(timeout);
    timer_.async_wait([self = shared_from_this(), timeout](Code cancelled) {
      if (!cancelled) self->fail("has not answered within " + wardom::to_text(timeout));
    });
    socket_.async_connect({path}, [self = shared_from_this()](Code failed) {
      if (!failed) return self->send();
      if (failed != boost::system::errc::no_such_file_or_directory &&
          failed != boost::system::errc::connection_refused)
        return self->fail("cannot be asked: " + failed.message());
      self->end(control::reply_error(kFailed, self->service_.absent));
    });
  }

 private:
  using Code = boost::system::error_code;

  void send() {
    boost::asio::async_write(socket_, boost::asio::buffer(request_),
                             [self = shared_from_this()](Code, std::size_t) { self->receive(); });
  }

  void receive() {
    boost::asio::async_read_until(
        socket_, boost::asio::dynamic_buffer(reply_, service_.max_reply), '\n',
        [self = shared_from_this()](Code failed, std::size_t) {
          if (failed) return self->fail("has given no whole answer");
          auto reply = boost::json::parse(self->reply_, failed);
          const auto* result = api::result_in(reply);
          if (!api::is_whole_reply(reply) || (result != nullptr && !result->is_object()))
            return self->fail("has given an answer that makes no sense");
          self->end(std::move(reply));
        });
  }

  void fail(const std::string& why) {
    end(control::reply_error(
        kFailed, service_.name + " " + why + "; see `journalctl -u " + service_.units + "` there"));
  }

  void end(boost::json::value reply) {
    if (!answer_) return;
    Code ignored;
    socket_.close(ignored);
    timer_.cancel();
    std::exchange(answer_, nullptr)(std::move(reply));
  }

  boost::asio::local::stream_protocol::socket socket_;
  boost::asio::steady_timer timer_;
  LocalService service_;
  std::shared_ptr<int> open_;
  std::string request_;
  std::string reply_;
  control::Answer answer_;
};

void ServiceClient::ask(const boost::json::object& request, const control::Answer& answer) {
  constexpr long kMaxExchanges = 16;
  if (open_.use_count() > kMaxExchanges)
    return answer(control::reply_error(kFailed, service_.busy));
  std::make_shared<Exchange>(*this, boost::json::serialize(request) + "\n", answer)
      ->begin(service_.socket, service_.timeout);
}

}  // namespace wardom::daemon
