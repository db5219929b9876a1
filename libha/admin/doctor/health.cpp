// wardom-health on this host. Its findings and its sources' failures are wardomd's problems.
#include <algorithm>
#include <string>

#include "libha/admin/doctor/checks.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::doctor {

CheckResult judge_health(const Setup& setup, const DaemonView& daemon, const HealthFacts& facts) {
  const auto& wanted = setup.config.health;
  if (wanted.mode == core::HealthMode::off) return skipped("health.mode is \"off\"");
  if (!wanted.given && !facts.collector_runs) return skipped("wardom.toml has no [health]");
  CheckResult result{std::string("wardom-health runs, in mode ") + to_text(wanted.mode)};
  const std::string missing = "wardom-health does not run";
  const bool told = std::ranges::any_of(daemon.problems, [&](const wire::ShownProblem& problem) {
    return problem.where == daemon.self && problem.id == ("health-collector-down"_problem).name;
  });
  if (!facts.collector_runs) result.summary = missing;
  if (!facts.collector_runs && !told)
    result.fail("", missing + ", so no failure is foreseen",
                "`systemctl enable --now wardom-health`");
  if (!facts.has_smartctl)
    result.warn("", "smartctl is not installed, so no drive is read", "install smartmontools");
  return result;
}

}  // namespace wardom::doctor
