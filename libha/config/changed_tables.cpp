#include "libha/config/changed_tables.hpp"

#include <algorithm>
#include <array>

#include "libha/config/section.hpp"

namespace wardom {
namespace {

toml::table tables_for_host(std::string_view text, unsigned host_id) {
  auto root = toml_text::parse_document(text, "").root;
  toml::array own;
  if (const auto* hosts = root["host"].as_array())
    for (const auto& host : *hosts)
      if (const auto* table = host.as_table();
          table != nullptr && (*table)["id"].value<unsigned>() == host_id)
        own.push_back(*table);
  root.insert_or_assign("host", std::move(own));
  return root;
}

// As a table of its own, since toml++ compares no nodes of unknown type.
toml::table only_key(const toml::table& root, std::string_view key) {
  toml::table one;
  if (const auto* node = root.get(key)) node->visit([&](const auto& it) { one.insert(key, it); });
  return one;
}

}  // namespace

std::set<std::string> changed_tables(std::string_view before, std::string_view after,
                                     unsigned host_id) {
  const auto old_root = tables_for_host(before, host_id);
  const auto new_root = tables_for_host(after, host_id);
  std::set<std::string> changed;
  for (const auto* root : {&old_root, &new_root})
    for (const auto& [key, node] : *root)
      if (only_key(old_root, key.str()) != only_key(new_root, key.str()))
        changed.emplace(key.str());
  return changed;
}

bool health_is_affected(const std::set<std::string>& tables) {
  constexpr std::array kRead{"health", "nova", "migration", "guests", "volume", "bmc", "host"};
  return std::ranges::any_of(kRead, [&](const char* table) { return tables.contains(table); });
}

}  // namespace wardom
