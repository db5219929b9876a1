// `wardomctl guest check`: what `protect` would say, changing nothing.
#pragma once

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom::ctl {

void add_guest_check(CLI::App& guest, const std::string& socket, int& exit_code);

// The "remarks" of a result, for people.
std::string print_remarks(const boost::json::value& result, const Paint& paint);

}  // namespace wardom::ctl
