// The [migration] table of wardom.toml.
#pragma once

#include "libha/config/section.hpp"

namespace wardom {

Config::Migration read_migration_keys(toml_text::Section& section);

}  // namespace wardom
