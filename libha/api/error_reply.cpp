#include "libha/api/error_reply.hpp"

#include <utility>

#include "libha/base/json/core_values.hpp"
#include "libha/base/json/lookup.hpp"

namespace wardom {

BOOST_DESCRIBE_ENUM(ErrorId, none, unknown_request, bad_request, no_such_host, no_such_guest)

namespace api {

BOOST_DESCRIBE_STRUCT(ErrorReply, (), (exit, error, id, silent, retry_after_ms, result))
void json_keys(mapping::Keys<ErrorReply>& keys) {
  keys.omit_default()
      .may_lack(&ErrorReply::exit, &ErrorReply::error)
      .tolerate_wrong_values()
      .derive_before(&ErrorReply::exit, "ok", [](const ErrorReply&) { return false; });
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
  using json_lookup::value_at;
  return value_at(line, "/ok") == true ? &value_at(line, "/result") : nullptr;
}

}  // namespace api
}  // namespace wardom
