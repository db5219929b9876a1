#include "libha/features/reports/delivery/report.hpp"

#include <boost/json.hpp>
#include <cstdio>
#include <ctime>

#include "libha/base/json/core_values.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/wire/ring_messages.hpp"

namespace wardom::report {

BOOST_DESCRIBE_STRUCT(Report, (),
                      (id, event, severity, at, cluster, domain, teller, host, guest, guest_id,
                       recovery, text))

static void json_keys(mapping::Keys<Report>& keys) {
  keys.may_lack()
      .tolerate_wrong_values()
      .null_if_default(&Report::host, &Report::guest, &Report::guest_id, &Report::recovery)
      .derive_before(&Report::at, "at", [](const Report& report) { return utc(report.at); })
      .rename(&Report::at, "at_ms")
      .rename(&Report::teller, "told_by")
      .rename(&Report::guest_id, "guest_uuid");
}

namespace {

// Half of it, and no half of a character of UTF-8.
void halve(std::string& text) { text.resize(first_bytes(text, text.size() / 2).size()); }

}  // namespace

std::string utc(WallTime at) {
  const std::time_t seconds = at.ms / 1000;
  std::tm split{};
  ::gmtime_r(&seconds, &split);
  char day[32] = {};
  std::strftime(day, sizeof day, "%Y-%m-%dT%H:%M:%S", &split);
  char full[48] = {};
  std::snprintf(full, sizeof full, "%s.%03dZ", day, static_cast<int>(at.ms % 1000));
  return full;
}

std::string to_json(const Report& report) {
  for (auto cut = report;; halve(cut.text)) {
    auto whole = boost::json::serialize(mapping::write(cut));
    if (whole.size() <= wire::kMaxReportBytes || cut.text.empty()) return whole;
  }
}

Result<Report> from_json(std::string_view text) {
  auto report = mapping::parse<Report>(text);
  if (!report) return failure("not a JSON object");
  if (report.value().id.is_zero() || report.value().event.empty())
    return failure("a report without id or event");
  return report;
}

std::string headline(const Report& report) {
  const auto& about = report.guest.empty() ? report.host : report.guest;
  return "Wardom " + report.cluster + ": " + (about.empty() ? "" : about + ": ") + report.event;
}

std::string letter(const Report& report) {
  const auto line = [](const char* name, const std::string& value) {
    return value.empty() ? std::string() : std::string(name) + value + "\n";
  };
  return report.text + "\n\n" + line("event     ", report.event) +
         line("severity  ", report.severity) + line("host      ", report.host) +
         line("guest     ", report.guest) + line("when      ", utc(report.at)) +
         line("domain    ", report.domain + " of " + report.cluster) +
         line("told by   ", report.teller) + line("report    ", to_hex(report.id)) +
         (report.recovery.is_zero()
              ? std::string()
              : "\n`wardomctl timeline " + to_hex(report.recovery).substr(0, 12) +
                    "` shows each step of the recovery.\n");
}

}  // namespace wardom::report
