// `wardomctl config check [FILE]`: the faults of a configuration file, without a daemon.
#pragma once

#include <string>
#include <vector>

#include "libha/config/config.hpp"

namespace wardom::ctl {

// Without a file: the one of this host, together with the key and the password files that it
// names. With a file, perhaps a draft from elsewhere: that file alone. Returns the exit code.
int check_config_file(const std::string& file, bool as_json);

struct NamedFiles {
  std::vector<ConfigProblem> problems;
  std::vector<std::string> skipped;  // this user may not read them
};
// What is wrong with the secrets, certificates and fence agents that a good configuration names.
NamedFiles look_at_named_files(const Config& config);
// Its problems alone.
std::vector<ConfigProblem> check_named_files(const Config& config);

}  // namespace wardom::ctl
