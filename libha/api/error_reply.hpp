// The line with which wardomd answers a request, above all one that has failed.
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
  bool silent{false};     // another host was asked, and has not answered
  std::string refused{};  // a control::Refused
  std::optional<std::chrono::milliseconds> retry_after_ms{};
  boost::json::value result{};  // of a failed migration, say
};

boost::json::value success_reply(boost::json::value result);
boost::json::value error_reply(int exit_code, Error error);
boost::json::value error_reply(const ErrorReply& failed);
// What is missing or unknown in `line` keeps its default.
ErrorReply error_in(const boost::json::value& line);
// nullptr: the request has failed.
const boost::json::value* result_in(const boost::json::value& line);
inline bool succeeded(const boost::json::value& line) { return result_in(line) != nullptr; }
// With these keys in its result, if it has one that is an object.
boost::json::value with_result_keys(boost::json::value line, const boost::json::object& keys);
// Whether it says that the request has succeeded or failed; and whether it also has the result or
// the error.
bool is_reply(const boost::json::value& line);
bool is_whole_reply(const boost::json::value& line);

}  // namespace wardom::api
