#include "libha/admin/import/virtualdomain.hpp"

#include <algorithm>
#include <map>
#include <pugixml.hpp>
#include <sstream>
#include <string_view>

#include "libha/admin/import/cib.hpp"
#include "libha/core/base/ocf_boolean.hpp"
#include "libha/adapters/cluster/pacemaker/values.hpp"
#include "libha/features/migration/resource/parameters.hpp"

namespace wardom::ctl {
namespace {

constexpr unsigned kWriteAsItStands = pugi::format_raw | pugi::format_no_escapes;
constexpr const char* kUri = "qemu:///system";

using Names = std::vector<std::string>;

bool is_one_of(std::string_view word, std::initializer_list<const char*> words) {
  return std::any_of(words.begin(), words.end(), [&](const char* one) { return word == one; });
}

// What VirtualDomain does when it is told to, and Guest never does: told not to, it is as Guest.
bool guest_never_does(std::string_view name) {
  return is_one_of(name, {"autoset_utilization_cpu", "autoset_utilization_host_memory",
                          "autoset_utilization_hv_memory", "unset_utilization_cpu",
                          "unset_utilization_host_memory", "unset_utilization_hv_memory",
                          "save_config_on_stop", "sync_config_on_stop", "start_resources",
                          "stateless"});
}

bool says_how_to_migrate(std::string_view name) {
  return std::ranges::count(resource::kMigrationParameters, name) != 0;
}

bool is_virtualdomain(const pugi::xml_node& node) {
  const std::string_view name = node.name();
  return (name == "primitive" || name == "template") &&
         std::string_view(node.attribute("class").value()) == "ocf" &&
         std::string_view(node.attribute("provider").value()) == "heartbeat" &&
         std::string_view(node.attribute("type").value()) == "VirtualDomain";
}

// A rule's expression that is true of VirtualDomain and would not be of Guest.
bool means_virtualdomain(const pugi::xml_node& node) {
  const std::string_view provider = node.attribute("provider").value();
  const std::string_view type = node.attribute("type").value();
  return std::string_view(node.name()) == "rsc_expression" &&
         (provider.empty() || provider == "heartbeat") &&
         (type.empty() || type == "VirtualDomain") && !(provider.empty() && type.empty());
}

// A value that was read as it stands, with its entities and character references resolved.
std::string unescaped(const std::string& value) {
  if (value.find('&') == std::string::npos) return value;
  pugi::xml_document document;
  document.load_string(("<a v=\"" + value + "\"/>").c_str());
  return document.child("a").attribute("v").value();
}

// Resources that change together: a template and the primitives made from it, or one primitive.
struct Unit {
  std::vector<pugi::xml_node> agents;      // those that name the agent
  std::vector<pugi::xml_node> primitives;  // those that run
  std::vector<pugi::xml_node> all() const {
    auto both = agents;
    for (const auto& one : primitives)
      if (std::find(agents.begin(), agents.end(), one) == agents.end()) both.push_back(one);
    return both;
  }
};

class Importer {
 public:
  Importer(pugi::xml_document& document, const std::set<std::string>& dropped,
           const SlowestProof& proof)
      : configuration_(document.child("cib").child("configuration")),
        cib_(configuration_),
        dropped_(dropped),
        proof_(proof) {
    each_below(configuration_, [this](const pugi::xml_node& node) {
      if (const auto id = node.attribute("template"); id && is_one_of(node.name(), {"primitive"}))
        made_from_[id.value()].push_back(node);
      if (means_virtualdomain(node) && rules_by_agent_.size() < kMostRulesNamed)
        rules_by_agent_.push_back(node.attribute("id").value());
    });
  }

  bool in_maintenance() const {
    return pacemaker::is_true(cib_.property("maintenance-mode").value_or("false"));
  }

  std::vector<ImportedResource> run() {
    const auto units = find_units();
    for (const auto& unit : units)
      for (const auto& primitive : unit.primitives) {
        ++users_of_[config_of(unit, primitive)];
        open_files(unit, primitive);
      }
    std::vector<ImportedResource> done;
    for (const auto& unit : units) {
      for (auto& one : treat(unit)) done.push_back(std::move(one));
    }
    return done;
  }

 private:
  std::vector<Unit> find_units() const {
    std::vector<Unit> units;
    each_below(configuration_.child("resources"), [&](const pugi::xml_node& node) {
      if (!is_virtualdomain(node)) return;
      Unit unit;
      unit.agents.push_back(node);
      if (std::string_view(node.name()) == "primitive") {
        unit.primitives.push_back(node);
      } else if (const auto made = made_from_.find(node.attribute("id").value());
                 made != made_from_.end()) {
        unit.primitives = made->second;
      }
      units.push_back(std::move(unit));
    });
    return units;
  }

  std::string config_of(const Unit& unit, const pugi::xml_node& primitive) const {
    std::string config;
    for (const auto& resource : {unit.agents.front(), primitive})
      for (const auto& one : cib_.parameters_of(resource))
        if (one.name == "config") config = one.value;
    return config;
  }

  const std::vector<CibParameter>& meta_attributes_of(const pugi::xml_node& owner) const {
    const auto [known, fresh] = meta_attributes_.try_emplace(owner);
    if (fresh) known->second = cib_.parameters_of(owner, "meta_attributes");
    return known->second;
  }

  // Its absolute ones: rules may give a resource another file on each node.
  std::set<std::string> configs_of(const Unit& unit, const pugi::xml_node& primitive) const {
    std::set<std::string> configs;
    for (const auto& resource : {primitive, unit.agents.front()}) {
      for (const auto& one : cib_.parameters_of(resource))
        if (one.name == "config" && one.value.starts_with('/')) configs.insert(one.value);
      if (!configs.empty()) break;
    }
    return configs;
  }

  void open_files(const Unit& unit, const pugi::xml_node& primitive) {
    for (const auto& config : configs_of(unit, primitive)) {
      if (!files_.contains(config)) files_.emplace(config, inspect_guest_file(unescaped(config)));
      const auto& file = files_.at(config);
      if (file.uuid.empty()) continue;
      for (const auto& key : {"the uuid " + file.uuid, "the name " + file.name})
        resources_with_[key].insert(primitive.attribute("id").value());
    }
  }

  void judge_files(const Unit& unit, const pugi::xml_node& primitive, ImportedResource& one) const {
    for (const auto& config : configs_of(unit, primitive)) {
      const auto& file = files_.at(config);
      if (!file.unchecked.empty()) one.risks.push_back(file.unchecked);
      if (!file.fault.empty()) one.reasons.push_back(file.fault);
      if (file.uuid.empty()) continue;
      for (const auto& key : {"the uuid " + file.uuid, "the name " + file.name}) {
        const auto& all = resources_with_.at(key);
        if (all.size() < 2) continue;
        const auto& other = *all.begin() == one.id ? *all.rbegin() : *all.begin();
        one.reasons.push_back("config=" + config + ": has " + key + ", and so has the guest of " +
                              other + ": give each guest its own");
      }
    }
  }

  // The nearest word counts.
  bool migrates(const Unit& unit, const pugi::xml_node& primitive) const {
    for (const auto& owner :
         {primitive, unit.agents.front(), primitive.parent(), configuration_.child("rsc_defaults")})
      for (const auto& one : meta_attributes_of(owner))
        if (one.name == "allow-migrate") return pacemaker::is_true(one.value);
    return false;
  }

  std::vector<ImportedResource> treat(const Unit& unit) {
    std::vector<CibParameter> out;
    std::vector<ImportedResource> told;
    bool stays = false;
    for (const auto& resource : unit.all()) {
      ImportedResource one;
      one.id = resource.attribute("id").value();
      judge(resource, one, out);
      if (is_one_of(resource.name(), {"primitive"})) {
        judge_config(config_of(unit, resource), one);
        judge_files(unit, resource, one);
        for (auto risk : {check_start_timeout(cib_.timeout_of(resource, "start"), proof_),
                          check_stop_timeout(cib_.timeout_of(resource, "stop"))})
          if (risk) one.risks.push_back(std::move(risk->message));
        if (migrates(unit, resource))
          one.warnings.push_back("allow-migrate needs [migration] in wardom.toml of all hosts; "
                                 "without it Pacemaker's moves stop the guest, and boot it anew");
      }
      stays = stays || !one.reasons.empty();
      told.push_back(std::move(one));
    }
    if (stays) {
      for (auto& one : told) {
        one.left_out.clear();
        one.warnings.clear();
        one.risks.clear();
        if (one.reasons.empty())
          one.reasons.push_back("shares a template with a resource that stays with VirtualDomain");
      }
      return told;
    }
    for (auto agent : unit.agents) {
      agent.attribute("provider").set_value("wardom");
      agent.attribute("type").set_value("Guest");
    }
    for (const auto& parameter : out) take_out(parameter.pair);
    return told;
  }

  // What of one resource stands in the way, and what is left out.
  void judge(const pugi::xml_node& resource, ImportedResource& one,
             std::vector<CibParameter>& out) const {
    for (auto above = resource.parent(); above; above = above.parent())
      if (is_one_of(above.name(), {"clone", "master", "bundle"}))
        one.reasons.push_back("is in " + std::string(above.name()) + " " +
                              above.attribute("id").value() +
                              ": a guest runs once, so its resource cannot be there");
    for (const auto& rule : rules_by_agent_)
      one.reasons.push_back("the rule " + rule +
                            " is about resources by their agent, and would not mean this one");
    for (const auto& parameter : cib_.parameters_of(resource)) judge(parameter, one, out);
  }

  void judge(const CibParameter& parameter, ImportedResource& one,
             std::vector<CibParameter>& out) const {
    const auto& [pair, name, value, shared] = parameter;
    const bool unsaid = value.empty() || (guest_never_does(name) && ocf_boolean(value) == false);
    if (dropped_.count(name) > 0 || unsaid) {
      if (shared) {
        one.reasons.push_back(parameter.text() + " is left out, but other resources refer to it "
                              "by id-ref: give this one parameters of its own first");
        return;
      }
      one.left_out.push_back(parameter.text());
      out.push_back(parameter);
      return;
    }
    if (name == "config") return;
    if (name == "hypervisor" && value == kUri) return;
    if (name == "force_stop" && ocf_boolean(value).has_value()) return;
    if (name == "hypervisor")
      one.reasons.push_back(parameter.text() + ": Wardom's guests are those of " + kUri);
    else if (name == "force_stop")
      one.reasons.push_back(parameter.text() + ": is neither yes nor no");
    else if (says_how_to_migrate(name))
      for (const auto& fault : resource::read_migration({{name, unescaped(value)}}, "node").faults)
        one.reasons.push_back(fault + "; correct it, or say --drop " + name);
    else
      one.reasons.push_back(parameter.text() + ": Guest has no such parameter; where it can do "
                            "without, say --drop " + name);
  }

  void judge_config(const std::string& config, ImportedResource& one) const {
    if (config.empty())
      one.reasons.push_back("has no config, the file with the guest's XML");
    else if (config.front() != '/')
      one.reasons.push_back("config=" + config + ": is not an absolute path");
    else if (users_of_.at(config) > 1)
      one.reasons.push_back("config=" + config + " is another resource's too: a guest runs once");
  }

  // With the blanks before it, so that no empty line stays.
  static void take_out(pugi::xml_node pair) {
    auto parent = pair.parent();
    if (const auto blank = pair.previous_sibling(); blank.type() == pugi::node_pcdata)
      parent.remove_child(blank);
    parent.remove_child(pair);
  }

  pugi::xml_node configuration_;
  CibIndex cib_;
  const std::set<std::string>& dropped_;
  SlowestProof proof_;
  std::map<std::string, GuestFile> files_;                       // by config
  std::map<std::string, std::set<std::string>> resources_with_;  // by a guest's uuid or name
  static constexpr std::size_t kMostRulesNamed = 8;  // for each resource
  std::vector<std::string> rules_by_agent_;
  std::map<std::string, std::vector<pugi::xml_node>> made_from_;  // primitives by their template
  // By owner. Finding the sets of a parent takes a walk over all its resources.
  mutable std::map<pugi::xml_node, std::vector<CibParameter>> meta_attributes_;
  std::map<std::string, unsigned> users_of_;  // primitives by their config
};

std::string written(const pugi::xml_document& document) {
  std::ostringstream out;
  document.save(out, "", kWriteAsItStands | pugi::format_no_declaration);
  return out.str();
}

// Double quotes are what is written around every value; one inside must not end it.
void quote_values(const pugi::xml_node& node) {
  for (auto attribute : node.attributes()) {
    std::string value = attribute.value();
    if (value.find('"') == std::string::npos) continue;
    std::string quoted;
    for (const char c : value) quoted += c == '"' ? std::string("&quot;") : std::string(1, c);
    attribute.set_value(quoted.c_str());
  }
  for (const auto& child : node.children()) quote_values(child);
}

}  // namespace

bool Imported::all() const {
  return std::all_of(resources.begin(), resources.end(),
                     [](const auto& one) { return one.reasons.empty(); });
}
bool Imported::some() const {
  return std::any_of(resources.begin(), resources.end(),
                     [](const auto& one) { return one.reasons.empty(); });
}

Result<Imported> import_virtualdomain(const std::string& cib,
                                      const std::set<std::string>& dropped,
                                      const SlowestProof& proof) {
  pugi::xml_document document;
  if (const auto loaded = load_cib(document, cib); !loaded) return loaded.error();
  // The text was decoded, and is written as UTF-8.
  if (auto encoding = document.first_child().attribute("encoding");
      is_one_of(encoding.value(), {"UTF-16", "utf-16", "UTF-32", "utf-32"}))
    encoding.set_value("UTF-8");
  quote_values(document);
  Imported imported;
  imported.before = written(document);
  Importer importer(document, dropped, proof);
  imported.in_maintenance = importer.in_maintenance();
  imported.resources = importer.run();
  imported.after = written(document);
  return imported;
}

}  // namespace wardom::ctl
