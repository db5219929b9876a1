// `wardomctl whatif`
#pragma once

#include <string>
#include <vector>

namespace wardom::ctl {

// Returns the exit code.
int show_what_if(const std::string& socket, const std::vector<std::string>& hosts, bool as_json);

}  // namespace wardom::ctl
