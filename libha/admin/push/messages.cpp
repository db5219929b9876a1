#include "libha/admin/push/messages.hpp"

#include <boost/json.hpp>
#include <utility>

namespace wardom::push {
namespace {

template <class Message>
Result<Message> decode_message(std::string_view text) {
  boost::json::parse_options options;
  options.allow_invalid_utf8 = true;  // files travel byte for byte
  boost::system::error_code error;
  const auto value = boost::json::parse(text, error, {}, options);
  if (!error)
    if (auto message = boost::json::try_value_to<Message>(value)) return std::move(*message);
  return failure(
      "its wardomctl and the pushing host's do not understand each other; install the same "
      "release of Wardom on both");
}

}  // namespace

std::string encode(const Request& request) {
  return boost::json::serialize(boost::json::value_from(request));
}

std::string encode(const Reply& reply) {
  return boost::json::serialize(boost::json::value_from(reply));
}

Result<Request> decode_request(std::string_view text) { return decode_message<Request>(text); }

Result<Reply> decode_reply(std::string_view text) { return decode_message<Reply>(text); }

}  // namespace wardom::push
