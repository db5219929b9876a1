// The values of wardomd's results as text for a terminal. One that is not known is "-".
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom::ctl {

// `none`: for null and for an empty text.
std::string scalar(const boost::json::value& value, const char* none = "-");
// As "1.24 s".
std::string span(std::optional<std::int64_t> ms);
// As "2 GiB".
std::string memory_text(std::optional<std::uint64_t> mib);
// The state of a link, a disk or the power, in its colour.
TextCell signal_cell(const std::string& word);
// The state of a host or guest, in its colour.
TextCell state_cell(const std::string& state);
// The same of a host's health. One that is not in force is marked as advice.
TextCell health_state_cell(const std::string& state, bool in_force);

}  // namespace wardom::ctl
