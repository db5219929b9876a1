// Asks this host's wardom-health for its history.
#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <string>
#include <utility>

#include "libha/core/base/time.hpp"
#include "libha/features/health/protocol/history_paths.hpp"
#include "libha/features/service_client.hpp"
#include "libha/wire/relay_messages.hpp"

namespace wardom::daemon {

inline constexpr Duration kHistoryTimeout = std::chrono::seconds{5};

class HistoryClient : public ServiceClient {
 public:
  explicit HistoryClient(boost::asio::io_context& io, std::string socket = health::kHistorySocket,
                         Duration timeout = kHistoryTimeout)
      : ServiceClient(io, {"wardom-health", "wardom-health", std::move(socket), timeout,
                           wire::kMaxRelayedReplyBytes,
                           "wardom-health does not run there; start it, or run this command there",
                           "too many requests wait for its history; try again"}) {}
};

}  // namespace wardom::daemon
