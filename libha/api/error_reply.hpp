// The line with which wardomd answers a request that has failed.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <optional>
#include <string>

#include "libha/core/base/error_id.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::api {

struct ErrorReply {
  int exit{kFailed};
  std::string error{"wardomd gives no reason"};
  ErrorId id{ErrorId::none};
  bool silent{false};  // another host was asked, and has not answered
  std::optional<std::chrono::milliseconds> retry_after_ms{};
  boost::json::value result{};  // of a failed migration, say
};

boost::json::value error_reply(int exit_code, Error error);
boost::json::value error_reply(const ErrorReply& failed);
// What is missing or unknown in `line` keeps its default.
ErrorReply error_in(const boost::json::value& line);
// nullptr: the request has failed.
const boost::json::value* result_in(const boost::json::value& line);

}  // namespace wardom::api
