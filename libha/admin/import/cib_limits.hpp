// Keeps the time and memory that a CIB takes in proportion to stated limits. Each function returns
// the limit that is exceeded, as a message, or an empty string.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>

namespace wardom::ctl {

// Counted in the text, because the parsed tree takes many times its memory.
std::string excess_of(std::string_view cib);
// A template or a set that is named by id-ref is read once for each use. `configuration` is of
// limited depth.
std::string excess_of_references(const pugi::xml_node& configuration);

}  // namespace wardom::ctl
