// What a role may ask, by the table of commands. Pure, so any thread may call it.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <memory>
#include <optional>

#include "libha/api/access.hpp"
#include "libha/config/config.hpp"
#include "libha/control/caller.hpp"
#include "libha/features/commands.hpp"

namespace wardom::daemon {

// The reply that refuses the request; nullopt: the caller may give it, or the command is unknown.
std::optional<boost::json::value> role_refusal(const Config::Access& access,
                                               const control::Caller& caller,
                                               const boost::json::object& request);

api::RoleTable role_table(const Config::Access& access);

// What opens the control socket to these roles. `watch` outlives the server, and may be set later.
std::shared_ptr<const control::UserAccess> user_access(const Config::Access& access,
                                                       const CommandWatch& watch);

}  // namespace wardom::daemon
