// What Pacemaker's resource and alert agents ask of wardomd.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/api/command.hpp"

namespace wardom::api {

// An agent asks again if its own deadline is later.
inline constexpr Milliseconds kLongestAgentWait = std::chrono::seconds{50};

struct ResourceStart {
  std::string guest{};
  Milliseconds patience_ms{kLongestAgentWait};
  std::string xml{};        // that it has from now on; empty: as it is recorded
  std::string isolation{};  // the resource's parameter, unchecked
  std::vector<std::string> waive{};
};
BOOST_DESCRIBE_STRUCT(ResourceStart, (), (guest, patience_ms, xml, isolation, waive))
inline void json_keys(mapping::Keys<ResourceStart>& keys) {
  keys.may_lack()
      .omit_default(&ResourceStart::xml, &ResourceStart::isolation)
      .limit({0, kLongestAgentWait.count()}, &ResourceStart::patience_ms);
}
struct StartResource : Command<ResourceStart, Done> {
  static constexpr std::string_view kName = "guest-start";
};

struct ResourceStop {
  std::string guest{};
  Milliseconds shutdown_ms{};
  Milliseconds patience_ms{kLongestAgentWait};
};
BOOST_DESCRIBE_STRUCT(ResourceStop, (), (guest, shutdown_ms, patience_ms))
inline void json_keys(mapping::Keys<ResourceStop>& keys) {
  keys.may_lack()
      .limit({0, kHourMs}, &ResourceStop::shutdown_ms)
      .limit({0, kLongestAgentWait.count()}, &ResourceStop::patience_ms);
}
struct StopResource : Command<ResourceStop, Done> {
  static constexpr std::string_view kName = "guest-stop";
};

struct GuardReport {
  bool runs{false};  // Pacemaker has HostGuard run on this host
};
BOOST_DESCRIBE_STRUCT(GuardReport, (), (runs))
// At each change, and by a monitor that finds a daemon which does not know.
struct ReportGuard : Command<GuardReport, Done> {
  static constexpr std::string_view kName = "guard";
};

BOOST_DEFINE_ENUM_CLASS(AlertKind, node, fencing, resource)
// Named as Pacemaker's CRM_alert_* variables.
struct AlertReport {
  AlertKind kind{AlertKind::node};
  std::string node{};
  std::string desc{};
  std::string task{};
  std::string rsc{};
  std::optional<std::int64_t> nodeid{};
  std::optional<std::int64_t> rc{};
  std::optional<std::int64_t> target_rc{};
  std::optional<std::int64_t> interval{};
  std::optional<std::int64_t> at_ms{};
};
BOOST_DESCRIBE_STRUCT(AlertReport, (),
                      (kind, node, desc, task, rsc, nodeid, rc, target_rc, interval, at_ms))
inline void json_keys(mapping::Keys<AlertReport>& keys) {
  keys.omit_default().require(&AlertReport::kind);
}
struct ReportAlert : Command<AlertReport, Done> {
  static constexpr std::string_view kName = "pacemaker-alert";
};

using PacemakerCommands = std::tuple<StartResource, StopResource, ReportGuard, ReportAlert>;

}  // namespace wardom::api
