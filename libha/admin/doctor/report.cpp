#include "libha/admin/doctor/report.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "libha/base/input/text.hpp"
#include "libha/base/json/lookup.hpp"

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

boost::json::array findings_json(const CheckResult& result) {
  boost::json::array findings;
  for (const auto& one : result.findings)
    findings.push_back(
        {{"severity", to_text(one.severity)},
         {"where",
          one.where.empty() ? boost::json::value() : boost::json::value(input::as_utf8(one.where))},
         {"what", input::as_utf8(one.what)},
         {"do", input::as_utf8(one.remedy)},
         {"id", one.id.empty() ? boost::json::value() : boost::json::value(one.id)}});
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

boost::json::object to_json(const std::string& host, const Results& results) {
  boost::json::array checks;
  for (const auto& [check, result] : results)
    checks.push_back({{"check", check},
                      {"outcome", to_text(result.outcome())},
                      {"summary", input::as_utf8(headline(result, std::string::npos))},
                      {"findings", findings_json(result)}});
  return {{"host", host.empty() ? boost::json::value() : boost::json::value(host)},
          {"passed", has_passed(results)},
          {"checks", checks}};
}

std::string serialize_result(const CheckResult& result) {
  return boost::json::serialize(boost::json::object{{"summary", input::as_utf8(result.summary)},
                                                    {"skipped", result.skipped},
                                                    {"findings", findings_json(result)}});
}

CheckResult parse_result(const std::string& serialized) {
  const auto value = boost::json::parse(serialized);
  CheckResult result{std::string(value.at("summary").as_string()), value.at("skipped").as_bool()};
  for (const auto& one : value.at("findings").as_array()) {
    const auto* where = one.at("where").if_string();
    result.findings.push_back(
        {one.at("severity").as_string() == "warning" ? Outcome::warning : Outcome::failed,
         where == nullptr ? "" : std::string(*where), std::string(one.at("what").as_string()),
         std::string(one.at("do").as_string()), json_lookup::text_at(one, "/id")});
  }
  return result;
}

}  // namespace wardom::doctor
