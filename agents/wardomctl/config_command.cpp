#include "agents/wardomctl/config_command.hpp"

#include <boost/json.hpp>
#include <iostream>
#include <set>
#include <utility>

#include "libha/admin/doctor/named_files.hpp"
#include "libha/admin/doctor/permissions.hpp"
#include "libha/control/client/client.hpp"
#include "libha/config/config.hpp"
#include "libha/adapters/power/fence_agent/device_check.hpp"
#include "libha/features/migration/resource/uris.hpp"
#include "libha/features/problems/catalogue/speaker.hpp"

namespace wardom::ctl {
namespace {

struct Findings {
  CheckedConfig checked;
  std::vector<std::string> notes;  // allowed, but worth knowing
  std::set<std::string> skipped{};  // files that this user may not read
};

void note_what_is_allowed(Findings& findings) {
  const auto& config = findings.checked.config;
  for (const auto& host : config.hosts)
    for (const auto& problem : fence_agent::unconfirmed_outlets(host)) {
      const auto open = catalogue::Speaker{config}.show(problem);
      findings.notes.push_back("host " + host.name + ": " + open.what + "; " + open.remedy);
    }
  for (const auto& host : config.hosts)
    if (!host.bmc && host.outlets.empty())
      findings.notes.push_back("host " + host.name +
                               " has no BMC, so power-off can never prove it dead");
  if (config.health.mode == core::HealthMode::act && !config.migration && !config.nova)
    findings.notes.emplace_back(
        "[health] mode is \"act\", but without [migration] no guest can leave a host that is ill");
  // No problem: packages restart the daemons after an upgrade only if this check passes.
  if (config.migration)
    if (const auto fault = resource::configured_uri_fault(config.migration->uri); !fault.empty())
      findings.notes.push_back(fault + "; correct it, and run `wardomctl config push`");
  for (const auto& domain : config.domains)
    if (config.members(domain.id).size() < 2)
      findings.notes.push_back("domain " + domain.name +
                               " has one host, so nothing can take over its guests");
}

ConfigCheck config_check_of(const std::string& file, const Findings& findings) {
  ConfigCheck out{.file = file,
                  .good = findings.checked.problems.empty(),
                  .notes = findings.notes,
                  .skipped = {findings.skipped.begin(), findings.skipped.end()}};
  for (const auto& [line, column, key, what] : findings.checked.problems)
    out.problems.push_back(line == 0 ? ConfigFault{{}, {}, key, what}
                                     : ConfigFault{line, column, key, what});
  if (!out.good) return out;
  const auto& config = findings.checked.config;
  out.cluster = config.cluster.name;
  out.domains = config.domains.size();
  out.hosts = config.hosts.size();
  return out;
}

std::string count(std::size_t n, const std::string& what) {
  return std::to_string(n) + " " + what + (n == 1 ? "" : "s");
}

}  // namespace

int check_config_file(const std::string& file, bool as_json) {
  const auto name = file.empty() ? std::string(kDefaultConfigFile) : file;
  Findings findings;
  const auto text = read_config_file(name);
  if (!text) {
    const auto why = doctor::is_denied(name)
                         ? name + ": Permission denied; `config check` needs root: run it with sudo"
                         : text.error().message;
    findings.checked.problems.push_back({0, 0, "", why});
    if (!as_json) {
      std::cerr << why << "\n";
      return kUsage;
    }
  } else {
    findings.checked = check_config(text.value());
    if (findings.checked.problems.empty()) {
      if (file.empty()) {
        auto named = doctor::look_at_named_files(findings.checked.config);
        findings.checked.problems = config_problems(named.errors);
        findings.skipped = std::move(named.skipped);
      } else {
        findings.checked.problems = fence_agent::check_devices(findings.checked.config, false);
      }
    }
    if (findings.checked.problems.empty()) note_what_is_allowed(findings);
  }
  const auto& config = findings.checked.config;
  const auto& problems = findings.checked.problems;
  const int exit_code = problems.empty() ? kDone : kUsage;
  if (as_json) {
    std::cout << mapping::write(config_check_of(name, findings)) << "\n";
    return exit_code;
  }
  for (const auto& one : findings.skipped) std::cerr << one << ": skipped: needs root\n";
  for (const auto& problem : problems) std::cerr << to_text(problem, name) << "\n";
  if (!problems.empty()) {
    std::cerr << name << ": " << count(problems.size(), "problem") << "\n";
    return exit_code;
  }
  std::cout << name << ": good; cluster " << config.cluster.name << ", "
            << count(config.domains.size(), "domain") << ", " << count(config.hosts.size(), "host")
            << "\n";
  for (const auto& note : findings.notes) std::cout << "note: " << note << "\n";
  return exit_code;
}

}  // namespace wardom::ctl
