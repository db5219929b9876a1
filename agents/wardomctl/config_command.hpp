// `wardomctl config check [FILE]`: the faults of a configuration file, without a daemon.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libha/base/json/mapping.hpp"

namespace wardom::ctl {

struct ConfigFault {
  std::optional<unsigned> line, column;
  std::string key, what;
};
BOOST_DESCRIBE_STRUCT(ConfigFault, (), (line, column, key, what))
inline void json_keys(mapping::Keys<ConfigFault>& keys) { keys.null_if_default(&ConfigFault::key); }

// What --json prints.
struct ConfigCheck {
  std::string file;
  bool good{false};
  std::optional<std::string> cluster{};  // this and the counts: of a good file
  std::optional<std::size_t> domains{}, hosts{};
  std::vector<ConfigFault> problems{};
  std::vector<std::string> notes, skipped;
};
BOOST_DESCRIBE_STRUCT(ConfigCheck, (),
                      (file, good, cluster, domains, hosts, problems, notes, skipped))

// Without a file: the one of this host, together with the key and the password files that it
// names. With a file, perhaps a draft from elsewhere: that file alone. Returns the exit code.
int check_config_file(const std::string& file, bool as_json);

}  // namespace wardom::ctl
