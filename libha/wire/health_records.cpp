#include "libha/wire/health_records.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace wardom::wire {
namespace {

constexpr std::size_t kHealthCauseLeast = 5 + 4 + 2;
constexpr std::size_t kHostRulingBytes = 2 + 6 + 2 + 2;
constexpr std::int64_t kMaxProbationMs = whole_ms(core::kMaxProbation);

void write_enumerator(Writer& out, auto value) { out.u8(static_cast<std::uint8_t>(value)); }

core::HealthState read_health_state(Reader& in) {
  return in.enumeration(core::HealthState::evacuating);
}

void write_health_cause(Writer& out, const core::HealthCause& cause) {
  write_enumerator(out, cause.component);
  write_enumerator(out, cause.calls_for);
  out.flag(cause.latched);
  out.flag(cause.may_be_shared);
  out.flag(cause.load_related);
  out.u32(cause.finding);
  out.text16(std::string_view(cause.what).substr(0, core::kMaxFindingTextBytes));
}

core::HealthCause read_health_cause(Reader& in) {
  core::HealthCause cause;
  cause.component = in.enumeration(core::Component::host);
  cause.calls_for = read_health_state(in);
  cause.latched = in.flag();
  cause.may_be_shared = in.flag();
  cause.load_related = in.flag();
  cause.finding = in.u32();
  cause.what = in.text16(core::kMaxFindingTextBytes);
  return cause;
}

core::ComponentSet read_components(Reader& in) {
  const auto bits = in.u16();
  if (bits >> core::kComponentCount != 0) in.fail();
  return bits;
}

void write_host_ruling(Writer& out, const core::HostRuling& ruling) {
  static_assert(core::kComponentCount <= 16);
  out.u16(ruling.host.value);
  write_enumerator(out, ruling.called);
  write_enumerator(out, ruling.state);
  write_enumerator(out, ruling.brake);
  write_enumerator(out, ruling.component);
  out.flag(ruling.sheds);
  out.flag(ruling.probation);
  out.u16(static_cast<std::uint16_t>(ruling.settled.to_ulong()));
  out.u16(static_cast<std::uint16_t>(ruling.shared.to_ulong()));
}

core::HostRuling read_host_ruling(Reader& in) {
  core::HostRuling ruling;
  ruling.host = HostId{in.u16()};
  ruling.called = read_health_state(in);
  ruling.state = read_health_state(in);
  ruling.brake = in.enumeration(core::HealthBrake::paused);
  ruling.component = in.enumeration(core::Component::host);
  ruling.sheds = in.flag();
  ruling.probation = in.flag();
  ruling.settled = read_components(in);
  ruling.shared = read_components(in);
  return ruling;
}

}  // namespace

void write_health_record(Writer& out, const std::optional<core::HealthRecord>& record) {
  out.flag(record.has_value());
  if (!record) return;
  write_enumerator(out, record->mode);
  out.flag(record->reporting);
  write_enumerator(out, record->told);
  const auto count = std::min(record->causes.size(), core::kMaxHealthCauses);
  out.u16(static_cast<std::uint16_t>(count));
  for (const auto& cause : std::span(record->causes).first(count)) write_health_cause(out, cause);
  out.i64(record->cleared.ms);
  out.u64(record->probation.judged);
  out.u64(record->probation.stopped);
  out.u32(static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(record->probation.left.count(), 0, kMaxProbationMs)));
  write_enumerator(out, record->evacuation.phase);
  out.i64(record->evacuation.since.ms);
  out.bits(record->evacuation.shedding);
  out.u8(record->evacuation.shed);
}

std::optional<core::HealthRecord> read_health_record(Reader& in) {
  if (!in.flag()) return std::nullopt;
  core::HealthRecord record;
  record.mode = in.enumeration(core::HealthMode::act);
  record.reporting = in.flag();
  record.told = read_health_state(in);
  record.causes.resize(in.count16(core::kMaxHealthCauses, kHealthCauseLeast));
  for (auto& cause : record.causes) cause = read_health_cause(in);
  record.cleared = WallTime{in.i64()};
  record.probation.judged = in.u64();
  record.probation.stopped = in.u64();
  record.probation.left = std::chrono::milliseconds{in.u32()};
  if (record.probation.left > core::kMaxProbation) in.fail();
  record.evacuation.phase = in.enumeration(core::EvacuationPhase::returning);
  record.evacuation.since = WallTime{in.i64()};
  record.evacuation.shedding = GuestId{in.bits()};
  record.evacuation.shed = in.u8();
  return record;
}

void write_health_ruling(Writer& out, const core::HealthRuling& ruling) {
  out.flag(ruling.in_force);
  out.u16(ruling.cautious.value);
  write_enumerator(out, ruling.pause);
  const auto count = std::min(ruling.hosts.size(), kMaxDomainHosts);
  out.u16(static_cast<std::uint16_t>(count));
  for (const auto& host : std::span(ruling.hosts).first(count)) write_host_ruling(out, host);
}

core::HealthRuling read_health_ruling(Reader& in) {
  core::HealthRuling ruling;
  ruling.in_force = in.flag();
  ruling.cautious = HostId{in.u16()};
  ruling.pause = in.enumeration(core::HealthPause::split);
  ruling.hosts.resize(in.count16(kMaxDomainHosts, kHostRulingBytes));
  for (auto& host : ruling.hosts) host = read_host_ruling(in);
  return ruling;
}

}  // namespace wardom::wire
