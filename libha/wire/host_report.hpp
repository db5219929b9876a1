// What only one host knows, for `status` on the others: a ring message of format level 2. For
// people alone, except for `tls`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/level.hpp"
#include "libha/wire/bytes.hpp"
#include "libha/wire/health_summary.hpp"
#include "libha/wire/shown_problem.hpp"
#include "libha/wire/tls_report.hpp"

namespace wardom::wire {

// Together they fit one ring message.
inline constexpr std::size_t kMaxProblemTextBytes = 2000;  // each of what, where and remedy
inline constexpr std::size_t kMaxReportedProblems = 256;
inline constexpr std::size_t kMaxReportedTextBytes = 22 * 1024;  // of all problems
inline constexpr std::size_t kMaxReportedGuests = 1024;
inline constexpr std::size_t kMaxObservations = 1024;

enum class RunState : std::uint8_t { stopped, running, paused, io_error, crashed, unknown, hung };

struct GuestRunState {
  GuestId guest;
  Generation generation;
  RunState state{RunState::unknown};
  friend bool operator==(const GuestRunState&, const GuestRunState&) = default;
};

enum class Sign : std::uint8_t {
  power_on,  // as its BMC reads
  power_off,
  mgmt_flaps,  // between it and the observer
  storage_flaps,
  mgmt_lossy,
  storage_lossy,
  crashes,    // its wardomd, again and again
  no_report,  // the observer lacks its report, and asks for it
};

// What the reporting host sees of another one.
struct Observation {
  HostId host;
  Sign sign{Sign::power_on};
  friend bool operator==(const Observation&, const Observation&) = default;
};

struct HostReport {
  HostId from;
  std::uint64_t run{0};                  // of the sender's wardomd, as in its beats
  std::uint64_t sequence{0};             // grows within a run
  std::vector<ShownProblem> problems{};  // of the scopes `host` and `domain`
  std::uint32_t omitted{0};              // problems of the scope `host` that did not fit
  std::vector<GuestRunState> guests{};   // only those that are not as the sender's table wants
  std::vector<Observation> observations{};
  TlsReport tls{};
  HealthSummary health{};
  bool with_ids{false};  // format level 3: its problems have more than their words
  // Format level 4: they have their commands too, and the running guests that are not protected
  // are named. Those share kMaxReportedTextBytes with the problems.
  bool with_commands{false};
  std::vector<std::string> unprotected{};
  friend bool operator==(const HostReport&, const HostReport&) = default;
};

// Cuts it down to the limits above; what stands first is kept.
void fit(HostReport& report);
// Of a report within the limits.
Bytes encode_host_report(const HostReport& report);
HostReport read_host_report(Reader& in, Level first_level);

}  // namespace wardom::wire
