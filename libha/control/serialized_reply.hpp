// The keys of a handler's reply that stay inside wardomd.
#pragma once

#include <boost/json.hpp>
#include <string>
#include <string_view>

namespace wardom::control {

// What a user's request has put on the ring.
inline constexpr const char* kRingBytesField = "ring_bytes";
// A result that is serialized already: a large one that many callers share.
inline constexpr const char* kSerializedResult = "serialized_result";

// As reply_with(), for the control socket only. Nothing is redacted in it, so it holds no secret.
inline boost::json::value reply_with_serialized(std::string_view result) {
  boost::json::object reply{{"ok", true}};
  reply[kSerializedResult] = result;
  return reply;
}

inline std::size_t take_ring_bytes(boost::json::value& reply) {
  auto* fields = reply.if_object();
  const auto* field = fields == nullptr ? nullptr : fields->if_contains(kRingBytesField);
  if (field == nullptr || !field->is_uint64()) return 0;
  const auto bytes = field->get_uint64();
  fields->erase(kRingBytesField);
  return bytes;
}

// What the client gets of any reply.
inline std::string reply_line(const boost::json::value& reply) {
  const auto* fields = reply.if_object();
  const auto* result = fields == nullptr ? nullptr : fields->if_contains(kSerializedResult);
  if (result == nullptr || !result->is_string()) return boost::json::serialize(reply) + "\n";
  constexpr std::string_view kHead = R"({"ok":true,"result":)";
  std::string line;
  line.reserve(kHead.size() + result->get_string().size() + 2);
  line.append(kHead).append(std::string_view(result->get_string())).append("}\n");
  return line;
}

}  // namespace wardom::control
