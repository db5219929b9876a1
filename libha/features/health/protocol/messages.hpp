// What wardom-health and wardomd say to each other. wardom-health sends the request "health-report"
// to the control socket after each round; the answer's result is a Guidance. wardomd never waits
// for wardom-health.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/health/sample.hpp"
#include "libha/core/model/health.hpp"

namespace wardom::health {

inline constexpr std::size_t kMaxSources = 32;
inline constexpr std::size_t kMaxTroubles = 16;
inline constexpr std::size_t kMaxActions = 16;
inline constexpr std::size_t kMaxGuestLoads = 1024;

struct SourceState {
  std::string name{};
  enum class Is : std::uint8_t { pending, ok, absent, failed } is{Is::pending};
  std::string why{};          // of absent and failed, or the last piece that was rejected
  std::uint64_t parts{0};     // in its last sample
  std::uint64_t failures{0};  // readings, since wardom-health started
  std::uint64_t rejected{0};  // pieces of input, since then
  friend bool operator==(const SourceState&, const SourceState&) = default;
};

// An entry for `wardomctl status`, such as a history that cannot be written.
struct Trouble {
  std::string what{};
  std::string remedy{};
  bool note{false};  // nothing is broken
  friend bool operator==(const Trouble&, const Trouble&) = default;
};

struct Report {
  core::HostHealth health{};
  std::vector<SourceState> sources{};
  std::vector<Trouble> troubles{};
  // What wardom-health has done since the last report that was answered, such as a restart of
  // libvirtd: one sentence each, which wardomd logs, records and reports.
  std::vector<std::string> actions{};
  friend bool operator==(const Report&, const Report&) = default;
};

struct Guidance {
  core::HealthState state{core::HealthState::unknown};  // of this host; never well while ill
  bool in_force{false};
  std::string why{};
  bool armed{true};
  bool maintenance{false};
  WallTime cleared{};  // HealthView::cleared
  bool libvirt_silent{false};
  // Completes "libvirtd is not restarted while", such as "g1 migrates"; empty: nothing that
  // wardomd knows of speaks against it.
  std::string restart_barred{};
  // The source "wardomd": loss and jitter of the beats on each link, the state volume's latency.
  core::Sample sample{};
  friend bool operator==(const Guidance&, const Guidance&) = default;
};

// {"component","part","rule","basis","calls_for","what","risk","within_s","latched",...}: also what
// `wardomctl health --json` and `wardom-predict read --json` print.
boost::json::object to_json(const core::Finding& finding);
Result<core::Finding> finding_from(const boost::json::value& value);

const char* to_text(SourceState::Is is);
boost::json::object to_json(const SourceState& source);

// The whole request, within the limits above: what stands first is kept.
boost::json::object report_request(const Report& report);
// Unknown keys are passed over. Error: names the key that is wrong.
Result<Report> report_from(const boost::json::object& request);

boost::json::object to_json(const Guidance& guidance);
Result<Guidance> guidance_from(const boost::json::value& result);

}  // namespace wardom::health
