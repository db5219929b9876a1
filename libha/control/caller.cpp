#include "libha/control/caller.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "libha/api/envelope.hpp"
#include "libha/api/error_reply.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::control {

BOOST_DESCRIBE_ENUM(Role, none, viewer, operator_, admin, root)
BOOST_DESCRIBE_STRUCT(Caller, (), (uid, user, role))

std::string_view to_text(Role role) { return mapping::word_of(role); }

boost::json::object to_json(const Caller& caller) { return mapping::write_object(caller); }

Caller caller_of(const boost::json::object& request) {
  const auto* field = request.find(mapping::key_of(&api::Envelope::caller));
  if (field == request.end()) return {};
  return mapping::if_read(mapping::read<Caller>(field->value()))
      .value_or(Caller{static_cast<std::uint32_t>(-1), "unknown", Role::none});
}

boost::json::value reply_refused(Refused reason, std::string error,
                                 std::optional<std::chrono::milliseconds> retry_after) {
  return api::error_reply({.exit = reason == Refused::malformed ? kUsage : kRefused,
                           .error = std::move(error),
                           .refused = std::string(to_text(reason)),
                           .retry_after_ms = retry_after});
}

std::optional<Refused> refusal_in(const boost::json::value& reply) {
  if (api::result_in(reply) != nullptr) return std::nullopt;
  const auto* named = std::ranges::find(kRefusedNames, api::error_in(reply).refused);
  if (named == kRefusedNames.end()) return std::nullopt;
  return static_cast<Refused>(named - kRefusedNames.begin());
}

}  // namespace wardom::control
