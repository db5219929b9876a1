#include "libha/features/reports/delivery/report.hpp"

#include <boost/json.hpp>
#include <cstdio>
#include <ctime>

#include "libha/base/json/fields.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/wire/ring_messages.hpp"

namespace wardom::report {
namespace {

namespace json = boost::json;

json::value word(const std::string& text) {
  return text.empty() ? json::value(nullptr) : json::value(text);
}

json::value word(const Bits128& bits, std::string (*print)(const Bits128&)) {
  return bits.is_zero() ? json::value(nullptr) : json::value(print(bits));
}

std::string serialized(const Report& report, const std::string& text) {
  return json::serialize(json::object{{"id", to_hex(report.id)},
                                      {"event", report.event},
                                      {"severity", report.severity},
                                      {"at", utc(report.at)},
                                      {"at_ms", report.at.ms},
                                      {"cluster", report.cluster},
                                      {"domain", report.domain},
                                      {"told_by", report.teller},
                                      {"host", word(report.host)},
                                      {"guest", word(report.guest)},
                                      {"guest_uuid", word(report.guest_id, to_uuid)},
                                      {"recovery", word(report.recovery, to_hex)},
                                      {"text", text}});
}

// Half of it, and no half of a character of UTF-8.
void halve(std::string& text) { text.resize(first_bytes(text, text.size() / 2).size()); }

Bits128 bits_of(const json::object& fields, const char* key) {
  return parse_bits(text_of(fields, key)).value_or(Bits128{});
}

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
  std::string text = report.text;
  auto whole = serialized(report, text);
  while (whole.size() > wire::kMaxReportBytes && !text.empty()) {
    halve(text);
    whole = serialized(report, text);
  }
  return whole;
}

Result<Report> from_json(std::string_view text) {
  boost::system::error_code error;
  const auto value = json::parse({text.data(), text.size()}, error);
  const auto* fields = error ? nullptr : value.if_object();
  if (fields == nullptr) return failure("not a JSON object");
  Report report;
  report.id = bits_of(*fields, "id");
  const auto* at = fields->if_contains("at_ms");
  if (at != nullptr && at->is_int64()) report.at = WallTime{at->get_int64()};
  report.event = text_of(*fields, "event");
  report.severity = text_of(*fields, "severity");
  report.cluster = text_of(*fields, "cluster");
  report.domain = text_of(*fields, "domain");
  report.teller = text_of(*fields, "told_by");
  report.host = text_of(*fields, "host");
  report.guest = text_of(*fields, "guest");
  report.guest_id = GuestId{bits_of(*fields, "guest_uuid")};
  report.recovery = RecoveryId{bits_of(*fields, "recovery")};
  report.text = text_of(*fields, "text");
  if (report.id.is_zero() || report.event.empty()) return failure("a report without id or event");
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
