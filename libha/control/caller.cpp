#include "libha/control/caller.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "libha/control/control_server.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::control {

boost::json::object to_json(const Caller& caller) {
  return {{"uid", caller.uid}, {"user", caller.user}, {"role", to_text(caller.role)}};
}

Caller caller_of(const boost::json::object& request) {
  const auto* field = request.if_contains(kCallerField);
  if (field == nullptr) return {};
  Caller caller{static_cast<std::uint32_t>(-1), "unknown", Role::none};
  if (!field->is_object()) return caller;
  const auto* uid = field->get_object().if_contains("uid");
  const auto* user = field->get_object().if_contains("user");
  const auto* role = field->get_object().if_contains("role");
  if (uid == nullptr || user == nullptr || role == nullptr || !user->is_string() ||
      !role->is_string())
    return caller;
  boost::system::error_code failed;
  const auto number = uid->to_number<std::uint32_t>(failed);
  const auto named = std::ranges::find(kRoleNames, std::string_view(role->get_string()));
  if (failed || named == kRoleNames.end()) return caller;
  return {number, std::string(user->get_string()), static_cast<Role>(named - kRoleNames.begin())};
}

boost::json::value reply_refused(Refused reason, std::string error) {
  auto reply = reply_error(reason == Refused::malformed ? kUsage : kRefused, std::move(error));
  reply.as_object()["refused"] = to_text(reason);
  return reply;
}

std::optional<Refused> refusal_in(const boost::json::value& reply) {
  const auto* reason = reply.is_object() ? reply.get_object().if_contains("refused") : nullptr;
  if (reason == nullptr || !reason->is_string()) return std::nullopt;
  const auto* named = std::ranges::find(kRefusedNames, std::string_view(reason->get_string()));
  if (named == kRefusedNames.end()) return std::nullopt;
  return static_cast<Refused>(named - kRefusedNames.begin());
}

}  // namespace wardom::control
