#include "libha/admin/setup/conclusion.hpp"

#include <algorithm>
#include <tuple>

#include "libha/admin/doctor/report.hpp"
#include "libha/base/text/table.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::setup {
namespace {

constexpr const char* kFailedCheck = "failed";

// What follows from a watchdog that is left out, or not measured yet. The doctor's warning, or the
// conclusion's last words, tell of that once.
bool is_expected(std::string_view id, bool has_watchdog, bool is_unmeasured) {
  if (id == ("no-lease"_problem).name) return !has_watchdog || is_unmeasured;
  return is_unmeasured && id == ("watchdog-unmeasured"_problem).name;
}

// A finding is about the host that it names, or else about the one that reports it.
const std::string& subject_of(const Finding& finding, const std::string& reporter,
                              const Cluster& cluster) {
  const bool names_one =
      cluster.any([&](const HostFacts& one) { return one.name == finding.where; });
  return names_one ? finding.where : reporter;
}

void add_finding(Finding finding, const std::string& host, Conclusion& conclusion) {
  if (finding.severity == kFailedCheck) conclusion.passed = false;
  auto& all = conclusion.findings;
  auto same = std::ranges::find_if(all, [&](const Finding& one) {
    return std::tie(one.severity, one.check, one.where, one.what) ==
           std::tie(finding.severity, finding.check, finding.where, finding.what);
  });
  if (same == all.end()) same = all.insert(all.end(), std::move(finding));
  same->seen_on.push_back(host);
}

}  // namespace

Conclusion conclude(const Cluster& cluster, const Goal& goal, const Plan& plan,
                    const std::vector<Result<boost::json::value>>& reports) {
  const bool has_watchdog = check_config(goal.config_text).config.watchdog.device.has_value();
  Conclusion conclusion{{}, true, goal.pacemaker, plan.unmeasured};
  for (std::size_t at = 0; at < reports.size(); ++at) {
    const auto& host = cluster.members[at].name();
    const auto report =
        reports[at] ? doctor::read_report(reports[at].value()) : reports[at].as_failure();
    if (!report) {
      add_finding(
          {kFailedCheck, "doctor", {}, "", report.error().message, "run `wardomctl doctor` there"},
          host, conclusion);
      continue;
    }
    for (const auto& check : report.value().checks)
      for (const auto& one : check.findings) {
        Finding finding{
            doctor::to_text(one.severity), check.check, {}, one.where, one.what, one.remedy};
        const bool is_unmeasured =
            std::ranges::contains(plan.unmeasured, subject_of(finding, host, cluster));
        if (!is_expected(one.id, has_watchdog, is_unmeasured))
          add_finding(std::move(finding), host, conclusion);
      }
  }
  std::ranges::stable_partition(conclusion.findings,
                                [](const Finding& one) { return one.severity == kFailedCheck; });
  return conclusion;
}

std::string Conclusion::next_command() const {
  return pacemaker ? "pcs stonith create wardom fence_wardom power_timeout=75 "
                     "pcmk_reboot_timeout=90s pcmk_off_timeout=90s"
                   : "wardomctl guest protect GUEST";
}

std::string Conclusion::text() const {
  std::string out;
  for (const auto& one : findings)
    out += "  " +
           printable(one.severity + " (" + one.check + ", on " + joined(one.seen_on) +
                     "): " + (one.where.empty() ? "" : one.where + ": ") + one.what) +
           "\n    do: " + printable(one.remedy) + "\n";
  out += passed ? "Wardom is set up.\n"
                : "Wardom is set up, but checks have failed. Mend that, then: wardomctl doctor\n";
  if (!unmeasured.empty())
    out += "\nThe watchdog of " + joined(unmeasured) +
           " is not measured. Until it is, the guests of a host that dies\n"
           "together with its BMC wait for an operator. Measuring RESETS a host. On one host after "
           "the other,\nwhile it runs no guest:\n"
           "  systemctl stop wardomd wardom-keeper\n"
           "  wardomctl host measure-watchdog\n"
           "  wardomctl host measure-watchdog    # again, after the reboot\n";
  return out +
         (pacemaker ? "\nNext, if Pacemaker has no such fence device yet, step 4 of "
                      "/usr/share/doc/wardom/docs/install.md:\n  "
                    : "\nNext, for each guest:\n  ") +
         next_command() + "\n";
}

}  // namespace wardom::setup
