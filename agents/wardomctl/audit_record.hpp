// Puts on the audit trail what a command does past wardomd. It works whether wardomd runs or not.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <string>

namespace wardom::ctl {

// Records the request, calls `run`, and records and returns its exit code. A trail that cannot be
// written is a warning, and holds up nothing. `detail` must hold no secret.
int audited(const std::string& action, const std::string& subject, const std::string& detail,
            const std::function<int()>& run);

// The same for a subcommand: "volume-format", with its positional argument as the subject and its
// options as the detail. With --dry-run or --print it only calls `run`.
int audited(const CLI::App& command, const std::function<int()>& run);

}  // namespace wardom::ctl
