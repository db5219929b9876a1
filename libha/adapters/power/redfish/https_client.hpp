// One persistent HTTPS connection to a BMC, by libcurl. One thread, which must block SIGPIPE.
//
// Nothing is sent before the certificate is verified. No proxy is used, and no redirect leaves the
// origin.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>

#include "libha/adapters/power/redfish/access.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::redfish {

using Clock = std::chrono::steady_clock;

inline constexpr std::size_t kMaxResponseBytes = 1024 * 1024;

// Set by another thread to end the requests.
struct Shutdown {
  std::atomic<Clock::time_point> deadline{Clock::time_point::max()};
  bool begun() const { return deadline.load() != Clock::time_point::max(); }
};

enum class Method : std::uint8_t { get, post, remove };

struct HttpsRequest {
  Method method{Method::get};
  std::string path{};
  std::string token{};  // empty: none
  std::string body{};
  Clock::time_point connect_by{};  // nothing is sent over a connection that comes later
  Clock::time_point finish_by{};
  bool outlasts_shutdown{false};  // until the shutdown's deadline; else it ends at once
};

struct HttpsResponse {
  long status{0};
  std::string body;
  std::string location;
  std::string token;   // X-Auth-Token
  bool cached{false};  // a cache has marked it as its own
};

// Why the BMC's silence may be, and what to do.
inline constexpr const char* kNoAnswerRemedy =
    "check the address and the network, and raise `bmc.session_timeout` if the BMC is slow";

class HttpsClient {
 public:
  HttpsClient(Origin origin, Trust trust, Wording wording, const Shutdown& shutdown);
  ~HttpsClient();
  HttpsClient(const HttpsClient&) = delete;
  HttpsClient& operator=(const HttpsClient&) = delete;

  // Error: there is no complete response; says what to do.
  Result<HttpsResponse> send(HttpsRequest request);
  // Of the last request.
  bool has_timed_out() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace wardom::redfish
