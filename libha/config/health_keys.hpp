// The [health] table of wardom.toml.
#pragma once

#include "libha/config/section.hpp"

namespace wardom {

Config::Health read_health_keys(toml_text::Section& section);

}  // namespace wardom
