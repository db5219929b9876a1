#include "agents/wardomctl/print_dry_run.hpp"

#include <boost/json.hpp>
#include <cmath>
#include <cstdint>
#include <map>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

std::string plan_row(std::string label, const std::string& content) {
  constexpr std::size_t kLabelColumns = 10;
  label.resize(kLabelColumns, ' ');
  return "  " + label + content + "\n";
}

std::string plan_mib(const json::value& plan, const char* key) {
  constexpr std::int64_t kMib = 1 << 20;
  return std::to_string((whole(plan, key).value_or(0) + kMib / 2) / kMib) + " MiB";
}

std::string plan_names(const json::value& plan, const char* key, std::size_t first = 0) {
  std::string names;
  const auto& list = field_list(plan, key);
  for (auto i = first; i < list.size(); ++i) names += (i == first ? "" : ", ") + scalar(list[i]);
  return names;
}

std::string plan_time(const json::value& plan) {
  const auto* seconds = find(plan, {"estimate_s"});
  if (seconds == nullptr || !seconds->is_number()) return "unknown: it would not converge";
  const auto* unsure = find(plan, {"estimate_unsure"});
  return "about " + span_text(std::llround(seconds->to_number<double>() * 1000)) +
         (unsure == nullptr ? "" : "; unsure, since " + scalar(*unsure));
}

std::string plan_method(const json::value& plan) {
  auto method = text(plan, {"mode"});
  if (method != "pre-copy") return method;
  if (const auto passes = whole(plan, "passes"))
    method += ", " + std::to_string(*passes) + " passes";
  if (const auto slowed = whole(plan, "throttle_percent").value_or(0); slowed > 0)
    method += ", slowing the guest by up to " + std::to_string(slowed) + " %";
  return method + "; a pause of at most " + span(plan, "max_pause_ms");
}

std::string plan_link(const json::value& plan) {
  static const std::map<std::string, std::string> kSources{
      {"migrations", "by earlier migrations"},
      {"probe", "by a short transfer"},
      {"configured", "by link_rate"},
      {"interface", "by the interface's speed"}};
  const auto source = kSources.find(text(plan, {"rate_source"}));
  const auto* encrypted = find(plan, {"encrypted"});
  return text(plan, {"link"}) + ", " + plan_mib(plan, "bytes_per_second") + "/s (" +
         (source == kSources.end() ? "assumed" : source->second) + "), " +
         (encrypted != nullptr && *encrypted == true ? "encrypted" : "not encrypted");
}

std::string plan_details(const json::value& plan) {
  std::string out = plan_row("time", plan_time(plan)) + plan_row("method", plan_method(plan));
  out +=
      plan_row("memory", plan_mib(plan, "used_bytes") + " of " + plan_mib(plan, "memory_bytes") +
                             " in use; " +
                             (whole(plan, "dirty_bytes_per_second")
                                  ? "it changes " + plan_mib(plan, "dirty_bytes_per_second") + "/s"
                                  : "its dirty rate could not be measured"));
  if (const auto disks = plan_names(plan, "copy_disks"); !disks.empty())
    out += plan_row("copies", disks + ": " + plan_mib(plan, "disk_bytes"));
  out += plan_row("link", plan_link(plan));
  if (find(plan, {"why_to"}) != nullptr) {
    const auto others = plan_names(plan, "targets", 1);
    out += plan_row("target", text(plan, {"why_to"}) + (others.empty() ? "" : "; then " + others));
  }
  return out;
}

std::string plan_findings(const json::value& plan, const char* key, const char* label) {
  std::string out;
  for (const auto& one : field_list(plan, key)) {
    out += plan_row(label, text(one, {"why"}));
    if (find(one, {"fix"}) != nullptr) out += plan_row("  do", text(one, {"fix"}));
  }
  return out;
}

}  // namespace

std::string print_dry_run(const json::value& plan, const Paint& paint) {
  const bool possible = find(plan, {"to"}) != nullptr;
  const auto from = text(plan, {"from"});
  return "guest " + text(plan, {"guest"}) + " " +
         (possible ? paint(Colour::good, "can migrate") + " from " + from + " to " +
                         text(plan, {"to"}) + "\n" + plan_details(plan)
                   : paint(Colour::bad, "cannot migrate") + " from " + from + "\n") +
         plan_findings(plan, "refusals", "refused") + plan_findings(plan, "excluded", "excluded") +
         plan_findings(plan, "remarks", "remark");
}

}  // namespace wardom::ctl
