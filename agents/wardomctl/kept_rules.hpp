// `guest protect` resets the rules of a guest that is protected already. This keeps them instead,
// or says what is dropped.
#pragma once

#include <boost/json/object.hpp>
#include <functional>
#include <string>

#include "libha/control/client/client.hpp"

namespace wardom::ctl {

// For GuestAction::send. A result gets "dropped": the rules as they were. With `may_ask`, the
// person is asked first.
std::function<control::Answer(const boost::json::object&)> protect_minding_rules(
    const std::string& socket, bool keep, bool may_ask);

// "priority = 10, apart = ["db"]"
std::string rules_line(const boost::json::object& rules);

}  // namespace wardom::ctl
