// A recovery as people are told it: its steps with what its host has recorded around it, its cause,
// and how long each guest was down. Pure, so hosts with the same steps tell the same.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/api/timeline.hpp"
#include "libha/features/timeline/history/incident_cause.hpp"
#include "libha/runtime/record_book.hpp"

namespace wardom::history {

using Bound = api::DownBound;

struct DownSince {
  WallTime at;
  Bound bound{Bound::at_least};
  const char* what{""};  // "its host's last sign of life"
};

struct Outage {
  GuestId guest;
  HostId to;
  const char* result{"assigned"};
  DownSince since;
  std::optional<WallTime> until;  // its QEMU runs again

  // Its stop was called off.
  [[nodiscard]] bool stays() const { return std::string_view(result) == "stays"; }
  // Not negative, whatever the hosts' clocks say.
  [[nodiscard]] std::optional<std::int64_t> down_ms() const;
  // "was down for at most 2.1 s"
  [[nodiscard]] std::string down_text() const;
};

struct Incident {
  HostId host;
  std::string proof{"none"};
  IncidentCause cause{IncidentCause::unknown};
  Steps steps;  // by time; they point into the book
  std::vector<Outage> guests;

  [[nodiscard]] WallTime first_sign() const {
    return steps.empty() ? WallTime{} : steps.front()->at;
  }
};

Incident incident_of(const runtime::RecordBook& book, const runtime::Recovery& recovery);

// The names of those that went down with the host, each once.
std::vector<std::string> unprotected_guests(const runtime::Recovery& recovery);
// For people, of one of these.
std::string unprotected_text(const std::string& name);

// From when on the step's delay counts: the guest's last sign for `running`, else the host's.
WallTime counted_from(const runtime::RecordBook& book, const wire::StepMessage& step);

}  // namespace wardom::history
