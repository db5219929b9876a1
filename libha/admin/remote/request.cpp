#include "libha/admin/remote/request.hpp"

#include <boost/json/parse.hpp>
#include <string>
#include <utility>

#include "libha/admin/remote/failure.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::remote {

boost::json::value parse_message(std::string_view text) {
  boost::json::parse_options any_bytes;
  any_bytes.allow_invalid_utf8 = true;
  boost::system::error_code error;
  return boost::json::parse(text, error, {}, any_bytes);
}

Result<boost::json::value> request_step(Transport& transport, const Host& host,
                                        const Command& command, std::string_view feature) {
  const auto ran = transport.run(host, command);
  if (!ran) return failure(ran.error().message);
  auto reply = parse_message(ran.value().out);
  if (reply.is_object()) return boost::outcome_v2::success(std::move(reply));
  const auto its = "host " + host.name + ": its wardomctl has ";
  if (ran.value().code == kUsage)
    return failure(its + "no " + std::string(feature) +
                   " that this one can use; install this host's release, " WARDOM_VERSION
                   ", there");
  return failure(its + "ended with status " + std::to_string(ran.value().code) + " and no reply (" +
                 last_words(ran.value().err) + "); try it there");
}

}  // namespace wardom::remote
