// What an operator asks of a guest: what becomes of it, where it goes, and after whom; by the names
// that people use, checked against what the domain has.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// `rules` with what the request names in their place: prefer, avoid, apart, labels, each a list.
// Error: a host that there is not, or rules by which the guest could never run; and why. `guest`:
// its name or UUID.
Result<GuestRules> changed_rules(const Sight& sight, const std::string& guest, GuestRules rules,
                                 const boost::json::object& request);

// The same of all that may be said of a guest; beside the rules: priority, isolation, the responses
// to failures by their keys in wardom.toml, after (names of guests), up_when, max_pause,
// post_copy and pinned.
Result<GuestWishes> changed_wishes(const Sight& sight, const std::string& guest, GuestWishes wishes,
                                   const boost::json::object& request);

// Which of them the request names.
std::bitset<core::GuestChange::kParts> named_parts(const boost::json::object& request);

// The same lists, for people and programs.
boost::json::object rules_object(const Names& names, const GuestRules& rules);
// "started", "30s", "agent", "tcp:10.0.0.5:5432"
std::string to_text(const UpWhen& when);
std::optional<UpWhen> parse_up_when(std::string_view text);

}  // namespace wardom::daemon
