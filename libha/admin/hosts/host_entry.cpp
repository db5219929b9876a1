#include "libha/admin/hosts/host_entry.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <cstddef>
#include <span>
#include <sstream>

#include "libha/base/input/text.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/base/text/join.hpp"
#include "libha/config/values.hpp"

namespace wardom::host_admin {
namespace {

// "[[host]]" for a line such as `[[ host ]]  # rack 1`; empty for one that begins no table.
std::string header_of(std::string line) {
  std::erase_if(line, [](char c) { return c == ' ' || c == '\t'; });
  return line.starts_with('[') ? line.substr(0, line.find('#')) : "";
}

bool is_blank_or_comment(const std::string& line) {
  const auto text = input::trim(line);
  return text.empty() || text.front() == '#';
}

// Comments before the next table belong to that one.
std::size_t end_of_host(const std::vector<std::string>& lines, std::size_t begin) {
  auto end = begin + 1;
  for (auto at = end; at < lines.size(); ++at) {
    const auto header = header_of(lines[at]);
    if (!header.empty() && !header.starts_with("[host.") && !header.starts_with("[[host.")) break;
    if (!is_blank_or_comment(lines[at])) end = at + 1;
  }
  return end;
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream source(input::toml_source(text).text);
  for (std::string line; std::getline(source, line);) lines.push_back(line);
  return lines;
}

std::string text_of_lines(const std::vector<std::string>& lines) {
  std::string text;
  for (const auto& line : lines) text += line + "\n";
  return text;
}

// In the table that begins at that line, before its subtables. `value` is in TOML; empty: removed.
void set_key(std::vector<std::string>& lines, std::size_t table, const std::string& key,
             const std::string& value) {
  auto at = lines.begin() + static_cast<std::ptrdiff_t>(table) + 1;
  const auto end = std::find_if(at, lines.end(), [](auto& one) { return !header_of(one).empty(); });
  const auto found = std::find_if(at, end, [&](const std::string& line) {
    return input::trim(line.substr(0, line.find('='))) == key;
  });
  if (found != end) at = lines.erase(found);
  if (!value.empty()) lines.insert(at, key + " = " + value);
}

Result<std::string> checked_text(const std::string& text) {
  std::vector<std::string> faults;
  for (const auto& problem : check_config(text).problems)
    faults.push_back(problem.key + " " + problem.what);
  if (faults.empty()) return text;
  return failure(joined(faults, "\n  "));
}

std::string table_of(const HostEntry& entry) {
  using input::toml_string;
  auto table = "\n[[host]]\nname = " + toml_string(entry.name) +
               "\nid = " + std::to_string(entry.id) + "\ndomain = " + toml_string(entry.domain) +
               "\nmgmt = " + toml_string(entry.mgmt) + "\nstorage = " + toml_string(entry.storage) +
               "\n";
  if (!entry.bmc.empty()) table += "bmc = " + toml_string(entry.bmc) + "\n";
  std::vector<std::string> labels;
  labels.reserve(entry.labels.size());
  for (const auto& label : entry.labels) labels.push_back(toml_string(label));
  return labels.empty() ? table : table + "labels = [" + joined(labels) + "]\n";
}

// Without the table that begins there, and the blank line before it.
std::string without_table(std::vector<std::string> lines, std::size_t begin) {
  const auto first = begin > 0 && input::trim(lines[begin - 1]).empty() ? begin - 1 : begin;
  const auto end = end_of_host(lines, begin);
  lines.erase(lines.begin() + static_cast<std::ptrdiff_t>(first),
              lines.begin() + static_cast<std::ptrdiff_t>(end));
  return text_of_lines(lines);
}

// The line at which its table begins.
Result<std::size_t> find_table_of(const std::vector<std::string>& lines, const std::string& name) {
  const auto hosts = check_config(text_of_lines(lines)).config.hosts.size();
  for (std::size_t begin = 0; begin < lines.size(); ++begin) {
    if (header_of(lines[begin]) != "[[host]]") continue;
    const auto own = std::span(lines).subspan(begin, end_of_host(lines, begin) - begin);
    const auto has_name = [&](const auto& line) { return line.contains(name); };
    if (std::ranges::none_of(own, has_name)) continue;
    const auto rest = check_config(without_table(lines, begin)).config;
    if (rest.find_host(name) == nullptr && rest.hosts.size() + 1 == hosts) return begin;
  }
  return failure("host " + name +
                 " cannot be taken out of wardom.toml: no [[host]] table of its own has it");
}

}  // namespace

Result<std::string> with_host(const std::string& text, const HostEntry& entry) {
  return checked_text(text_of_lines(lines_of(text)) + table_of(entry));
}

Result<std::string> without_host(const std::string& text, const std::string& name) {
  const auto lines = lines_of(text);
  BOOST_OUTCOME_TRY(const auto begin, find_table_of(lines, name));
  auto rest = checked_text(without_table(lines, begin));
  if (rest) return rest;
  return failure("host " + name + " cannot be taken out of wardom.toml: then " +
                 rest.error().message);
}

bool is_another_machine(const HostConfig& old, const HostEntry& successor) {
  return successor.name != old.name || !successor.bmc.empty() ||
         canonical_address(successor.mgmt) != old.mgmt ||
         canonical_address(successor.storage) != old.storage;
}

Result<std::string> with_successor(const std::string& text, const std::string& old,
                                   const HostEntry& entry) {
  auto lines = lines_of(text);
  BOOST_OUTCOME_TRY(const auto begin, find_table_of(lines, old));
  if (is_another_machine(*check_config(text).config.find_host(old), entry))
    return checked_text(without_table(lines, begin) + table_of(entry));
  set_key(lines, begin, "id", std::to_string(entry.id));
  return checked_text(text_of_lines(lines));
}

Result<std::string> with_value(const std::string& text, const std::string& table,
                               const std::string& key, const std::string& value) {
  auto lines = lines_of(text);
  const auto found = std::ranges::find(lines, "[" + table + "]", header_of);
  if (found == lines.end())
    return failure("wardom.toml has no line [" + table + "]; write that table so");
  set_key(lines, static_cast<std::size_t>(found - lines.begin()), key,
          value.empty() ? "" : input::toml_string(value));
  return checked_text(text_of_lines(lines));
}

}  // namespace wardom::host_admin
