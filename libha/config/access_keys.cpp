#include "libha/config/access_keys.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace wardom {
namespace {

constexpr std::size_t kMaxGroups = 32;
constexpr std::size_t kMaxGroupNameBytes = 256;
constexpr unsigned kLeastKeepDays = 184;  // the longest six months
constexpr unsigned kMostKeepDays = 36600;

bool is_group_name(const std::string& name) {
  return !name.empty() && name.size() <= kMaxGroupNameBytes &&
         std::ranges::none_of(name, [](unsigned char c) { return c < ' ' || c == ':'; });
}

void read_groups(toml_text::Section& section, const char* key, std::vector<std::string>& target) {
  std::vector<std::string> groups;
  const bool given = section.strings(key, [&](const toml::node& item, const std::string& name) {
    if (!is_group_name(name))
      section.report(item, key,
                     toml_text::in_quotes(name) + " is not the name of a Unix group; write it as " +
                         "`getent group` shows it");
    else if (groups.size() == kMaxGroups)
      section.report(item, key, "names more than " + std::to_string(kMaxGroups) + " groups");
    else
      groups.push_back(name);
  });
  if (given) target = std::move(groups);
}

}  // namespace

Config::Access read_access_keys(toml_text::Section& section) {
  Config::Access access;
  read_groups(section, "viewers", access.viewers);
  read_groups(section, "operators", access.operators);
  read_groups(section, "admins", access.admins);
  section.finish();
  return access;
}

Config::Audit read_audit_keys(toml_text::Section& section) {
  Config::Audit audit;
  section.count("keep_days", kLeastKeepDays, kMostKeepDays, audit.keep_days);
  section.finish();
  return audit;
}

}  // namespace wardom
