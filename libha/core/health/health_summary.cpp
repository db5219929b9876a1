#include "libha/core/health/health_summary.hpp"

#include <algorithm>
#include <cstdint>
#include <set>
#include <tuple>
#include <utility>

#include "libha/core/base/digest.hpp"

namespace wardom::core {
namespace {

auto cause_slot(const HealthCause& cause) {
  return std::tuple(!cause.latched, cause.may_be_shared, cause.component);
}

HealthCause cause_from(const Finding& finding) {
  Digest digest;
  for (const char letter : finding.part + '\n' + finding.rule)
    digest.byte(static_cast<unsigned char>(letter));
  return {finding.component,     finding.calls_for,    finding.latched,
          finding.may_be_shared, finding.load_related, static_cast<std::uint32_t>(digest.value()),
          finding.what};
}

bool same_but_for_wording(const HealthCause& a, const HealthCause& b) {
  return cause_slot(a) == cause_slot(b) && a.calls_for == b.calls_for &&
         a.load_related == b.load_related && a.finding == b.finding;
}

std::vector<HealthCause> reported_causes(const HostHealth& report, WallTime cleared) {
  std::vector<HealthCause> causes;
  for (const auto& finding : report.findings)
    if (finding.calls_for >= HealthState::watch && (!finding.latched || report.cleared >= cleared))
      causes.push_back(cause_from(finding));
  if (report.findings.empty() && report.state >= HealthState::watch)
    causes.push_back({Component::host, report.state});
  return causes;
}

// A table has little room: of each kind of cause, only the gravest keeps its sentence.
void drop_lesser_wordings(std::vector<HealthCause>& causes) {
  enum class Kind : std::uint8_t { latched, may_be_shared, own };
  std::set<Kind> worded;
  for (auto& cause : causes) {
    const Kind kind = cause.latched         ? Kind::latched
                      : cause.may_be_shared ? Kind::may_be_shared
                                            : Kind::own;
    if (!worded.insert(kind).second) cause.what.clear();
  }
}

}  // namespace

std::vector<HealthCause> causes_after(const HealthRecord& record, const HostHealth& report) {
  const auto reported = reported_causes(report, record.cleared);
  // What is recorded goes first, so that it keeps its slot against an equal.
  std::vector<HealthCause> all;
  for (auto cause : record.causes) {
    const auto again = std::ranges::find_if(
        reported, [&](const HealthCause& one) { return same_but_for_wording(one, cause); });
    if (again != reported.end() && cause.what.empty()) cause.what = again->what;
    if (again != reported.end() || cause.latched) all.push_back(std::move(cause));
  }
  all.insert(all.end(), reported.begin(), reported.end());
  std::ranges::stable_sort(
      all, [](const HealthCause& a, const HealthCause& b) { return a.calls_for > b.calls_for; });
  std::vector<HealthCause> causes;
  std::set<decltype(cause_slot({}))> taken;
  for (auto& cause : all)
    if (taken.insert(cause_slot(cause)).second) causes.push_back(std::move(cause));
  drop_lesser_wordings(causes);
  return causes;
}

HealthState reported_state(const HealthRecord& record) {
  if (!record.causes.empty()) return record.causes.front().calls_for;
  return record.reporting ? HealthState::healthy : HealthState::unknown;
}

std::string cause_text(const HealthCause& cause) {
  if (!cause.what.empty()) return cause.what;
  return std::string("it has a finding of the kind `") + to_text(cause.component) +
         "`; see `wardomctl health`";
}

}  // namespace wardom::core
