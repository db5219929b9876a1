// Problems with their remedies, and the operations that some of them are part of. Pure.
#pragma once

#include <string>
#include <vector>

#include "agents/wardomctl/partial.hpp"

namespace wardom::ctl {

std::string print_problems(Partial<std::vector<api::Problem>> list, const Paint& paint);
// What `status` begins with. It is never empty.
std::string print_condition(Partial<api::Status> status, const Paint& paint);

}  // namespace wardom::ctl
