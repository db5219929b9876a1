// Words for a POSIX shell. Pure.
#pragma once

#include <string>
#include <vector>

namespace wardom::remote {

// A command line of which the shell makes exactly these words. Only those that need it are quoted.
std::string shell_line(const std::vector<std::string>& words);

}  // namespace wardom::remote
