#include "libha/wire/host_report.hpp"

#include <algorithm>
#include <string>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::wire {
namespace {

void shorten(std::string& text, std::size_t limit = kMaxProblemTextBytes) {
  text.resize(first_bytes(text, limit).size());
}

constexpr std::size_t kMaxProblemIdBytes = 64;

std::size_t name_bytes(const std::string& name) { return sizeof(std::uint16_t) + name.size(); }

// What a problem takes of kMaxReportedTextBytes.
std::size_t text_bytes(const ShownProblem& problem, const HostReport& report) {
  constexpr std::size_t kIdentityBytes = 13;  // beside its texts
  auto bytes = problem.what.size() + problem.where.size() + problem.remedy.size();
  if (!report.with_ids) return bytes;
  if (report.with_commands) {
    bytes += sizeof(std::uint16_t);
    for (const auto& one : problem.commands) bytes += name_bytes(one.command) + name_bytes(one.on);
  }
  for (const auto* names : {&problem.hosts, &problem.guests})
    for (const auto& name : *names) bytes += name_bytes(name);
  return bytes + kIdentityBytes + problem.id.size() + problem.check.size();
}

void write_identity(Writer& out, const ShownProblem& problem) {
  out.text16(problem.id);
  out.text16(problem.check);
  out.flag(problem.severity == ProblemSeverity::critical);
  for (const auto* names : {&problem.hosts, &problem.guests}) {
    out.u16(static_cast<std::uint16_t>(names->size()));
    for (const auto& name : *names) out.text16(name);
  }
  out.u32(problem.more_guests);
}

void read_identity(Reader& in, ShownProblem& problem) {
  problem.id = in.text16(kMaxProblemIdBytes);
  problem.check = in.text16(kMaxProblemIdBytes);
  if (in.flag()) {
    if (problem.is_note()) in.fail();
    problem.severity = ProblemSeverity::critical;
  }
  for (auto* names : {&problem.hosts, &problem.guests}) {
    names->resize(in.count16(kMaxNamedSubjects, sizeof(std::uint16_t)));
    for (auto& name : *names) name = in.text16(kMaxProblemTextBytes);
  }
  problem.more_guests = in.u32();
}

void write_commands(Writer& out, const ShownProblem& problem) {
  out.u16(static_cast<std::uint16_t>(problem.commands.size()));
  for (const auto& one : problem.commands) {
    out.text16(one.command);
    out.text16(one.on);
  }
}

void read_commands(Reader& in, ShownProblem& problem) {
  problem.commands.resize(in.count16(kMaxRemedyCommands, 2 * sizeof(std::uint16_t)));
  for (auto& one : problem.commands) {
    one.command = in.text16(kMaxProblemTextBytes);
    one.on = in.text16(kMaxProblemTextBytes);
  }
}

// A part of a command, or of a list of them, may do harm.
bool commands_fit(const ShownProblem& problem) {
  return problem.commands.size() <= kMaxRemedyCommands &&
         std::ranges::all_of(problem.commands, [](const RemedyCommand& one) {
           return std::max(one.command.size(), one.on.size()) <= kMaxProblemTextBytes;
         });
}

void write_tls_report(Writer& out, const TlsReport& tls) {
  out.u32(tls.epoch);
  out.flag(tls.certificates.has_value());
  if (!tls.certificates) return;
  out.text16(tls.certificates->fault);
  out.i64(tls.certificates->not_before);
  out.i64(tls.certificates->not_after);
  for (const auto* ids : {&tls.certificates->issuers, &tls.certificates->trusted}) {
    out.u16(static_cast<std::uint16_t>(ids->size()));
    for (const auto id : *ids) out.u64(id);
  }
}

TlsReport read_tls_report(Reader& in) {
  constexpr std::int64_t kYear10000 = 253'402'300'800;  // X.509 has no later time
  TlsReport tls{in.u32()};
  if (!in.flag()) return tls;
  auto& certificates = tls.certificates.emplace();
  certificates.fault = in.text16(kMaxTlsFaultBytes);
  for (auto* time : {&certificates.not_before, &certificates.not_after}) {
    *time = in.i64();
    if (*time < -kYear10000 || *time > kYear10000) in.fail();
  }
  for (auto* ids : {&certificates.issuers, &certificates.trusted}) {
    ids->resize(in.count16(kMaxAuthorities, sizeof(AuthorityId)));
    for (auto& id : *ids) id = in.u64();
  }
  return tls;
}

}  // namespace

void fit(HostReport& report) {
  std::size_t bytes = 0;
  std::size_t kept = 0;
  for (auto& problem : report.problems) {
    for (auto* text : {&problem.what, &problem.where, &problem.remedy}) shorten(*text);
    const auto named = std::min(problem.guests.size(), kMaxNamedSubjects);
    problem.more_guests += static_cast<std::uint32_t>(problem.guests.size() - named);
    problem.guests.resize(named);
    for (auto& name : problem.guests) shorten(name);
    if (!report.with_commands || !commands_fit(problem)) problem.commands.clear();
    bytes += text_bytes(problem, report);
    if (bytes <= kMaxReportedTextBytes && kept < kMaxReportedProblems)
      ++kept;
    else if (problem.scope == ProblemScope::host && !problem.is_note())
      ++report.omitted;
  }
  report.problems.resize(kept);
  std::erase_if(report.unprotected, [&](const std::string& name) {
    return name.size() > kMaxProblemTextBytes ||
           (bytes += name_bytes(name)) > kMaxReportedTextBytes;
  });
  report.guests.resize(std::min(report.guests.size(), kMaxReportedGuests));
  report.observations.resize(std::min(report.observations.size(), kMaxObservations));
  if (report.tls.certificates) shorten(report.tls.certificates->fault, kMaxTlsFaultBytes);
}

Bytes encode_host_report(const HostReport& report) {
  Writer out;
  out.u16(report.from.value);
  out.u64(report.run);
  out.u64(report.sequence);
  out.u16(static_cast<std::uint16_t>(report.problems.size()));
  for (const auto& problem : report.problems) {
    out.text16(problem.what);
    out.text16(problem.where);
    out.text16(problem.remedy);
    out.flag(problem.is_note());
    out.flag(problem.scope == ProblemScope::domain);
    if (report.with_ids) write_identity(out, problem);
    if (report.with_commands) write_commands(out, problem);
  }
  out.u32(report.omitted);
  out.u16(static_cast<std::uint16_t>(report.guests.size()));
  for (const auto& guest : report.guests) {
    out.bits(guest.guest);
    out.u64(guest.generation.value);
    out.u8(static_cast<std::uint8_t>(guest.state));
  }
  out.u16(static_cast<std::uint16_t>(report.observations.size()));
  for (const auto& seen : report.observations) {
    out.u16(seen.host.value);
    out.u8(static_cast<std::uint8_t>(seen.sign));
  }
  write_tls_report(out, report.tls);
  write_health_summary(out, report.health);
  if (report.with_commands) {
    out.u16(static_cast<std::uint16_t>(report.unprotected.size()));
    for (const auto& name : report.unprotected) out.text16(name);
  }
  return out.take();
}

HostReport read_host_report(Reader& in, Level first_level) {
  constexpr std::size_t kLeastProblemBytes = 8;
  constexpr std::size_t kGuestBytes = 25;
  constexpr std::size_t kObservationBytes = 3;
  HostReport report;
  report.with_ids = first_level >= kThirdLevel;
  report.with_commands = first_level >= kFourthLevel;
  report.from = HostId{in.u16()};
  report.run = in.u64();
  report.sequence = in.u64();
  report.problems.resize(in.count16(kMaxReportedProblems, kLeastProblemBytes));
  std::size_t bytes = 0;
  for (auto& problem : report.problems) {
    problem.what = in.text16(kMaxProblemTextBytes);
    problem.where = in.text16(kMaxProblemTextBytes);
    problem.remedy = in.text16(kMaxProblemTextBytes);
    problem.severity = in.flag() ? ProblemSeverity::note : ProblemSeverity::warning;
    problem.scope = in.flag() ? ProblemScope::domain : ProblemScope::host;
    if (report.with_ids) read_identity(in, problem);
    if (report.with_commands) read_commands(in, problem);
    bytes += text_bytes(problem, report);
  }
  report.omitted = in.u32();
  report.guests.resize(in.count16(kMaxReportedGuests, kGuestBytes));
  for (auto& guest : report.guests) {
    guest.guest = GuestId{in.bits()};
    guest.generation = Generation{in.u64()};
    guest.state = in.enumeration(RunState::hung);
  }
  report.observations.resize(in.count16(kMaxObservations, kObservationBytes));
  for (auto& seen : report.observations) {
    seen.host = HostId{in.u16()};
    seen.sign = in.enumeration(Sign::no_report);
  }
  report.tls = read_tls_report(in);
  report.health = read_health_summary(in);
  if (report.with_commands)
    report.unprotected.resize(in.count16(kMaxReportedTextBytes, sizeof(std::uint16_t)));
  for (auto& name : report.unprotected) {
    name = in.text16(kMaxProblemTextBytes);
    bytes += name_bytes(name);
  }
  if (bytes > kMaxReportedTextBytes) in.fail();
  return report;
}

}  // namespace wardom::wire
