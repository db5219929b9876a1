#include "agents/wardomctl/setup/conclusion.hpp"

#include <algorithm>
#include <boost/json/value_from.hpp>
#include <tuple>

#include "libha/json/lookup.hpp"
#include "libha/text/table.hpp"

namespace wardom::setup {
namespace {

constexpr const char* kFailedCheck = "failed";

void add_finding(Finding finding, const std::string& host, Conclusion& conclusion) {
  // The conclusion says how to measure; the doctor would say it once for each pair of hosts.
  const bool awaits_measurement = finding.check == "watchdog" && !conclusion.unmeasured.empty() &&
                                  (finding.what.find("holds no lease") != std::string::npos ||
                                   finding.what.find("measure") != std::string::npos ||
                                   finding.remedy.find("measure-watchdog") != std::string::npos);
  if (awaits_measurement) return;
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
  using json_lookup::list_at;
  using json_lookup::text_at;
  Conclusion conclusion{{}, true, goal.pacemaker, plan.unmeasured};
  for (std::size_t at = 0; at < reports.size(); ++at) {
    const auto& host = cluster.members[at].name();
    if (!reports[at]) {
      add_finding({kFailedCheck,
                   "doctor",
                   {},
                   "",
                   reports[at].error().message,
                   "run `wardomctl doctor` there"},
                  host, conclusion);
      continue;
    }
    for (const auto& check : list_at(reports[at].value(), "/checks"))
      for (const auto& one : list_at(check, "/findings"))
        add_finding({text_at(one, "/severity"),
                     text_at(check, "/check"),
                     {},
                     text_at(one, "/where"),
                     text_at(one, "/what"),
                     text_at(one, "/do")},
                    host, conclusion);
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

boost::json::array Conclusion::findings_json() const {
  boost::json::array list;
  for (const auto& one : findings)
    list.push_back(boost::json::object{
        {"severity", one.severity},
        {"check", one.check},
        {"hosts", boost::json::value_from(one.seen_on)},
        {"where", one.where.empty() ? boost::json::value() : boost::json::value(one.where)},
        {"what", one.what},
        {"do", one.remedy}});
  return list;
}

}  // namespace wardom::setup
