// One thing that people are told of, as its receivers get it, and as the queue keeps it. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <string_view>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::report {

struct Report {
  Bits128 id;  // a receiver takes each once: two deciders in turn may tell the same
  WallTime at;
  std::string event;     // as core::to_text(core::Event) says
  std::string severity;  // "notice", "warning" or "error"
  std::string cluster;
  std::string domain;
  std::string teller;  // the host whose report this is
  std::string host;    // empty: about no host
  std::string guest;   // its name; empty: about no guest
  GuestId guest_id;
  RecoveryId recovery;  // `wardomctl timeline` shows it; zero: none
  std::string text;
  friend bool operator==(const Report&, const Report&) = default;
};

// "2026-12-18T15:04:05.007Z", as RFC 3339 has it.
std::string utc(WallTime at);

// The body that a webhook gets. At most wire::kMaxReportBytes: a longer text is cut.
std::string to_json(const Report& report);
// Error: not a report. What a later release has added is passed over.
Result<Report> from_json(std::string_view text);

// One line: "Wardom lab: n1: host-dead".
std::string headline(const Report& report);
// All of it, for people.
std::string letter(const Report& report);

}  // namespace wardom::report
