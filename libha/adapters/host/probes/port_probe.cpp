#include "libha/adapters/host/probes/port_probe.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <memory>

namespace wardom::daemon {

void probe_port(boost::asio::io_context& io, const UpWhen& when,
                const std::function<void(bool answers)>& then) {
  using boost::system::error_code;
  constexpr std::chrono::seconds kConnectTimeout{2};
  error_code wrong;
  const auto address = boost::asio::ip::make_address(when.address, wrong);
  if (wrong) return then(false);
  struct Attempt {
    explicit Attempt(boost::asio::io_context& io) : socket(io), timer(io) {}
    boost::asio::ip::tcp::socket socket;
    boost::asio::steady_timer timer;
  };
  const auto attempt = std::make_shared<Attempt>(io);
  attempt->timer.expires_after(kConnectTimeout);
  attempt->timer.async_wait([attempt](error_code cancelled) {
    error_code ignored;
    if (!cancelled) attempt->socket.close(ignored);
  });
  attempt->socket.async_connect({address, when.number}, [attempt, then](error_code failed) {
    attempt->timer.cancel();
    then(!failed);
  });
}

}  // namespace wardom::daemon
