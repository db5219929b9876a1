#include "libha/features/reports/report_desk.hpp"

#include <random>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/core/model/severity_text.hpp"

namespace wardom::daemon {
namespace {

constexpr std::chrono::seconds kTroublePatience{30};

Bits128 drawn() {
  std::random_device device;
  Bits128 bits;
  for (auto& byte : bits.bytes) byte = static_cast<std::uint8_t>(device());
  return bits;
}

// Whoever tells that of this boot gives it the same one.
Bits128 id_of(core::Event event, const Incarnation& boot) {
  if (boot.is_none()) return drawn();
  Bits128 id = boot.id;
  id.bytes.front() ^= static_cast<std::uint8_t>(event);
  return id;
}

}  // namespace

report::Report ReportDesk::new_report(core::Event event, core::Severity severity,
                                      WallTime at) const {
  report::Report report;
  report.id = drawn();
  report.at = at;
  report.event = core::to_text(event);
  report.severity = to_text(severity);
  report.cluster = config_.cluster.name;
  report.domain = config_.find_domain(self_.domain)->name;
  report.teller = self_.name;
  return report;
}

void ReportDesk::on_note(const core::Note& note, WallTime at, const Names& names) {
  if (note.event == core::Event::none) return;
  auto report = new_report(note.event, note.severity, at);
  report.id = id_of(note.event, note.boot);
  if (note.host != kNoHost) report.host = names.host_text(note.host);
  if (!note.guest.is_zero()) report.guest = names.guest(note.guest);
  report.guest_id = note.guest;
  report.recovery = note.recovery;
  report.text = names.in_text(note.text);
  reporter_.add(report);
}

void ReportDesk::test(const Call<api::TestReports>& call) {
  if (config_.reports.empty())
    return call.fail(kUsage, "wardom.toml names nobody who is told: add a [[report]]");
  auto report = new_report(core::Event::test, core::Severity::notice, wall_());
  report.host = self_.name;
  const auto asker = api::envelope_of(call.line).by;
  report.text = "A test by " + asker + " on " + self_.name + ": nothing happened.";
  reporter_.add(report);
  call.reply({to_hex(report.id)});
}

void ReportDesk::list(const Call<api::ListReports>& call) const {
  api::ReportSinks shown;
  for (const auto& view : reporter_.views())
    shown.sinks.push_back(
        {view.sink, view.waiting, view.delivered, view.lost, view.failing, view.why});
  if (const auto id = parse_bits(call.request.id)) shown.waits_for = reporter_.waits_for(*id);
  call.reply(shown);
}

void ReportDesk::add_problems(std::vector<core::Problem>& list) const {
  const auto self = core::about(self_.id);
  for (const auto& view : reporter_.views()) {
    if (view.failing && *view.failing >= kTroublePatience)
      list.push_back({"reports-not-delivered"_problem,
                      self,
                      {{"sink", view.sink},
                       {"seconds", view.failing->count() / 1000},
                       {"waiting", view.waiting},
                       {"why", core::Phrase{view.why, false}}}});
    for (const auto& [host, why] : view.ignored)
      list.push_back(
          {"reports-ignored"_problem, self, {{"sink", view.sink}, {"name", host}, {"why", why}}});
  }
}

}  // namespace wardom::daemon
