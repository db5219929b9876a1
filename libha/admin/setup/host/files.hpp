// Wardom's configuration, key and passwords on the host that this runs on.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/setup/messages.hpp"
#include "libha/base/proc/descriptor.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

// Empty: there is no such file. A key or a secret is its first line, in one spelling.
Result<std::string> read_as(const std::string& path, FileKind kind);
Result<FileContents> read_files(const FileKinds& files);

// In their order, each as a whole. Error, before any is written: one is not as the plan saw it.
Result<void> write_files(const std::vector<FileChange>& changes);
// Error: this host's wardom.toml is another text.
Result<void> check_config_is(const std::string& text);
// Where that unit's daemon has left the wardom.toml that it runs with.
std::string running_copy(const std::string& unit_name);

// The locks under which one step changes this host.
struct Turn {
  proc::Descriptor among_setups;  // on /etc/wardom; is released last
  proc::Descriptor against_pushes;
};
// Waits for another setup's step. Error: a push is changing this host.
Result<Turn> take_turn();
// Error: a push was typed on this host, or is changing it. Setups may overlap: see plan.hpp.
Result<void> check_no_push();

}  // namespace wardom::setup
