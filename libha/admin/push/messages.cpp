#include "libha/admin/push/messages.hpp"

#include <boost/json.hpp>
#include <utility>

#include "libha/admin/remote/request.hpp"

namespace wardom::push {
namespace {

template <class Message>
Result<Message> decode_message(const boost::json::value& value) {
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

Result<Request> decode_request(std::string_view text) {
  return decode_message<Request>(remote::parse_message(text));
}

Result<Reply> decode_reply(const boost::json::value& reply) { return decode_message<Reply>(reply); }

}  // namespace wardom::push
