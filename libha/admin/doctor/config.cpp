// wardom.toml, and the files that it names.
#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {

CheckResult judge_config(const ConfigFacts& facts) {
  CheckResult result;
  const auto& [config, problems] = facts.checked;
  if (!facts.root)
    result.warn("", "only root can read all that is checked here", "run this command as root");
  if (facts.denied) return result;
  if (!facts.unreadable.message.empty()) {
    result.findings.push_back(
        failure_from(facts.unreadable, "run `wardomctl config push` on another host"));
    return result;
  }
  for (const auto& problem : problems)
    result.fail("", to_text(problem, facts.file),
                "correct the file, and check it with `wardomctl config check`");
  if (!problems.empty()) return result;
  if (facts.self == nullptr) {
    result.fail(facts.file,
                "has no host \"" + facts.own_name + "\", nor one with this machine's addresses",
                "add this machine as a [[host]] on all hosts, or correct its host name");
    return result;
  }
  const auto& domain = config.find_domain(facts.self->domain)->name;
  const auto hosts = config.members(facts.self->domain).size();
  result.summary = facts.self->name + " is one of " + counted(hosts, "host") + " in domain " +
                   domain + " of cluster " + config.cluster.name;
  if (hosts < 2)
    result.warn(facts.file,
                "domain " + domain + " has one host, so nothing can take over its guests",
                "add a host to the domain");
  return result;
}

CheckResult judge_secrets(const std::vector<SettingError>& errors) {
  CheckResult result{"the cluster key and the password files are usable"};
  for (const auto& [key, error] : errors) {
    auto finding = failure_from(error, "correct it; `wardomctl config check` checks it again");
    finding.where = key;
    result.findings.push_back(finding);
  }
  return result;
}

}  // namespace wardom::doctor
