#include "libha/wire/health_summary.hpp"

#include <chrono>
#include <cmath>

namespace wardom::wire {
namespace {

constexpr std::uint32_t kRiskScale = 1'000'000;

void write_finding(Writer& out, const core::Finding& finding) {
  out.u8(static_cast<std::uint8_t>(finding.component));
  out.u8(static_cast<std::uint8_t>(finding.basis));
  out.u8(static_cast<std::uint8_t>(finding.calls_for));
  out.text8(finding.part);
  out.text16(finding.what);
  out.flag(finding.risk.has_value());
  if (finding.risk) out.u32(static_cast<std::uint32_t>(std::lround(*finding.risk * kRiskScale)));
  out.flag(finding.within.has_value());
  if (finding.within) out.u32(static_cast<std::uint32_t>(whole_ms(*finding.within) / 1000));
  for (const bool flag : {finding.latched, finding.may_be_shared, finding.load_related})
    out.flag(flag);
  out.i64(finding.since.ms);
}

core::Finding read_finding(Reader& in) {
  core::Finding finding;
  finding.component = in.enumeration(core::Component::host);
  finding.basis = in.enumeration(core::Basis::correlation);
  finding.calls_for = in.enumeration(core::HealthState::evacuating);
  finding.part = in.text8(core::kMaxPartNameBytes);
  finding.what = in.text16(core::kMaxFindingTextBytes);
  if (in.flag()) {
    const auto risk = in.u32();
    if (risk > kRiskScale) in.fail();
    finding.risk = static_cast<double>(risk) / kRiskScale;
  }
  if (in.flag()) finding.within = std::chrono::seconds{in.u32()};
  for (auto* flag : {&finding.latched, &finding.may_be_shared, &finding.load_related})
    *flag = in.flag();
  finding.since = {in.i64()};
  return finding;
}

}  // namespace

void write_health_summary(Writer& out, const HealthSummary& summary) {
  out.u8(static_cast<std::uint8_t>(summary.collector));
  out.u8(static_cast<std::uint8_t>(summary.state));
  out.u16(static_cast<std::uint16_t>(summary.findings.size()));
  for (const auto& finding : summary.findings) write_finding(out, finding);
  out.u8(summary.omitted);
}

HealthSummary read_health_summary(Reader& in) {
  constexpr std::size_t kLeastFindingBytes = 19;
  HealthSummary summary;
  summary.collector = in.enumeration(Collector::silent);
  summary.state = in.enumeration(core::HealthState::evacuating);
  summary.findings.resize(in.count16(kMaxSummaryFindings, kLeastFindingBytes));
  for (auto& finding : summary.findings) finding = read_finding(in);
  summary.omitted = in.u8();
  return summary;
}

}  // namespace wardom::wire
