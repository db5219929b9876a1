// The text of `guest migrate --dry-run`.
#pragma once

#include <string>

#include "libha/api/migrations.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::ctl {

std::string print_dry_run(const api::MigrationDryRun& plan, const Paint& paint);

}  // namespace wardom::ctl
