#include "agents/health/once_text.hpp"

#include <array>
#include <boost/json.hpp>
#include <cstddef>
#include <cstdio>

#include "libha/base/text/join.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::collector {
namespace {

const char* condition_word(core::Condition condition) {
  constexpr std::array kWords{"unknown", "ok",      "warning", "predicts-failure",
                              "failed",  "no-feed", "absent"};
  return kWords.at(static_cast<std::size_t>(condition));
}

std::string readings_of(const core::Part& part) {
  std::vector<std::string> words;
  if (!part.says.empty()) words.push_back(part.says);
  for (const auto& [metric, value, limits] : part.measures) {
    std::array<char, 32> number{};
    std::snprintf(number.data(), number.size(), value < 1e6 ? "%g" : "%.0f", value);
    words.push_back(std::string(metric.name) + " " + number.data() +
                    (metric.unit.empty() ? "" : " ") + std::string(metric.unit));
  }
  return printable(joined(words));
}

boost::json::object part_json(const std::string& source, const core::Part& part) {
  boost::json::object measures;
  for (const auto& measure : part.measures) measures[measure.metric.name] = measure.value;
  return {{"source", source},    {"component", to_text(part.component)},
          {"name", part.name},   {"serial", part.serial},
          {"model", part.model}, {"condition", condition_word(part.condition)},
          {"says", part.says},   {"measures", measures}};
}

}  // namespace

std::string look_text(const Look& look) {
  const Paint paint(stdout_takes_colours());
  TextTable sources({"SOURCE", "STATE", "PARTS", "WHY"});
  for (const auto& source : look.sources)
    sources.add({{source.name},
                 {to_text(source.is),
                  source.is == health::SourceState::Is::failed ? Colour::warning : Colour::none},
                 {std::to_string(source.parts), Colour::none, true},
                 {printable(source.why)}});
  TextTable parts({"SOURCE", "COMPONENT", "PART", "CONDITION", "READINGS"});
  for (const auto& sample : look.samples)
    for (const auto& part : sample.parts)
      parts.add({{sample.source},
                 {to_text(part.component)},
                 {printable(part.name)},
                 {condition_word(part.condition)},
                 {readings_of(part)}});
  std::string text = sources.print(paint) + "\n";
  if (!parts.empty()) text += parts.print(paint) + "\n";
  text += std::string("This host is ") + to_text(look.health.state) + ", by one reading.\n";
  for (const auto& finding : look.health.findings)
    text += std::string("  ") + to_text(finding.calls_for) + ": " + printable(finding.what) + "\n";
  return text;
}

std::string look_json(const Look& look) {
  auto report = health::report_request({.health = look.health, .sources = look.sources});
  boost::json::array parts;
  for (const auto& sample : look.samples)
    for (const auto& part : sample.parts) parts.push_back(part_json(sample.source, part));
  return boost::json::serialize(boost::json::object{{"state", report["state"]},
                                                    {"findings", report["findings"]},
                                                    {"sources", report["sources"]},
                                                    {"parts", parts}}) +
         "\n";
}

}  // namespace wardom::collector
