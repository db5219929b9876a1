// The text of `guest migrate --dry-run`.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom::ctl {

// `plan`: as libha/features/migration/migration_plan.hpp makes it.
std::string print_dry_run(const boost::json::value& plan, const Paint& paint);

}  // namespace wardom::ctl
