#include "libha/features/migration/migration_plan.hpp"

#include <array>
#include <boost/json.hpp>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/features/timeline/history/plain_words.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

json::object finding_object(const preflight::Finding& finding) {
  return {{"id", finding.id},
          {"why", input::as_utf8(finding.why)},
          {"fix", finding.fix.empty() ? json::value() : json::value(input::as_utf8(finding.fix))}};
}

json::array finding_list(const std::vector<preflight::Finding>& findings) {
  json::array list;
  for (const auto& finding : findings) list.push_back(finding_object(finding));
  return list;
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

void add_estimate(const MigrationPlan& plan, json::object& shown) {
  constexpr std::array kSources{"migrations", "probe", "configured", "interface", "assumed"};
  const bool known = plan.estimate.has_value();
  const auto estimate = plan.estimate.value_or(core::MigrationEstimate{});
  const auto add = [&](const char* key, bool has, json::value value) {
    shown[key] = has ? std::move(value) : json::value();
  };
  const auto& dirty = plan.size.dirty_bytes_per_second;
  add("mode", known, estimate.method == core::MigrationMethod::pre_copy ? "pre-copy" : "post-copy");
  add("estimate_s", estimate.time.has_value(),
      static_cast<double>(whole_ms(estimate.time.value_or(Duration{}))) / 1000);
  const auto unsure = estimate.time ? why_unsure(plan, estimate) : std::string{};
  add("estimate_unsure", !unsure.empty(), json::value(unsure));
  add("converges", known && (dirty || estimate.method == core::MigrationMethod::post_copy),
      estimate.time.has_value());
  add("passes", estimate.time.has_value(), estimate.passes);
  add("throttle_percent", known, estimate.throttle_percent);
  add("max_pause_ms", plan.spec.max_pause.has_value(),
      whole_ms(plan.spec.max_pause.value_or(Duration{})));
  add("link", known, plan.link == Link::mgmt ? "mgmt" : "storage");
  add("encrypted", known, plan.encrypted);
  add("bytes_per_second", known, estimate.bytes_per_second);
  add("rate_source", known, kSources.at(static_cast<std::size_t>(plan.rate_source)));
  add("memory_bytes", plan.size.memory_bytes > 0, plan.size.memory_bytes);
  add("used_bytes", plan.size.memory_bytes > 0, plan.size.used_bytes);
  add("dirty_bytes_per_second", dirty.has_value(), dirty.value_or(0));
  add("disk_bytes", known, plan.size.disk_bytes);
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

json::object to_json(const MigrationPlan& plan) {
  json::array targets;
  for (const auto& target : plan.targets) targets.emplace_back(target.name);
  json::array excluded;
  for (const auto& host : plan.excluded) {
    auto one = finding_object(host.finding);
    one["host"] = host.name;
    excluded.push_back(std::move(one));
  }
  const bool goes = plan.possible() && !targets.empty();
  json::object shown{{"guest", plan.name},
                     {"possible", plan.possible()},
                     {"from", plan.from},
                     {"to", goes ? targets.front() : json::value()},
                     {"why_to", goes && !plan.why_target.empty()
                                    ? json::value(history::in_plain_words(plan.why_target))
                                    : json::value()}};
  add_estimate(plan, shown);
  shown["copy_disks"] = json::value_from(plan.spec.copy_disks);
  shown["targets"] = std::move(targets);
  shown["excluded"] = std::move(excluded);
  shown["refusals"] = finding_list(plan.findings.refusals);
  shown["remarks"] = finding_list(plan.findings.remarks);
  for (const auto& remark : plan.findings.remarks)
    if (remark.id == kToleranceFinding) shown["admission"] = finding_object(remark);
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
