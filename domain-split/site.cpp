#include "domain-split/site.hpp"

#include <algorithm>
#include <map>

#include "domain-split/review.hpp"
#include "domain-split/sheet.hpp"
#include "libha/config/section.hpp"

namespace wardom::split {
namespace {

using toml_text::in_quotes;
using toml_text::joined;
using toml_text::Once;
using toml_text::Problems;
using toml_text::Section;

constexpr std::size_t kMostSuggestions = 10;  // each compares a name with those of all racks

Result<Site> result_of(Site site, const Problems& problems, const std::string& file) {
  if (problems.empty()) {
    review(site);
    return site;
  }
  std::string text;
  for (std::size_t i = 0; i < std::min(problems.size(), kMaxConfigProblems); ++i)
    text += (i == 0 ? "" : "\n") + to_text(problems[i], file);
  return failure(std::move(text));
}

// ---- TOML ---------------------------------------------------------------------------------------

// One name, or a list of them.
std::vector<std::string> names(Section& s, const char* key) {
  std::vector<std::string> all;
  const auto take = [&](const toml::node& node) {
    std::string name;
    s.name(&node, key, true, name);
    if (!name.empty()) all.push_back(std::move(name));
  };
  const auto* node = s.get(key);
  if (node == nullptr) return all;
  if (const auto* list = node->as_array())
    for (const auto& item : *list) take(item);
  else
    take(*node);
  if (all.size() > kMostOfAKind)
    s.report(*node, key, "has more than " + std::to_string(kMostOfAKind) + " names");
  all.resize(std::min(all.size(), kMostOfAKind));  // each host of a rack gets a copy
  return all;
}

class Inventory {
 public:
  Result<Site> read(const toml::table& root, const std::string& file) {
    Section top(root, "", problems_);
    toml_text::each_table(top, "rack", problems_, [this](Section& s) { read_rack(s); }, false);
    toml_text::each_table(top, "host", problems_, [this](Section& s) { read_host(s); });
    top.finish();
    return result_of(std::move(site_), problems_, file);
  }

 private:
  // What all hosts of a rack stand on, unless they say otherwise.
  void read_rack(Section& s) {
    Host rack;
    const auto* name = s.need("name", "\"r1\"");
    s.name(name, "name", true, rack.name);
    rack_names_.claim(s, name, "name", input::lower_case(rack.name), "another rack");
    read_things(s, rack);
    racks_.emplace(input::lower_case(rack.name), rack);
  }

  void read_host(Section& s) {
    Host host;
    const auto* name = s.need("name", "\"n1\"");
    s.name(name, "name", true, host.name);
    host_names_.claim(s, name, "name", input::lower_case(host.name), "another host");
    const auto* rack = s.get("rack");
    std::string in;
    s.name(rack, "rack", true, in);
    const auto known = racks_.find(input::lower_case(in));
    if (known != racks_.end()) {
      host.on = known->second.on;
    } else if (!in.empty() && !racks_.empty() && problems_.size() >= kMostSuggestions) {
      s.report(*rack, "rack", "names " + in_quotes(in) + ", which no [[rack]] has");
    } else if (!in.empty() && !racks_.empty()) {
      std::vector<std::string> others;
      for (const auto& one : racks_) others.push_back(one.second.name);
      const auto near = nearest(in, others);
      s.report(*rack, "rack", "names " + in_quotes(in) + ", which no [[rack]] has; " +
                                  (near ? "did you mean " + in_quotes(*near) + "?"
                                        : "known: " + joined(others)));
    }
    if (!in.empty()) host.on[static_cast<std::size_t>(Kind::rack)] = {in};
    read_things(s, host);
    s.address(s.get("mgmt"), "mgmt", host.mgmt);
    s.address(s.get("storage"), "storage", host.storage);
    const auto* bmc = s.get("bmc");
    host.bmc = s.text(bmc, "bmc").value_or("");
    if (!host.bmc.empty() && !parse_host_port(host.bmc))
      s.report(*bmc, "bmc", "is " + in_quotes(host.bmc) + "; give host or host:port");
    site_.hosts.push_back(std::move(host));
  }

  static void read_things(Section& s, Host& host) {
    for (const auto kind : {Kind::network_switch, Kind::feed, Kind::store})
      if (auto found = names(s, to_text(kind)); !found.empty())
        host.on[static_cast<std::size_t>(kind)] = std::move(found);
  }

  Site site_;
  Problems problems_;
  std::map<std::string, Host> racks_;
  Once host_names_{"name"}, rack_names_{"name"};
};

// ---- wardom.toml --------------------------------------------------------------------------------

// Labels such as "rack-7" and "feed-a" say where a host of a running cluster stands.
Site site_of(const Config& config) {
  Site site;
  site.runs = true;
  for (const auto& one : config.hosts) {
    Host host;
    host.name = one.name;
    host.domain = config.find_domain(one.domain)->name;
    for (const auto kind : kKinds) {
      const auto prefix = std::string(to_text(kind)) + "-";
      for (const auto& label : one.labels)
        if (input::lower_case(label).starts_with(prefix) && label.size() > prefix.size())
          host.on[static_cast<std::size_t>(kind)].push_back(label.substr(prefix.size()));
    }
    site.hosts.push_back(std::move(host));
  }
  return site;
}

}  // namespace

std::string too_many_hosts() {
  return "there are more than " + std::to_string(kMaxHosts) + " hosts; a cluster has no more";
}

const char* to_text(Kind kind) {
  switch (kind) {
    case Kind::rack: return "rack";
    case Kind::network_switch: return "switch";
    case Kind::feed: return "feed";
    case Kind::store: return "store";
  }
  return "?";
}

Result<Site> read_site(const std::string& text, const std::string& name) {
  const auto lower = input::lower_case(name);
  const bool is_table = lower.ends_with(".csv") || lower.ends_with(".tsv");
  toml_text::Document document;
  if (!is_table) document = toml_text::parse_document(text, "a table is read from a file .csv");
  if (is_table || (document.problem && !lower.ends_with(".toml"))) {
    auto sheet = read_sheet(text);
    if (is_table || (sheet.has_header && text.find("[[host]]") == text.npos))
      return result_of(std::move(sheet.site), sheet.problems, name);
  }
  if (document.problem) return failure(to_text(*document.problem, name));
  if (!document.root.contains("cluster")) return Inventory().read(document.root, name);
  document = {};
  const auto config = parse_config(text, name);
  if (!config) return failure(config.error().message);
  return result_of(site_of(config.value()), {}, name);
}

}  // namespace wardom::split
