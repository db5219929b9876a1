// Migrations as wardomd tells of them, as text for people. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom::ctl {

// "queued: n2 takes two at a time", or "43%, 118 MiB/s, pass 2, 12 s left".
std::string progress_text(const boost::json::value& migration);
// One line with a bar, of fewer than `columns` characters.
std::string progress_line(const boost::json::value& migration, std::size_t columns);
// "pre-copy in 1.24 s, paused for 48 ms, 132 MiB in 3 passes, encrypted"; empty: nothing is known.
std::string migration_summary(const boost::json::value& migration);

TextCell migration_state_cell(const std::string& state);
// A line for each host of the result's `silent`.
std::string silent_hosts_text(const boost::json::value& result, const Paint& paint);

std::string print_migration(const boost::json::value& migration, const Paint& paint);
std::string print_migrations(const boost::json::value& list, const Paint& paint);

}  // namespace wardom::ctl
