// A host's [[host]] table in the text of wardom.toml. All else in the file stays as it is. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/core/base/result.hpp"

namespace wardom::host_admin {

struct HostEntry {
  std::string name;
  std::string mgmt{};
  std::string storage{};
  std::string bmc{};  // empty: none
  std::vector<std::string> labels{};
  unsigned id{0};
  std::string domain{};
};

// Error: the problems of the file that would result.
Result<std::string> with_host(const std::string& text, const HostEntry& entry);
Result<std::string> without_host(const std::string& text, const std::string& name);

}  // namespace wardom::host_admin
