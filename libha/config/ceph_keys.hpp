// The [ceph] table of wardom.toml.
#pragma once

#include <optional>

#include "libha/config/section.hpp"

namespace wardom {

std::optional<Config::Ceph> read_ceph_keys(toml_text::Section& section);

}  // namespace wardom
