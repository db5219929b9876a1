// The migration parameters of the resource that ocf:wardom:Guest is called for.
#pragma once

#include <string>

#include "libha/features/migration/resource/parameters.hpp"

namespace wardom::ocf {

resource::Migration migration_to(const std::string& node);

// A faulty parameter fails no action: without on-fail=block that would have the guest stopped.
void warn_of_faults(const resource::Migration& migration);

}  // namespace wardom::ocf
