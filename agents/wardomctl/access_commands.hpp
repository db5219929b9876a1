// `wardomctl whoami` and `roles`, and what a user who is not root is told about other commands.
#pragma once

#include <CLI/CLI.hpp>
#include <filesystem>
#include <string>

namespace wardom::ctl {

void add_access_commands(CLI::App& app, const std::string& socket, int& exit_code);

// The user is not root, and this is a configured host, or may be one.
bool is_user_of_host();
// The user is not root, and the permissions of that file, or of a folder above it, keep them out.
bool is_denied(const std::filesystem::path& file);

// The subcommands that were given: "volume show".
std::string typed_command(const CLI::App& app);

// After a command has failed: if it has failed because this is not root, says why it needs root.
void explain_need_of_root(const CLI::App& app);

}  // namespace wardom::ctl
