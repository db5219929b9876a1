// What is wrong with the secrets, certificates and fence agents that a good configuration names.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/config/setting_error.hpp"

namespace wardom::doctor {

struct NamedFiles {
  std::vector<SettingError> errors;
  std::set<std::string> skipped;  // this user may not read them
};
// Reads them as wardomd would, but for the `ignored` paths.
NamedFiles look_at_named_files(const Config& config, const std::set<std::string>& ignored = {});

}  // namespace wardom::doctor
