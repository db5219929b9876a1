// The results of `why` and `timeline` as text. Pure.
#pragma once

#include <string>

#include "agents/wardomctl/partial.hpp"
#include "libha/api/timeline.hpp"

namespace wardom::ctl {

std::string print_why(Partial<api::Why> why, bool verbose, const Paint& paint);
std::string print_timeline(Partial<api::Timeline> timeline, const Paint& paint);
std::string print_timeline_list(Partial<std::vector<api::ListedRecovery>> list, const Paint& paint);

}  // namespace wardom::ctl
