#include "libha/admin/doctor/report.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "libha/base/input/text.hpp"

namespace wardom::doctor {
namespace {

constexpr std::size_t kOutcomeColumns = 9;
constexpr std::size_t kCheckColumns = 11;
constexpr std::size_t kMarginColumns = kOutcomeColumns + kCheckColumns;
constexpr std::size_t kTextColumns = kHelpColumns - kMarginColumns;

Colour colour_of(Outcome outcome) {
  switch (outcome) {
    case Outcome::ok:
      return Colour::good;
    case Outcome::skipped:
      return Colour::faint;
    case Outcome::warning:
      return Colour::warning;
    case Outcome::failed:
      break;
  }
  return Colour::bad;
}

std::string padded(std::string text, std::size_t columns) {
  text.resize(std::max(columns, text.size() + 1), ' ');
  return text;
}

std::string margin(Outcome outcome, const std::string& check, const Paint& paint) {
  return paint(colour_of(outcome), padded(to_text(outcome), kOutcomeColumns)) +
         padded(check, kCheckColumns);
}

std::string sentence(const Finding& finding) {
  return finding.where.empty() ? finding.what : finding.where + ": " + finding.what;
}

// The summary says what a healthy host shows, so a finding takes its place.
std::string headline(const CheckResult& result, std::size_t columns) {
  if (result.findings.empty()) return result.summary;
  auto text = sentence(*std::ranges::max_element(result.findings, {}, &Finding::severity));
  const auto others = result.findings.size() - 1;
  const auto more = others == 0 ? "" : " (and " + std::to_string(others) + " more)";
  const std::string ellipsis = " ...";
  if (text.size() + more.size() > columns)
    if (const auto blank = text.rfind(' ', columns - more.size() - ellipsis.size());
        blank != std::string::npos)
      text = text.substr(0, blank) + ellipsis;
  return text + more;
}

// A command between backticks stays on one line, so that it can be copied.
std::string paragraph(const std::string& text) {
  constexpr char kFixedBlank = '\1';  // printable() leaves none
  auto glued = printable(text);
  bool in_command = false;
  for (char& c : glued) {
    if (c == '`') in_command = !in_command;
    if (c == ' ' && in_command) c = kFixedBlank;
  }
  std::string lines;
  for (const char c : wrapped(glued, kTextColumns)) {
    lines += c == kFixedBlank ? ' ' : c;
    if (c == '\n') lines.append(kMarginColumns, ' ');
  }
  return lines + "\n";
}

std::vector<Finding> in_utf8(std::vector<Finding> findings) {
  for (auto& one : findings)
    for (auto* text : {&one.where, &one.what, &one.remedy}) *text = input::as_utf8(*text);
  return findings;
}

}  // namespace

bool has_passed(const Results& results) {
  return std::ranges::none_of(
      results, [](const NamedResult& one) { return one.result.outcome() == Outcome::failed; });
}

std::string print_line(const NamedResult& named, const Paint& paint) {
  return margin(named.result.outcome(), named.check, paint) +
         printable(headline(named.result, kTextColumns)) + "\n";
}

std::string print_remedies(const Results& results, const Paint& paint) {
  std::string text;
  for (const auto severity : {Outcome::failed, Outcome::warning})
    for (const auto& [check, result] : results)
      for (const auto& finding : result.findings)
        if (finding.severity == severity)
          text += margin(severity, check, paint) + paragraph(sentence(finding)) +
                  std::string(kOutcomeColumns, ' ') +
                  paint(Colour::strong, padded("  do", kCheckColumns)) + paragraph(finding.remedy);
  if (!text.empty()) text = "\n" + paint(Colour::strong, "What to do") + "\n" + text;
  const auto total = [&](Outcome outcome) {
    return static_cast<std::size_t>(std::ranges::count_if(
        results, [&](const NamedResult& one) { return one.result.outcome() == outcome; }));
  };
  return text + "\n" + counted(results.size(), "check") + ": " +
         std::to_string(total(Outcome::failed)) + " failed, " +
         std::to_string(total(Outcome::warning)) + " with warnings, " +
         std::to_string(total(Outcome::skipped)) + " skipped, " +
         std::to_string(total(Outcome::ok)) + " ok\n";
}

Report report_of(const std::string& host, const Results& results) {
  Report report{host, has_passed(results)};
  for (const auto& [check, result] : results)
    report.checks.push_back({check, result.outcome(),
                             input::as_utf8(headline(result, std::string::npos)),
                             in_utf8(result.findings)});
  return report;
}

Result<Report> read_report(const boost::json::value& printed) {
  auto report = mapping::read<Report>(printed);
  if (!report) return failure("in the report of `wardomctl doctor`, " + report.error().message);
  return report;
}

BOOST_DESCRIBE_STRUCT(CheckResult, (), (summary, skipped, findings))

std::string serialize_result(const CheckResult& result) {
  return boost::json::serialize(mapping::write(
      CheckResult{input::as_utf8(result.summary), result.skipped, in_utf8(result.findings)}));
}

CheckResult parse_result(const std::string& serialized) {
  return mapping::if_read(mapping::parse<CheckResult>(serialized))
      .value_or(failed("", "the check's result cannot be read", "try again"));
}

}  // namespace wardom::doctor
