// Wardom's configuration, key and passwords on the host that this runs on.
#pragma once

#include <string>
#include <vector>

#include "agents/wardomctl/setup/messages.hpp"
#include "libha/core/base/result.hpp"
#include "libha/proc/descriptor.hpp"

namespace wardom::setup {

// Empty: there is no such file. A key or a secret is its first line, in one spelling.
Result<std::string> read_as(const std::string& path, FileKind kind);
Result<FileContents> read_files(const FileKinds& files);

// In their order, each as a whole. Error, before any is written: one is not as the plan saw it.
Result<void> write_files(const std::vector<FileChange>& changes);
// Error: this host's wardom.toml is another text.
Result<void> check_config_is(const std::string& text);

// A lock on /etc/wardom, which ends with the descriptor. Waits for another setup's step.
Result<proc::Descriptor> take_turn();

}  // namespace wardom::setup
