#include "libha/api/error_reply.hpp"

#include <utility>

#include "libha/base/json/core_values.hpp"
#include "libha/base/json/lookup.hpp"

namespace wardom::api {

using json_lookup::value_at;

BOOST_DESCRIBE_STRUCT(ErrorReply, (), (exit, error, id, silent, refused, retry_after_ms, result))
void json_keys(mapping::Keys<ErrorReply>& keys) {
  keys.omit_default()
      .may_lack(&ErrorReply::exit, &ErrorReply::error)
      .tolerate_wrong_values()
      .derive_before(&ErrorReply::exit, "ok", [](const ErrorReply&) { return false; });
}

boost::json::value success_reply(boost::json::value result) {
  return boost::json::object{{"ok", true}, {"result", std::move(result)}};
}

boost::json::value error_reply(int exit_code, Error error) {
  return mapping::write(ErrorReply{exit_code, std::move(error.message), error.id});
}

boost::json::value error_reply(const ErrorReply& failed) { return mapping::write(failed); }

ErrorReply error_in(const boost::json::value& line) {
  auto reply = mapping::if_read(mapping::read<ErrorReply>(line)).value_or(ErrorReply{});
  // Up to release 0.2.0, wardomd says so only in words.
  if (reply.id == ErrorId::none && reply.error.starts_with("unknown request"))
    reply.id = ErrorId::unknown_request;
  return reply;
}

const boost::json::value* result_in(const boost::json::value& line) {
  return value_at(line, "/ok") == true ? &value_at(line, "/result") : nullptr;
}

boost::json::value with_result_keys(boost::json::value line, const boost::json::object& keys) {
  if (value_at(line, "/result").is_object())
    for (const auto& one : keys) line.at("result").get_object()[one.key()] = one.value();
  return line;
}

bool is_reply(const boost::json::value& line) { return value_at(line, "/ok").is_bool(); }

bool is_whole_reply(const boost::json::value& line) {
  if (result_in(line) != nullptr) return line.get_object().contains("result");
  return is_reply(line) && value_at(line, "/error").is_string();
}

}  // namespace wardom::api
