#include "libha/admin/hosts/host_entry.hpp"

#include <algorithm>
#include <cstddef>
#include <sstream>

#include "libha/base/input/text.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/base/text/join.hpp"
#include "libha/config/config.hpp"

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

}  // namespace

Result<std::string> with_host(const std::string& text, const HostEntry& entry) {
  using input::toml_string;
  auto grown = input::toml_source(text).text;
  if (!grown.ends_with('\n')) grown += '\n';
  grown += "\n[[host]]\nname = " + toml_string(entry.name) + "\nid = " + std::to_string(entry.id) +
           "\ndomain = " + toml_string(entry.domain) + "\nmgmt = " + toml_string(entry.mgmt) +
           "\nstorage = " + toml_string(entry.storage) + "\n";
  if (!entry.bmc.empty()) grown += "bmc = " + toml_string(entry.bmc) + "\n";
  std::vector<std::string> labels;
  labels.reserve(entry.labels.size());
  for (const auto& label : entry.labels) labels.push_back(toml_string(label));
  if (!labels.empty()) grown += "labels = [" + joined(labels) + "]\n";
  std::vector<std::string> faults;
  for (const auto& problem : check_config(grown).problems)
    faults.push_back(problem.key + " " + problem.what);
  if (faults.empty()) return grown;
  return failure(joined(faults, "\n  "));
}

Result<std::string> without_host(const std::string& text, const std::string& name) {
  std::vector<std::string> lines;
  std::istringstream source(input::toml_source(text).text);
  for (std::string line; std::getline(source, line);) lines.push_back(line);
  const auto hosts = check_config(text).config.hosts.size();
  std::string why = "no [[host]] table of its own has it";
  for (std::size_t begin = 0; begin < lines.size(); ++begin) {
    if (header_of(lines[begin]) != "[[host]]") continue;
    const auto end = end_of_host(lines, begin);
    const auto first = begin > 0 && input::trim(lines[begin - 1]).empty() ? begin - 1 : begin;
    std::string rest;
    bool has_name = false;
    for (auto at = begin; at < end; ++at)
      has_name = has_name || lines[at].find(name) != std::string::npos;
    for (std::size_t at = 0; at < lines.size() && has_name; ++at)
      if (at < first || at >= end) rest += lines[at] + "\n";
    if (!has_name) continue;
    const auto [config, problems] = check_config(rest);
    if (config.find_host(name) != nullptr) continue;
    if (problems.empty() && config.hosts.size() + 1 == hosts) return rest;
    if (!problems.empty()) why = "then " + problems.front().key + " " + problems.front().what;
  }
  return failure("host " + name + " cannot be taken out of wardom.toml: " + why);
}

}  // namespace wardom::host_admin
