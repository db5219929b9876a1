// The options of `virsh migrate` in a resource's migrate_options. Pure.
#pragma once

#include <string>

#include "libha/features/migration/resource/parameters.hpp"

namespace wardom::resource {

// Maps those that Wardom has a counterpart for, and adds a fault for each other one.
void read_virsh_options(const std::string& text, const std::string& node, Migration& migration);

}  // namespace wardom::resource
