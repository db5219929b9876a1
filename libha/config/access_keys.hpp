// The [access] and [audit] tables of wardom.toml.
#pragma once

#include "libha/config/config.hpp"
#include "libha/config/section.hpp"

namespace wardom {

Config::Access read_access_keys(toml_text::Section& section);
Config::Audit read_audit_keys(toml_text::Section& section);

}  // namespace wardom
