// The [nova] table of wardom.toml, and a host's name in Nova.
#pragma once

#include <optional>

#include "libha/config/section.hpp"

namespace wardom {

std::optional<Config::Nova> read_nova_keys(toml_text::Section& section);

// Of a [[host]]. Returns the key's node; nullptr: it is not given.
const toml::node* read_nova_host(toml_text::Section& section, HostConfig& host);

}  // namespace wardom
