// Reads wardomctl's command line, and helps with one that is wrong.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>
#include <vector>

namespace wardom::ctl {

// Runs the command that `words` name. An exit code: none was run, and the help or the mistake has
// been printed. `help COMMAND` is `COMMAND --help`. After a first word `--parse-only`, which is for
// tests of printed commands, nothing is run.
std::optional<int> parse_and_run(CLI::App& app, std::vector<std::string> words);

}  // namespace wardom::ctl
