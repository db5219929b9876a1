// `wardomctl setup` from its first look to its last word.
#pragma once

#include <functional>
#include <string>

#include "libha/admin/remote/transport.hpp"
#include "libha/admin/setup/options.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

// Calls `change`, which carries the steps out, and records them. Prints the error of a failure.
using Record =
    std::function<void(const std::string& steps, const std::function<Result<void>()>& change)>;

// Returns the exit code.
int run_setup(const Options& options, const remote::Options& ssh, const Record& record);

}  // namespace wardom::setup
