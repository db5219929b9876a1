#include "libha/features/health/protocol/messages.hpp"

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <chrono>
#include <cmath>
#include <limits>
#include <utility>

#include "libha/features/health/protocol/fields.hpp"

namespace wardom::health {
namespace {

namespace json = boost::json;
using core::HealthState;

constexpr std::size_t kMaxSentenceBytes = 500;
constexpr std::size_t kMaxGuestNameBytes = 255;
constexpr double kMaxHorizonSeconds = 100.0 * 365 * 24 * 3600;
constexpr double kLargest = std::numeric_limits<double>::max();

using LoadFigure = std::optional<double> core::GuestLoad::*;
constexpr std::array<std::pair<const char*, LoadFigure>, 6> kLoadFigures{{
    {"cpus", &core::GuestLoad::cpus},
    {"steal", &core::GuestLoad::steal},
    {"memory_mib", &core::GuestLoad::memory_mib},
    {"disk_bytes_per_s", &core::GuestLoad::disk_bytes_per_second},
    {"disk_latency_ms", &core::GuestLoad::disk_latency_ms},
    {"network_bytes_per_s", &core::GuestLoad::network_bytes_per_second},
}};

// A figure that the receiver would refuse is sent as unknown, so that it costs no whole report.
json::value figure(const std::optional<double>& value, double most = kLargest) {
  return value && *value >= 0 && *value <= most ? json::value(*value) : json::value(nullptr);
}

json::value sentence(const std::string& text) {
  return json::value(plain_text(text, kMaxSentenceBytes));
}

WallTime wall_time(Fields& fields, const char* key) {
  return {static_cast<std::int64_t>(fields.count(key))};
}

template <class Item, class Convert>
json::array first_of(const std::vector<Item>& items, std::size_t most, Convert convert) {
  json::array list;
  for (std::size_t i = 0; i < std::min(items.size(), most); ++i) list.push_back(convert(items[i]));
  return list;
}

template <class T>
Result<T> unless_wrong(T value, const std::string& wrong) {
  if (wrong.empty()) return value;
  return failure("\"" + wrong + "\" has the wrong type or value; are wardom-health and wardomd " +
                 "of the same release?");
}

core::Finding read_finding(const json::value& value, std::string& wrong) {
  Fields fields(value, "findings", wrong);
  core::Finding finding;
  fields.word("component", core::Component::host, finding.component);
  fields.text("part", core::kMaxPartNameBytes, finding.part);
  fields.text("rule", core::kMaxPartNameBytes, finding.rule);
  fields.word("basis", core::Basis::correlation, finding.basis);
  fields.word("calls_for", HealthState::evacuating, finding.calls_for);
  fields.text("what", core::kMaxFindingTextBytes, finding.what);
  finding.risk = fields.number("risk", 0, 1);
  if (const auto seconds = fields.number("within_s", 0, kMaxHorizonSeconds))
    finding.within = std::chrono::seconds{std::llround(*seconds)};
  fields.flag("latched", finding.latched);
  fields.flag("may_be_shared", finding.may_be_shared);
  fields.flag("load_related", finding.load_related);
  finding.since = wall_time(fields, "since_ms");
  return finding;
}

json::object load_object(const core::GuestLoad& load) {
  json::object object{{"uuid", to_uuid(load.guest)},
                      {"name", plain_text(load.name, kMaxGuestNameBytes)},
                      {"vcpus", load.vcpus}};
  for (const auto& [key, member] : kLoadFigures) object[key] = figure(load.*member);
  return object;
}

core::GuestLoad read_load(const json::value& value, std::string& wrong) {
  Fields fields(value, "guests", wrong);
  core::GuestLoad load;
  std::string uuid;
  fields.text("uuid", kMaxGuestNameBytes, uuid);
  if (const auto bits = parse_bits(uuid))
    load.guest = GuestId{*bits};
  else
    fields.refuse("uuid");
  fields.text("name", kMaxGuestNameBytes, load.name);
  load.vcpus = static_cast<std::uint32_t>(
      fields.number("vcpus", 0, std::numeric_limits<std::uint32_t>::max()).value_or(0));
  for (const auto& [key, member] : kLoadFigures) load.*member = fields.number(key, 0, kLargest);
  return load;
}

SourceState read_source(const json::value& value, std::string& wrong) {
  Fields fields(value, "sources", wrong);
  SourceState source;
  fields.text("name", core::kMaxPartNameBytes, source.name);
  fields.word("state", SourceState::Is::failed, source.is);
  fields.text("why", kMaxSentenceBytes, source.why);
  source.parts = fields.count("parts");
  source.failures = fields.count("failures");
  source.rejected = fields.count("rejected");
  return source;
}

json::object trouble_object(const Trouble& trouble) {
  return {
      {"what", sentence(trouble.what)}, {"do", sentence(trouble.remedy)}, {"note", trouble.note}};
}

Trouble read_trouble(const json::value& value, std::string& wrong) {
  Fields fields(value, "troubles", wrong);
  Trouble trouble;
  fields.text("what", kMaxSentenceBytes, trouble.what);
  fields.text("do", kMaxSentenceBytes, trouble.remedy);
  fields.flag("note", trouble.note);
  return trouble;
}

// wardomd's parts have measures, and nothing else.
json::object part_object(const core::Part& part) {
  json::object measures;
  for (const auto& measure : part.measures) measures[measure.metric.name] = figure(measure.value);
  return {{"component", to_text(part.component)}, {"name", part.name}, {"measures", measures}};
}

core::Part read_part(const json::value& value, std::string& wrong) {
  Fields fields(value, "parts", wrong);
  core::Part part;
  fields.word("component", core::Component::host, part.component);
  fields.text("name", core::kMaxPartNameBytes, part.name);
  const auto* given = fields.get("measures");
  if (given == nullptr) return part;
  Fields measures(*given, "measures", wrong);
  for (const auto& metric : core::all_metrics())
    if (const auto found = measures.number(std::string(metric.name).c_str(), 0, kLargest))
      part.measures.push_back({metric, *found});
  return part;
}

}  // namespace

const char* to_text(SourceState::Is is) {
  constexpr std::array kNames{"pending", "ok", "absent", "failed"};
  return kNames.at(static_cast<std::size_t>(is));
}

json::object to_json(const core::Finding& finding) {
  json::value within = nullptr;
  if (finding.within)
    within = std::clamp<std::int64_t>(whole_ms(*finding.within) / 1000, 0,
                                      static_cast<std::int64_t>(kMaxHorizonSeconds));
  return {{"component", to_text(finding.component)},
          {"part", plain_text(finding.part, core::kMaxPartNameBytes)},
          {"rule", finding.rule},
          {"basis", to_text(finding.basis)},
          {"calls_for", to_text(finding.calls_for)},
          {"what", plain_text(finding.what, core::kMaxFindingTextBytes)},
          {"risk", figure(finding.risk, 1)},
          {"within_s", within},
          {"latched", finding.latched},
          {"may_be_shared", finding.may_be_shared},
          {"load_related", finding.load_related},
          {"since_ms", finding.since.ms > 0 ? json::value(finding.since.ms) : nullptr}};
}

Result<core::Finding> finding_from(const json::value& value) {
  std::string wrong;
  auto finding = read_finding(value, wrong);
  return unless_wrong(std::move(finding), wrong);
}

json::object to_json(const SourceState& source) {
  return {{"name", source.name},   {"state", to_text(source.is)}, {"why", sentence(source.why)},
          {"parts", source.parts}, {"failures", source.failures}, {"rejected", source.rejected}};
}

json::object report_request(const Report& report) {
  const auto as_json = [](const auto& item) { return to_json(item); };
  return {{"do", "health-report"},
          {"state", to_text(report.health.state)},
          {"findings", first_of(report.health.findings, core::kMaxFindings, as_json)},
          {"guests", first_of(report.health.guests, kMaxGuestLoads, load_object)},
          {"memory_pressure_permille", report.health.memory_pressure},
          {"cleared_ms", std::max<std::int64_t>(report.health.cleared.ms, 0)},
          {"sources", first_of(report.sources, kMaxSources, as_json)},
          {"troubles", first_of(report.troubles, kMaxTroubles, trouble_object)},
          {"actions", first_of(report.actions, kMaxActions, sentence)}};
}

Result<Report> report_from(const json::object& request) {
  std::string wrong;
  const json::value whole(request);
  Fields fields(whole, "request", wrong);
  Report report;
  fields.word("state", HealthState::evacuating, report.health.state);
  for (const auto& item : fields.list("findings", core::kMaxFindings))
    report.health.findings.push_back(read_finding(item, wrong));
  for (const auto& item : fields.list("guests", kMaxGuestLoads))
    report.health.guests.push_back(read_load(item, wrong));
  report.health.cleared = wall_time(fields, "cleared_ms");
  report.health.memory_pressure =
      static_cast<std::uint32_t>(fields.number("memory_pressure_permille", 0, 1000).value_or(0));
  for (const auto& item : fields.list("sources", kMaxSources))
    report.sources.push_back(read_source(item, wrong));
  for (const auto& item : fields.list("troubles", kMaxTroubles))
    report.troubles.push_back(read_trouble(item, wrong));
  for (const auto& item : fields.list("actions", kMaxActions)) {
    if (item.is_string())
      report.actions.push_back(plain_text(item.get_string(), kMaxSentenceBytes));
    else
      fields.refuse("actions");
  }
  return unless_wrong(std::move(report), wrong);
}

json::object to_json(const Guidance& guidance) {
  return {{"state", to_text(guidance.state)},
          {"in_force", guidance.in_force},
          {"why", sentence(guidance.why)},
          {"armed", guidance.armed},
          {"maintenance", guidance.maintenance},
          {"cleared_ms", std::max<std::int64_t>(guidance.cleared.ms, 0)},
          {"libvirt_silent", guidance.libvirt_silent},
          {"restart_barred", sentence(guidance.restart_barred)},
          {"parts", first_of(guidance.sample.parts, core::kMaxSampleParts, part_object)}};
}

Result<Guidance> guidance_from(const json::value& result) {
  std::string wrong;
  Fields fields(result, "result", wrong);
  Guidance guidance;
  fields.word("state", HealthState::evacuating, guidance.state);
  fields.flag("in_force", guidance.in_force);
  fields.text("why", kMaxSentenceBytes, guidance.why);
  fields.flag("armed", guidance.armed);
  fields.flag("maintenance", guidance.maintenance);
  guidance.cleared = wall_time(fields, "cleared_ms");
  fields.flag("libvirt_silent", guidance.libvirt_silent);
  fields.text("restart_barred", kMaxSentenceBytes, guidance.restart_barred);
  guidance.sample.source = "wardomd";
  for (const auto& item : fields.list("parts", core::kMaxSampleParts))
    guidance.sample.parts.push_back(read_part(item, wrong));
  return unless_wrong(std::move(guidance), wrong);
}

}  // namespace wardom::health
