#include "agents/health/change_log.hpp"

#include <algorithm>
#include <utility>

namespace wardom::collector {
namespace {

// Counts and times in a sentence change with every reading.
std::string without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

}  // namespace

bool same_cause(const core::Finding& a, const core::Finding& b) {
  return a.component == b.component && a.part == b.part && a.rule == b.rule;
}

bool same_verdict(const core::HostHealth& a, const core::HostHealth& b) {
  return a.state == b.state && a.cleared == b.cleared &&
         std::ranges::is_permutation(a.findings, b.findings, [](const auto& x, const auto& y) {
           return same_cause(x, y) && x.calls_for == y.calls_for && x.latched == y.latched;
         });
}

ChangeLog::ChangeLog(Log log) : log_(std::move(log)) {}

ChangeLog::Lines ChangeLog::lines_of(const health::Report& report) {
  using core::Severity;
  using Is = health::SourceState::Is;
  Lines lines;
  for (const auto& source : report.sources) {
    if (source.is == Is::pending) continue;
    const auto text = "source " + source.name + ": " + to_text(source.is) +
                      (source.why.empty() ? "" : ": " + source.why);
    lines["1 " + source.name] = {source.is == Is::failed ? Severity::warning : Severity::info,
                                 without_digits(text), text, ""};
  }
  for (const auto& trouble : report.troubles)
    lines["2 " + without_digits(trouble.what)] = {
        trouble.note ? Severity::notice : Severity::warning, "",
        trouble.what + (trouble.remedy.empty() ? "" : "; " + trouble.remedy),
        "ended: " + trouble.what};
  for (const auto& finding : report.health.findings) {
    const std::string calls_for = to_text(finding.calls_for);
    lines["3 " + std::string(to_text(finding.component)) + " " + finding.rule + " " +
          finding.part] = {Severity::warning, calls_for,
                           "finding (" + calls_for + "): " + finding.what,
                           "finding ended: " + finding.what};
  }
  const std::string state = to_text(report.health.state);
  lines["4"] = {Severity::notice, state, "state of this host: " + state, ""};
  return lines;
}

void ChangeLog::show(const health::Report& report) {
  auto lines = lines_of(report);
  for (const auto& [about, line] : shown_)
    if (!line.at_end.empty() && !lines.contains(about)) log_(core::Severity::notice, line.at_end);
  for (const auto& [about, line] : lines)
    if (const auto before = shown_.find(about);
        before == shown_.end() || before->second.gist != line.gist)
      log_(line.severity, line.text);
  shown_ = std::move(lines);
}

}  // namespace wardom::collector
