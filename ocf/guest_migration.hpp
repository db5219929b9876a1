// The migration parameters of the resource that ocf:wardom:Guest is called for.
#pragma once

#include <string>

#include "libha/resource_migration/parameters.hpp"

namespace wardom::ocf {

resource::Migration migration_to(const std::string& node);

// Their part of validate-all: the exit code.
int validate_migration();

}  // namespace wardom::ocf
