// A wardom.toml of two hosts, for tests of one further table.
#pragma once

#include <string>

#include "libha/config/config.hpp"

namespace wardom {

inline Result<Config> with_table(const std::string& table) {
  return parse_config(R"(
domain = [{name = "d1", id = 1}]
host = [{name = "n1", id = 1, domain = "d1", mgmt = "10.0.0.1", storage = "10.1.0.1"},
        {name = "n2", id = 2, domain = "d1", mgmt = "10.0.0.2", storage = "10.1.0.2"}]
cluster = {name = "test"}
volume = {path = "/dev/null"}
)" + table,
                      "test");
}

}  // namespace wardom
