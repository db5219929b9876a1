// What an operator asks of a guest: what becomes of it, where it goes, and after whom; by the names
// that people use, checked against what the domain has.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "libha/api/policy/guest_settings.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

// The domain's hosts, and the names of its protected guests. It refers to `sight`.
api::Directory directory_of(const Sight& sight);

// `wishes` with the settings that the request gives. Error: a host that there is not, or rules by
// which the guest could never run; and why. `guest`: its name or UUID.
Result<core::GuestChange> checked_change(const Sight& sight, const std::string& guest,
                                         GuestWishes wishes, const boost::json::object& request);
// Without the checks against other guests.
Result<core::GuestChange> own_change(const Sight& sight, const std::string& guest,
                                     GuestWishes wishes, const boost::json::object& request,
                                     const api::Directory& directory);

// Both complete "GUEST ...". The first is empty if so many guests of the group can run by `rules`.
std::string overfull_group(const Sight& sight, const std::string& group, std::size_t guests,
                           const GuestRules& rules);
std::string with_and_apart_text(const std::string& other, const std::string& together,
                                const std::string& apart);

}  // namespace wardom::daemon
