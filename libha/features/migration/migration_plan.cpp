#include "libha/features/migration/migration_plan.hpp"

#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/features/timeline/history/plain_words.hpp"

namespace wardom::daemon {
namespace {

api::CheckFinding migration_finding(const preflight::Finding& finding,
                                    const std::string& host = {}) {
  return {finding.id, input::as_utf8(finding.why), input::as_utf8(finding.fix), host};
}

// Why the estimate may be far off; empty: it should be within 30 %.
std::string why_unsure(const MigrationPlan& plan, const core::MigrationEstimate& estimate) {
  if (plan.rate_source == RateSource::interface || plan.rate_source == RateSource::assumed)
    return "the link's rate has not been measured";
  if (estimate.method == core::MigrationMethod::post_copy) return {};
  const auto& dirty = plan.size.dirty_bytes_per_second;
  if (!dirty) return "the guest may be busy";
  // From there on QEMU slows the guest, and each pass saves little.
  if (2 * *dirty > estimate.bytes_per_second)
    return "the guest changes its memory at over half the link's rate";
  return {};
}

void add_estimate(const MigrationPlan& plan, const core::MigrationEstimate& estimate,
                  api::MigrationDryRun& shown) {
  shown.mode = estimate.method;
  if (estimate.time) {
    shown.estimate_s = static_cast<double>(whole_ms(*estimate.time)) / 1000;
    if (auto why = why_unsure(plan, estimate); !why.empty()) shown.estimate_unsure = std::move(why);
    shown.passes = estimate.passes;
  }
  if (plan.size.dirty_bytes_per_second || estimate.method == core::MigrationMethod::post_copy)
    shown.converges = estimate.time.has_value();
  shown.throttle_percent = estimate.throttle_percent;
  shown.link = plan.link == Link::mgmt ? "mgmt" : "storage";
  shown.encrypted = plan.encrypted;
  shown.bytes_per_second = estimate.bytes_per_second;
  shown.rate_source = mapping::word_of(plan.rate_source);
  shown.disk_bytes = plan.size.disk_bytes;
}

}  // namespace

void MigrationPlan::refuse(preflight::Finding finding, int code) {
  if (possible()) exit_code = code;
  findings.refusals.push_back(std::move(finding));
}

std::vector<HostId> MigrationPlan::other_targets() const {
  std::vector<HostId> others;
  for (std::size_t i = 1; i < targets.size(); ++i) others.push_back(targets[i].host);
  return others;
}

api::MigrationDryRun dry_run_of(const MigrationPlan& plan) {
  api::MigrationDryRun shown{.guest = plan.name,
                             .possible = plan.possible(),
                             .from = plan.from,
                             .dirty_bytes_per_second = plan.size.dirty_bytes_per_second,
                             .copy_disks = plan.spec.copy_disks,
                             .exit = plan.exit_code};
  if (plan.possible() && !plan.targets.empty()) {
    shown.to = plan.targets.front().name;
    if (!plan.why_target.empty()) shown.why_to = history::in_plain_words(plan.why_target);
  }
  if (plan.estimate) add_estimate(plan, *plan.estimate, shown);
  if (plan.spec.max_pause) shown.max_pause_ms = whole_ms(*plan.spec.max_pause);
  if (plan.size.memory_bytes > 0) {
    shown.memory_bytes = plan.size.memory_bytes;
    shown.used_bytes = plan.size.used_bytes;
  }
  for (const auto& target : plan.targets) shown.targets.push_back(target.name);
  for (const auto& host : plan.excluded)
    shown.excluded.push_back(migration_finding(host.finding, host.name));
  for (const auto& refusal : plan.findings.refusals)
    shown.refusals.push_back(migration_finding(refusal));
  for (const auto& remark : plan.findings.remarks) {
    shown.remarks.push_back(migration_finding(remark));
    if (remark.id == kToleranceFinding) shown.admission = shown.remarks.back();
  }
  return shown;
}

std::string refusal_text(const MigrationPlan& plan) {
  std::string text = plan.name + " stays on " + plan.from + ":";
  const auto add = [&](const preflight::Finding& finding) {
    text += "\n  " + finding.why + (finding.fix.empty() ? "" : "\n    do: " + finding.fix);
  };
  for (const auto& refusal : plan.findings.refusals) add(refusal);
  if (plan.targets.empty())
    for (const auto& host : plan.excluded) add(host.finding);
  return input::as_utf8(text);
}

std::string remark_text(const MigrationPlan& plan) {
  std::string text;
  for (const auto& remark : plan.findings.remarks) {
    if (remark.id == kToleranceFinding) continue;
    text += (text.empty() ? "" : ". ") + remark.why + (remark.fix.empty() ? "" : "; " + remark.fix);
  }
  return input::as_utf8(text);
}

}  // namespace wardom::daemon
