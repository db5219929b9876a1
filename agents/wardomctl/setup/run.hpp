// `wardomctl setup` from its first look to its last word.
#pragma once

#include <functional>
#include <string>

#include "agents/wardomctl/setup/options.hpp"
#include "libha/core/base/result.hpp"
#include "libha/remote/transport.hpp"

namespace wardom::setup {

// Calls `change`, which carries the steps out, and records them. Prints the error of a failure.
using Record =
    std::function<void(const std::string& steps, const std::function<Result<void>()>& change)>;

// Returns the exit code.
int run_setup(const Options& options, const remote::Options& ssh, const Record& record);

}  // namespace wardom::setup
