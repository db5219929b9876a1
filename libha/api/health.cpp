#include "libha/api/health.hpp"

namespace wardom {
namespace {

constexpr mapping::Limits kExactInDouble{0, 9'000'000'000'000'000};
constexpr std::int64_t kMaxHorizonSeconds = std::int64_t{100} * 365 * 24 * 3600;

}  // namespace

void core::json_keys(mapping::Keys<GuestLoad>& keys) {
  keys.may_lack()
      .require(&GuestLoad::guest)
      .rename(&GuestLoad::guest, "uuid")
      .rename(&GuestLoad::disk_bytes_per_second, "disk_bytes_per_s")
      .rename(&GuestLoad::network_bytes_per_second, "network_bytes_per_s");
}

void core::json_keys(mapping::Keys<HostHealth>& keys) {
  keys.may_lack()
      .rename(&HostHealth::memory_pressure, "memory_pressure_permille")
      .limit({0, 1000}, &HostHealth::memory_pressure)
      .rename(&HostHealth::cleared, "cleared_ms")
      .limit(kExactInDouble, &HostHealth::cleared);
}

void health::json_keys(mapping::Keys<SourceState>& keys) {
  keys.may_lack()
      .rename(&SourceState::is, "state")
      .limit(kExactInDouble, &SourceState::parts, &SourceState::failures, &SourceState::rejected);
}

void health::json_keys(mapping::Keys<Trouble>& keys) {
  keys.may_lack().rename(&Trouble::remedy, "do");
}

void health::json_keys(mapping::Keys<Report>& keys) { keys.may_lack().flatten(&Report::health); }

void health::json_keys(mapping::Keys<Guidance>& keys) {
  keys.may_lack()
      .rename(&Guidance::cleared, "cleared_ms")
      .limit(kExactInDouble, &Guidance::cleared)
      .rename(&Guidance::sample, "parts");
}

void api::json_keys(mapping::Keys<HealthFinding>& keys) {
  keys.may_lack()
      .omit_default(&HealthFinding::rule)
      .null_if_default(&HealthFinding::since_ms)
      .limit(kExactInDouble, &HealthFinding::since_ms)
      .limit({0, kMaxHorizonSeconds}, &HealthFinding::within_s);
}

namespace mapping {

api::HealthFinding WrittenAs<core::Finding>::to(const core::Finding& finding) {
  std::optional<std::int64_t> within_s;
  if (finding.within)
    within_s = std::clamp<std::int64_t>(whole_ms(*finding.within) / 1000, 0, kMaxHorizonSeconds);
  return {word_of(finding.component),
          finding.part,
          finding.rule,
          word_of(finding.basis),
          finding.calls_for,
          finding.what,
          finding.risk,
          within_s,
          finding.latched,
          finding.may_be_shared,
          finding.load_related,
          finding.since.ms};
}

std::optional<core::Finding> WrittenAs<core::Finding>::from(const As& written) {
  const auto component = from_word<core::Component>(written.component);
  const auto basis = from_word<core::Basis>(written.basis);
  if (const auto risk = written.risk.value_or(0); !component || !basis || risk < 0 || risk > 1)
    return std::nullopt;
  std::optional<Duration> within;
  if (written.within_s) within = std::chrono::seconds{*written.within_s};
  return core::Finding{component.value(),
                       written.part,
                       written.rule.value_or(""),
                       basis.value(),
                       written.calls_for,
                       written.what,
                       written.risk,
                       within,
                       written.latched,
                       written.may_be_shared,
                       written.load_related,
                       WallTime{written.since_ms}};
}

std::vector<api::MeasuredPart> WrittenAs<core::Sample>::to(const core::Sample& sample) {
  As written;
  for (const auto& part : sample.parts) {
    written.push_back({part.component, part.name});
    for (const auto& measure : part.measures)
      written.back().measures.emplace(measure.metric.name, measure.value);
  }
  return written;
}

std::optional<core::Sample> WrittenAs<core::Sample>::from(const As& written) {
  core::Sample sample;
  for (const auto& [component, name, measures] : written) {
    sample.parts.push_back({component, name});
    for (const auto& metric : core::all_metrics())
      if (const auto found = measures.find(std::string(metric.name));
          found != measures.end() && found->second)
        sample.parts.back().measures.push_back({metric, *found->second});
  }
  return sample;
}

}  // namespace mapping
}  // namespace wardom
