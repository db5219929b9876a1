// What the audit trail says of a request's arguments. The action decides which fields are looked
// at, so a field that its handler ignores can neither hide an argument nor pose as one. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <string_view>

namespace wardom::daemon {

// self: the name of this host, on which some commands act if they name none.
std::string audit_subject(std::string_view action, const boost::json::object& request,
                          std::string_view self);
// "xml to=n2 +1 other". It fits audit::kMaxDetailBytes: the longest values are cut, and no name.
std::string audit_detail(std::string_view action, const boost::json::object& request);

}  // namespace wardom::daemon
