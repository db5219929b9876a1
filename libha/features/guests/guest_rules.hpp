// What an operator asks of a guest: what becomes of it, where it goes, and after whom; by the names
// that people use, checked against what the domain has.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// `wishes` with what the request names in their place: prefer, avoid, apart, labels and after, each
// a list; priority, isolation, the responses to failures by their keys in wardom.toml, up_when,
// max_pause, post_copy, pinned, soft, apart_by, together, alive_when and on_hang. Error: a host
// that there is not, or rules by which the guest could never run; and why. `guest`: its name or
// UUID.
Result<GuestWishes> changed_wishes(const Sight& sight, const std::string& guest, GuestWishes wishes,
                                   const boost::json::object& request);

// Without `after`, and without the checks against other guests.
Result<GuestWishes> changed_own_wishes(const Sight& sight, const std::string& guest,
                                       GuestWishes wishes, const boost::json::object& request);
// Both complete "GUEST ...". The first is empty if so many guests of the group can run by `rules`.
std::string overfull_group(const Sight& sight, const std::string& group, std::size_t guests,
                           const GuestRules& rules);
std::string with_and_apart_text(const std::string& other, const std::string& together,
                                const std::string& apart);

// Which of them the request names.
std::bitset<core::GuestChange::kParts> named_parts(const boost::json::object& request,
                                                   Level level);

// The same lists, for people and programs.
boost::json::object rules_object(const Names& names, const GuestRules& rules);
// "started", "30s", "agent", "tcp:10.0.0.5:5432"
std::string to_text(const UpWhen& when);
std::string alive_when_text(const HangRule& rule);
std::optional<UpWhen> parse_up_when(std::string_view text);

}  // namespace wardom::daemon
