// Which requests, refusals and notes go on the audit trail, and as what. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <string_view>

#include "libha/control/caller.hpp"
#include "libha/core/model/inputs.hpp"
#include "libha/features/audit/trail/entry.hpp"

namespace wardom::daemon {

// nullopt: it changes nothing, as a dry run. Only the values of known fields are recorded.
// self: the name of this host.
std::optional<audit::Entry> request_entry(const control::Caller& caller,
                                          const boost::json::object& request,
                                          std::string_view self = {});
audit::Entry result_entry(audit::Entry request, const boost::json::value& answer);
audit::Entry refusal_entry(const control::Refusal& refusal, std::string_view self = {});

// Without a subject, and with the note's text as it is. nullopt: it tells of no change.
std::optional<audit::Entry> note_entry(const core::Note& note);

}  // namespace wardom::daemon
