#include "agents/wardomctl/print_dry_run.hpp"

#include <cmath>
#include <cstdint>
#include <map>

#include "libha/base/text/join.hpp"

namespace wardom::ctl {
namespace {

std::string plan_row(std::string label, const std::string& content) {
  constexpr std::size_t kLabelColumns = 10;
  label.resize(kLabelColumns, ' ');
  return "  " + label + content + "\n";
}

std::string plan_word(const std::optional<std::string>& text) {
  return text && !text->empty() ? printable(*text) : "-";
}

std::string plan_mib(std::optional<std::uint64_t> bytes) {
  constexpr std::uint64_t kMib = 1 << 20;
  return std::to_string((bytes.value_or(0) + kMib / 2) / kMib) + " MiB";
}

std::string plan_time(const api::MigrationDryRun& plan) {
  if (!plan.estimate_s) return "unknown: it would not converge";
  return "about " + span_text(std::llround(*plan.estimate_s * 1000)) +
         (plan.estimate_unsure ? "; unsure, since " + plan_word(plan.estimate_unsure) : "");
}

std::string plan_method(const api::MigrationDryRun& plan) {
  std::string method = plan.mode ? mapping::word_of(*plan.mode) : "-";
  if (plan.mode != core::MigrationMethod::pre_copy) return method;
  if (plan.passes) method += ", " + std::to_string(*plan.passes) + " passes";
  if (const auto slowed = plan.throttle_percent.value_or(0); slowed > 0)
    method += ", slowing the guest by up to " + std::to_string(slowed) + " %";
  return method + "; a pause of at most " +
         (plan.max_pause_ms ? span_text(*plan.max_pause_ms) : "-");
}

std::string plan_link(const api::MigrationDryRun& plan) {
  static const std::map<std::string, std::string> kSources{
      {"migrations", "by earlier migrations"},
      {"probe", "by a short transfer"},
      {"configured", "by link_rate"},
      {"interface", "by the interface's speed"}};
  const auto source = kSources.find(plan.rate_source.value_or(""));
  return plan_word(plan.link) + ", " + plan_mib(plan.bytes_per_second) + "/s (" +
         (source == kSources.end() ? "assumed" : source->second) + "), " +
         (plan.encrypted == true ? "encrypted" : "not encrypted");
}

std::string plan_details(const api::MigrationDryRun& plan) {
  std::string out = plan_row("time", plan_time(plan)) + plan_row("method", plan_method(plan));
  const auto changes = plan.dirty_bytes_per_second
                           ? "it changes " + plan_mib(plan.dirty_bytes_per_second) + "/s"
                           : "its dirty rate could not be measured";
  out += plan_row("memory", plan_mib(plan.used_bytes) + " of " + plan_mib(plan.memory_bytes) +
                                " in use; " + changes);
  if (!plan.copy_disks.empty())
    out +=
        plan_row("copies", printable(joined(plan.copy_disks)) + ": " + plan_mib(plan.disk_bytes));
  out += plan_row("link", plan_link(plan));
  if (!plan.why_to) return out;
  auto target = plan_word(plan.why_to);
  if (plan.targets.size() > 1)
    target += "; then " + printable(joined({plan.targets.begin() + 1, plan.targets.end()}));
  return out + plan_row("target", target);
}

std::string plan_findings(const std::vector<api::CheckFinding>& findings, const char* label) {
  std::string out;
  for (const auto& one : findings) {
    out += plan_row(label, plan_word(one.why));
    if (!one.fix.empty()) out += plan_row("  do", printable(one.fix));
  }
  return out;
}

}  // namespace

std::string print_dry_run(const api::MigrationDryRun& plan, const Paint& paint) {
  const auto from = plan_word(plan.from);
  return "guest " + plan_word(plan.guest) + " " +
         (plan.to ? paint(Colour::good, "can migrate") + " from " + from + " to " +
                        plan_word(plan.to) + "\n" + plan_details(plan)
                  : paint(Colour::bad, "cannot migrate") + " from " + from + "\n") +
         plan_findings(plan.refusals, "refused") + plan_findings(plan.excluded, "excluded") +
         plan_findings(plan.remarks, "remark");
}

}  // namespace wardom::ctl
