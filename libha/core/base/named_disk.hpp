// A fact among a guest's needs (needs.hpp), which no host lacks.
#pragma once

#include <string_view>

namespace wardom::need {

// DIGEST of a written disk as it stood in the XML that Pacemaker last named.
inline constexpr std::string_view kNamedDisk = "named-disk:";

}  // namespace wardom::need
