#include "libha/config/changed_tables.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>
#include <vector>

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

// Each value that is no table, by its dotted key. An item of [[TABLE]] goes by its name.
std::map<std::string, toml::table> values_by_key(std::string_view text) {
  const auto root = toml_text::parse_document(text, "").root;
  std::map<std::string, toml::table> values;
  std::vector<std::pair<std::string, const toml::table*>> pending{{"", &root}};
  while (!pending.empty()) {
    const auto [prefix, table] = pending.back();
    pending.pop_back();
    for (const auto& [key, node] : *table) {
      const auto path = prefix + std::string(key.str());
      if (node.is_table()) {
        pending.emplace_back(path + ".", node.as_table());
      } else if (node.is_array_of_tables()) {
        std::size_t number = 0;
        for (const auto& item : *node.as_array()) {
          const auto name = (*item.as_table())["name"].value_or(std::to_string(++number));
          pending.emplace_back((path + ".").append(name).append("."), item.as_table());
        }
      } else {
        values[path] = only_key(*table, key.str());
      }
    }
  }
  return values;
}

}  // namespace

std::set<std::string> changed_keys(std::string_view before, std::string_view after) {
  auto old_values = values_by_key(before);
  std::set<std::string> changed;
  for (const auto& [key, value] : values_by_key(after))
    if (const auto old = old_values.extract(key); !old || old.mapped() != value)
      changed.insert(key);
  for (const auto& removed : old_values) changed.insert(removed.first);
  return changed;
}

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
