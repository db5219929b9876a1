// Files the problems and notes of `wardomctl status` under the checks, by their words. What no rule
// knows goes to the domain check, so that a new or reworded problem is never lost.
#include <algorithm>
#include <array>

#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {
namespace {

struct FilingRule {
  std::string_view words;
  std::string_view check;
};

// The first that matches counts. A host's state comes with evidence of all kinds, so states lead.
constexpr auto kFilingRules = std::to_array<FilingRule>({
    {"health: ", "health"},
    {"could not leave ", "domain"},
    {"dead: ", "domain"},
    {"suspect: ", "domain"},
    {"daemon-down: ", "services"},
    {"mgmt-lost: ", "links"},
    {"storage-lost: ", "links"},
    {"isolated: ", "links"},
    {"split: ", "links"},
    {"storage-cut: ", "volume"},
    {"migration certificates", "migration"},
    {"migrations are encrypted", "migration"},
    {"travels in clear", "migration"},
    {"fits nowhere", "domain"},
    {"BMC", "bmc"},
    {"outlet", "bmc"},
    {"power device", "bmc"},
    {"watchdog", "watchdog"},
    {"holds no lease", "watchdog"},
    {" hook", "hook"},
    {"libvirt does not answer", "libvirt"},
    {"libvirtd", "libvirt"},
    {"libvirt keeps restarting", "libvirt"},
    {"wardomd keeps restarting", "services"},
    {"cluster's key", "secrets"},
    {"ring is not this domain", "names"},
    {"nodes outside this domain", "names"},
    {"nodelist", "names"},
    {"node names", "names"},
    {"(id ", "names"},
    {"corosync", "ring"},
    {"quorum", "ring"},
    {"state volume", "volume"},
    {"L_late is", "volume"},
    {"host table", "volume"},
    {"wardom-keeper", "services"},
    {"domain is split", "links"},
    {"heartbeats come from", "links"},
    {" link", "links"},
    {"the management network", "links"},
    {"the storage network", "links"},
    {"wardom.toml", "config"},
    {"not shared", "paths"},
});

}  // namespace

std::string_view check_of(const core::Problem& problem) {
  for (const auto& [words, check] : kFilingRules)
    if (problem.what.find(words) != std::string::npos) return check;
  return "domain";
}

void add_status_problems(std::string_view check, const DaemonView& daemon, CheckResult& result) {
  for (const auto& problem : daemon.problems) {
    if (check_of(problem) != check) continue;
    const auto severity = problem.note ? Outcome::warning : Outcome::failed;
    const bool known = std::ranges::any_of(result.findings, [&](const Finding& found) {
      const bool same_place =
          found.where == problem.where || (found.where.empty() && problem.where == daemon.self);
      return same_place && found.what.starts_with(problem.what) && found.severity >= severity;
    });
    if (!known) result.findings.push_back({severity, problem.where, problem.what, problem.remedy});
  }
}

}  // namespace wardom::doctor
