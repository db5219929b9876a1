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

struct PrintedPart {
  std::string source, component, name, serial, model, condition, says;
  boost::json::object measures{};
};
BOOST_DESCRIBE_STRUCT(PrintedPart, (),
                      (source, component, name, serial, model, condition, says, measures))

struct PrintedLook {
  core::HealthState state;
  std::vector<core::Finding> findings;
  std::vector<health::SourceState> sources;
  std::vector<PrintedPart> parts{};
};
BOOST_DESCRIBE_STRUCT(PrintedLook, (), (state, findings, sources, parts))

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
  const auto report = health::bounded(health::Report{look.health, look.sources});
  PrintedLook printed{report.health.state, report.health.findings, report.sources};
  for (const auto& sample : look.samples)
    for (const auto& part : sample.parts) {
      printed.parts.push_back({sample.source, to_text(part.component), part.name, part.serial,
                               part.model, condition_word(part.condition), part.says});
      for (const auto& measure : part.measures)
        printed.parts.back().measures[measure.metric.name] = measure.value;
    }
  return boost::json::serialize(mapping::write(printed)) + "\n";
}

}  // namespace wardom::collector
