#include "libha/adapters/power/fence_agent/device_check.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <pugixml.hpp>
#include <set>
#include <utility>

#include "libha/adapters/power/fence_agent/agent.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/config/values.hpp"

namespace wardom::fence_agent {
namespace {

constexpr std::size_t kMaxMetadataBytes = 256 * 1024;
constexpr std::chrono::seconds kMetadataTimeout{20};

struct Metadata {
  std::vector<std::string> parameters;
  std::map<std::string, std::string> older_names;  // of the required ones; empty: it has none
  std::map<std::string, bool> flags;               // with their defaults
  std::map<std::string, std::string> programs;     // that it cannot do without; the default paths
};

std::string parameter_name(const pugi::xml_attribute& attribute) {
  std::string name = attribute.value();
  std::ranges::replace(name, '-', '_');
  return name;
}

// Error: what keeps that agent from being used.
Result<Metadata> read_metadata(const std::filesystem::path& agent) {
  const auto ran = proc::run_child({agent}, kMetadataTimeout, "action=metadata\n",
                                   {.max_output = kMaxMetadataBytes, .isolated = true});
  const auto& path = agent.native();
  if (ran.start_error != 0)
    return with_remedy(path + " cannot be run: " + std::strerror(ran.start_error),
                       "correct the name, or install the package fence-agents");
  // Python's warnings may come first.
  const auto start = std::min(ran.said.find("<resource-agent"), ran.said.size());
  pugi::xml_document document;
  if (ran.code != 0 || !document.load_string(ran.said.c_str() + start))
    return with_remedy(path + " prints no metadata", "see what `" + path + " -o metadata` says");
  const auto root = document.child("resource-agent");
  const auto action = [&](const char* name) {
    return root.child("actions").find_child_by_attribute("action", "name", name);
  };
  if (!action("status") || !action("off"))
    return with_remedy(path + " cannot switch off and read the state back", "choose another agent");
  if (action("on").attribute("automatic").as_bool())
    return with_remedy(path + " cuts a host off its storage or network, and not off its power",
                       "choose another agent");
  Metadata metadata;
  for (const auto parameter : root.child("parameters").children("parameter")) {
    const auto name = parameter_name(parameter.attribute("name"));
    metadata.parameters.push_back(name);
    const auto content = parameter.child("content");
    if (std::strcmp(content.attribute("type").value(), "boolean") == 0)
      metadata.flags[name] = content.attribute("default").as_bool();
    if ((name.starts_with("snmp") && name.ends_with("_path")) || name == "ipmitool_path" ||
        name == "amttool_path")
      metadata.programs[name] = content.attribute("default").value();
    if (parameter.attribute("required").as_bool() && !parameter.attribute("deprecated").as_bool() &&
        !parameter.child("content").attribute("default") && name != "action")
      metadata.older_names[name] = parameter_name(parameter.attribute("obsoletes"));
  }
  return metadata;
}

class DeviceCheck {
 public:
  explicit DeviceCheck(const Config& config) : config_(config) {}

  void check(std::size_t index, bool with_secrets) {
    const auto& device = config_.power_devices[index];
    const auto key = "power_device." + device.name;
    if (with_secrets)
      if (const auto agent = Agent::create(device); !agent)
        report(key + ".secret_files", with_users(agent.error(), index));
    auto known = agents_.find(device.agent);
    if (known == agents_.end())
      known = agents_.emplace(device.agent, read_metadata(device.agent)).first;
    if (!known->second) return report(key + ".agent", with_users(known->second.error(), index));
    check_parameters(device, known->second.value(), key);
    check_flags(device, known->second.value(), key);
    check_programs(device, known->second.value(), key);
    check_plugs(index, known->second.value());
  }
  std::vector<SettingError> take() { return std::move(problems_); }

 private:
  void report(std::string key, Error error) {
    if (problems_.size() < kMaxConfigProblems)
      problems_.push_back({std::move(key), std::move(error)});
  }
  void report(std::string key, std::string what) { report(std::move(key), Error{std::move(what)}); }

  template <class Visit>
  void each_outlet(std::size_t device, Visit visit) const {
    for (const auto& host : config_.hosts)
      for (const auto& set : host.outlets)
        for (const auto& outlet : set.outlets)
          if (outlet.device == device) visit(host, outlet);
  }

  std::string users_of(std::size_t device) const {
    constexpr std::size_t kNamed = 8;
    std::string names;
    std::size_t count = 0;
    each_outlet(device, [&](const HostConfig& host, const Outlet&) {
      if (++count <= kNamed) names += (count == 1 ? "" : ", ") + host.name;
    });
    return count == 0 ? "" : " (it feeds " + names + (count > kNamed ? " and more)" : ")");
  }

  Error with_users(const Error& error, std::size_t device) const {
    if (error.remedy().empty()) return {error.message + users_of(device)};
    return with_remedy(error.cause(), error.remedy() + users_of(device));
  }

  void check_parameters(const PowerDevice& device, const Metadata& metadata,
                        const std::string& key) {
    const std::string agent = device.agent.filename();
    std::set<std::string> given;
    const auto check_name = [&](const char* table, const std::string& name) {
      given.insert(name);
      if (std::ranges::contains(metadata.parameters, name)) return;
      const auto near = nearest(name, metadata.parameters);
      report(key + table + name,
             "is no parameter of " + agent + "; " +
                 (near ? "did you mean `" + *near + "`?" : "see `man " + agent + "`"));
    };
    for (const auto& [name, value] : device.parameters) check_name(".parameters.", name);
    for (const auto& [name, file] : device.secret_files) check_name(".secret_files.", name);
    const auto lacks = [&](const std::string& name) {
      report(key + ".parameters", "lacks `" + name + "`, which " + agent + " requires; add it");
    };
    for (const auto& [name, older] : metadata.older_names)
      if (name != "plug" && name != "port" && !given.contains(name) && !given.contains(older))
        lacks(name);
  }

  void check_flags(const PowerDevice& device, const Metadata& metadata, const std::string& key) {
    const auto table = key + ".parameters.";
    for (const auto& [name, value] : device.parameters) {
      const auto flag = metadata.flags.find(name);
      if (flag == metadata.flags.end()) continue;
      if (!value.empty() && value != "1")
        report(table + name,
               "is a flag, which agents take for set even as 0; write true or false, unquoted");
      else if (value.empty() && flag->second)
        report(table + name, "is always set in this agent; remove it, or choose another agent");
    }
  }

  // An agent that cannot start its client logs the command line, secret included.
  void check_programs(const PowerDevice& device, const Metadata& metadata, const std::string& key) {
    for (const auto& [name, usual] : metadata.programs) {
      const auto given = device.parameters.find(name);
      const auto& path = given == device.parameters.end() ? usual : given->second;
      if (path.starts_with('/') && ::access(path.c_str(), X_OK) != 0)
        report(key + ".agent",
               with_remedy("needs " + path, "install that program, or correct `" + name + "`"));
    }
  }

  void check_plugs(std::size_t device, const Metadata& metadata) {
    const std::string agent = config_.power_devices[device].agent.filename();
    const bool takes = std::ranges::contains(metadata.parameters, "plug");
    each_outlet(device, [&](const HostConfig& host, const Outlet& outlet) {
      const auto key = "host." + host.name + ".outlets";
      const auto has = "has \"" + outlet.name + "\", but " + agent;
      if (outlet.plug.empty() && metadata.older_names.contains("plug"))
        report(key, has + " needs a plug; write \"" + outlet.name + ":PLUG\"");
      else if (!outlet.plug.empty() && !takes)
        report(key, has + " takes no plug; give the device's name alone");
    });
  }

  const Config& config_;
  std::map<std::filesystem::path, Result<Metadata>> agents_;
  std::vector<SettingError> problems_;
};

}  // namespace

std::vector<ConfigProblem> check_devices(const Config& config, bool with_secrets) {
  return config_problems(
      check_devices(config, [&](const std::filesystem::path&) { return !with_secrets; }));
}

std::vector<SettingError> check_devices(
    const Config& config, const std::function<bool(const std::filesystem::path&)>& skips) {
  DeviceCheck check(config);
  const auto is_skipped = [&](const auto& secret) { return skips(secret.second); };
  for (std::size_t i = 0; i < config.power_devices.size(); ++i)
    check.check(i, std::ranges::count_if(config.power_devices[i].secret_files, is_skipped) == 0);
  return check.take();
}

std::vector<ConfigProblem> check_devices(const Config& config, const OutletSet& set) {
  DeviceCheck check(config);
  std::set<std::size_t> checked;
  for (const auto& outlet : set.outlets)
    if (checked.insert(outlet.device).second) check.check(outlet.device, false);
  return config_problems(check.take());
}

std::vector<core::Problem> unconfirmed_outlets(const HostConfig& host) {
  std::vector<core::Problem> list;
  for (const auto& set : host.outlets)
    if (!set.confirmed)
      list.push_back(
          {"outlets-unconfirmed"_problem, core::about(host.id), {{"outlets", set.name}}});
  return list;
}

}  // namespace wardom::fence_agent
