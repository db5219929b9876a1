// Takes the secrets out of a reply to anybody but root. It goes by the reply alone, so that it also
// covers what other hosts have said, and views that are added later. Pure; any thread.
#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <string_view>

namespace wardom::daemon {

// Guests' XML in any field "xml"; in every text, a URL's login and query, an argument for QEMU,
// and what a report's receiver has said, which may quote its address.
void redact_reply(boost::json::value& reply);
// One text of a result that is serialized once for all callers, which redact_reply() leaves alone.
std::string without_secrets(std::string_view text);

}  // namespace wardom::daemon
