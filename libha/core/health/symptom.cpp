#include "libha/core/health/symptom.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "libha/core/base/utf8.hpp"

namespace wardom::core::judging {
namespace {

constexpr std::size_t kMaxEvidenceBytes = 140;

std::string_view noun_of(Component component) {
  switch (component) {
    case Component::power:
      return "Power supply";
    case Component::fan:
      return "Fan";
    case Component::temperature:
      return "Temperature";
    case Component::voltage:
      return "Voltage";
    case Component::memory:
      return "Memory";
    case Component::pcie:
      return "PCIe device";
    case Component::cpu:
      return "CPU";
    case Component::disk:
      return "Drive";
    case Component::filesystem:
      return "File system";
    case Component::network:
      return "Network link";
    case Component::storage:
      return "Storage";
    case Component::load:
      return "Load";
    case Component::service:
      return "Service";
    case Component::bmc:
      return "BMC";
    case Component::host:
      return "Host";
  }
  return "Part";
}

bool same_letter(char a, char b) { return (a | 0x20) == (b | 0x20); }

}  // namespace

Symptom& Symptom::after(unsigned count) {
  readings = count;
  return *this;
}

Symptom& Symptom::by(Basis basis) {
  finding.basis = basis;
  return *this;
}

Symptom& Symptom::latched(bool is) {
  finding.latched = is;
  return *this;
}

Symptom& Symptom::shared(bool may_be) {
  finding.may_be_shared = may_be;
  return *this;
}

Symptom& Symptom::load_related() {
  finding.load_related = true;
  return *this;
}

Symptom& Round::say(Component component, std::string_view part, std::string_view rule,
                    HealthState state, std::string what) {
  Finding& finding = symptoms.emplace_back().finding;
  finding.component = component;
  finding.part = cut_to(part, kMaxPartNameBytes);
  finding.rule = rule;
  finding.calls_for = state;
  finding.what = std::move(what);
  return symptoms.back();
}

Symptom& Round::say(const Part& part, std::string_view rule, HealthState state, std::string what) {
  return say(part.component, part.name, rule, state, std::move(what));
}

bool complains(const Part& part) {
  return part.condition != Condition::unknown && part.condition != Condition::ok &&
         part.condition != Condition::absent;
}

const Measure* measure_of(const Part& part, const Metric& metric) {
  for (const Measure& measure : part.measures)
    if (measure.metric == metric) return std::isfinite(measure.value) ? &measure : nullptr;
  return nullptr;
}

std::string subject(Component component, std::string_view part) {
  const std::string_view noun = noun_of(component);
  if (part.empty()) return std::string{noun};
  const std::string name = cut_to(part, kMaxPartNameBytes);
  const bool names_itself =
      component == Component::host || !std::ranges::search(name, noun, same_letter).empty();
  return names_itself ? name : std::string{noun} + " " + name;
}

std::string subject(const Part& part) { return subject(part.component, part.name); }

std::string evidence(std::string_view says) {
  return says.empty() ? std::string{} : " (" + cut_to(says, kMaxEvidenceBytes) + ")";
}

std::string number(double value) {
  const double size = std::min(std::abs(value), 1e18);
  const std::string sign = value < 0 ? "-" : "";
  if (size >= 20) return sign + std::to_string(std::llround(size));
  const auto tenths = std::llround(size * 10);
  return sign + std::to_string(tenths / 10) +
         (tenths % 10 == 0 ? "" : "." + std::to_string(tenths % 10));
}

std::string counted(double count, std::string_view thing) {
  const std::string text = number(std::round(count));
  return text + " " + std::string{thing} + (text == "1" ? "" : "s");
}

std::string span_text(Duration span) {
  const double seconds = std::chrono::duration<double>(span).count();
  if (seconds < 100) return counted(std::max(seconds, 1.0), "second");
  if (seconds < 6000) return counted(seconds / 60, "minute");
  if (seconds < 172800) return counted(seconds / 3600, "hour");
  return counted(seconds / 86400, "day");
}

std::string cut_to(std::string_view text, std::size_t bytes) {
  return std::string{first_bytes(text, bytes)};
}

}  // namespace wardom::core::judging
