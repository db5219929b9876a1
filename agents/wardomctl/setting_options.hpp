// The options that `guest protect` and `guest set` share: one for each setting of a guest.
#pragma once

#include <CLI/CLI.hpp>
#include <boost/json/object.hpp>

namespace wardom::ctl {

// Each option that is given puts its setting into `given`, as a request has it.
void add_setting_options(CLI::App& command, boost::json::object& given);

}  // namespace wardom::ctl
