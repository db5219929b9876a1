// Files the problems and notes of `wardomctl status` under the checks.
#include <algorithm>

#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {

Finding finding_of(const wire::ShownProblem& problem) {
  return {problem.is_note() ? Outcome::warning : Outcome::failed, problem.where, problem.what,
          problem.remedy, problem.id};
}

void add_status_problems(std::string_view check, const DaemonView& daemon, CheckResult& result) {
  const auto own = result.findings;
  for (const auto& problem : daemon.problems) {
    if (problem.check != check) continue;
    auto finding = finding_of(problem);
    const bool known = std::ranges::any_of(own, [&](const Finding& found) {
      const bool same_place =
          found.where == problem.where || (found.where.empty() && problem.where == daemon.self);
      const bool same = found.id == problem.id || found.what == problem.what;
      return same_place && same && found.severity >= finding.severity;
    });
    if (!known) result.findings.push_back(std::move(finding));
  }
}

}  // namespace wardom::doctor
