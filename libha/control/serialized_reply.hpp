// A reply whose result is serialized already: a large one that many callers share.
#pragma once

#include <boost/json.hpp>
#include <string>
#include <string_view>

namespace wardom::control {

inline constexpr const char* kSerializedResult = "serialized_result";

// As reply_with(), for the control socket only. Nothing is redacted in it, so it holds no secret.
inline boost::json::value reply_with_serialized(std::string_view result) {
  boost::json::object reply{{"ok", true}};
  reply[kSerializedResult] = result;
  return reply;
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
