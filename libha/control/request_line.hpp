// From a client's line to the request that a handler gets. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>

#include "libha/control/caller.hpp"

namespace wardom::control {

// Of a request by anybody but root.
inline constexpr std::size_t kMaxUserRequestBytes = 64 * 1024;
inline constexpr std::size_t kMaxUserRequestDepth = 8;
inline constexpr std::size_t kMaxUserEntries = 256;  // of a list or an object
inline constexpr std::size_t kMaxUserTextBytes = 4096;

struct RequestLine {
  boost::json::object request;
  std::optional<boost::json::value> rejection;  // the reply, if the line is no request
};

// Whatever the client has said about who it is or where it is gets dropped.
RequestLine read_request(std::string_view line);
// With the limits above; each rejection is a refusal.
RequestLine read_user_request(std::string_view line);

boost::json::value oversized_user_request();

// Writes the caller into the request. Only root may put another name into `by`.
void sign_request(boost::json::object& request, const Caller& caller);

// The time that the request asks for with `patience_ms`, and some for the answer; zero without.
std::chrono::milliseconds time_asked_by(const boost::json::object& request);

}  // namespace wardom::control
