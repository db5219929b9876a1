// The files, units and daemons of the host on which a step of a push runs.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/admin/push/domain_state.hpp"
#include "libha/admin/setup/host/files.hpp"
#include "libha/control/client/call.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::push {

inline constexpr const char* kKeeperUnit = "wardom-keeper";
inline constexpr const char* kHealthUnit = "wardom-health";
inline constexpr const char* kDaemonUnit = "wardomd";
inline constexpr std::chrono::seconds kAnswerTimeout{15};

// nullopt: it cannot be read, or is larger than a wardom.toml may be.
std::optional<std::string> content_of(const std::string& path);

struct FileFacts {
  unsigned mode{0};
  std::int64_t written_ns{0};  // since 1970
};
std::optional<FileFacts> facts_of(const std::string& path);

// Of the quorum device in corosync.conf: for so long a vote outlives its daemon.
std::chrono::milliseconds vote_timeout();

using setup::running_copy;

std::vector<std::uint32_t> corosync_node_ids();
RingMembers corosync_ring();

Result<std::set<std::string>> active_units();
Result<void> restart_unit(const std::string& unit, Duration timeout);

// Error: wardomd does not answer.
template <class Command>
Result<typename Command::Reply> ask_daemon() {
  auto answer = control::call<Command>(control::kDefaultSocket, {}, kAnswerTimeout);
  if (!answer.reply) return failure(answer.error);
  return std::move(*answer.reply);
}
bool daemon_listens();
// with_activity: also the recoveries and migrations.
Result<DomainState> read_domain_state(bool with_activity);

}  // namespace wardom::push
