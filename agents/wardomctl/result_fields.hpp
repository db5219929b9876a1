// The fields of wardomd's results as text. One that is missing, null or of another type is "-".
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom::ctl {

// The value under a path of keys. nullptr: missing or null.
const boost::json::value* find(const boost::json::value& from,
                               std::initializer_list<const char*> path);
std::string scalar(const boost::json::value& value);
std::string text(const boost::json::value& from, std::initializer_list<const char*> path);
std::optional<std::int64_t> whole(const boost::json::value& from, const char* key);
// Milliseconds, as "1.24 s".
std::string span(const boost::json::value& from, const char* key);
// A guest's memory, as "2 GiB".
std::string memory_text(const boost::json::value& guest);
// A link, a disk or a power state, whether it comes as a word or as true and false.
TextCell signal_cell(const boost::json::value& from, std::initializer_list<const char*> path);
// The state of a host or guest, in its colour.
TextCell state_cell(const std::string& state);
// The same of a host's health. One that is not in force is marked as advice.
TextCell health_state_cell(const std::string& state, bool in_force);

}  // namespace wardom::ctl
