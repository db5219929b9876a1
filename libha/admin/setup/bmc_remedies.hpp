// The errors of BMCs send people to wardom.toml, which does not exist while setup asks. Pure.
#pragma once

#include <string>

namespace wardom::setup {

// The error of that host's BMC, with setup's questions and options in place of the file's keys.
std::string with_setups_remedy(std::string error, const std::string& host);

}  // namespace wardom::setup
