#include "libha/admin/push/local_host.hpp"

#include <sys/stat.h>

#include <boost/outcome/try.hpp>
#include <ratio>
#include <sstream>
#include <utility>

#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/adapters/cluster/corosync_conf/device_section.hpp"
#include "libha/admin/doctor/probes.hpp"
#include "libha/admin/remote/failure.hpp"
#include "libha/base/proc/child.hpp"

namespace wardom::push {

std::optional<std::string> content_of(const std::string& path) {
  auto text = read_config_file(path);
  if (!text) return std::nullopt;
  return std::move(text).value();
}

std::optional<FileFacts> facts_of(const std::string& path) {
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0) return std::nullopt;
  return FileFacts{file.st_mode & ACCESSPERMS,
                   file.st_mtim.tv_sec * std::int64_t{std::nano::den} + file.st_mtim.tv_nsec};
}

std::chrono::milliseconds vote_timeout() {
  unsigned timeout_ms = corosync_conf::DeviceTimes{}.timeout_ms;
  const auto read =
      corosync_conf::device_section(content_of(corosync_conf::kCorosyncConf).value_or(""));
  if (read)
    if (const auto& device = read.value()) timeout_ms = device->timeout_ms.value_or(timeout_ms);
  return std::chrono::milliseconds{timeout_ms};
}

std::vector<std::uint32_t> corosync_node_ids() {
  const auto ids = corosync_conf::node_ids(content_of(corosync_conf::kCorosyncConf).value_or(""));
  return ids ? ids.value() : std::vector<std::uint32_t>{};
}

RingMembers corosync_ring() {
  const auto ring = doctor::probe_ring(kAnswerTimeout, false);
  if (!ring.error.empty()) return {corosync_node_ids()};
  RingMembers members{{}, ring.joined};
  for (const auto& node : ring.nodes) members.nodes.push_back(node.id);
  return members;
}

Result<std::set<std::string>> active_units() {
  const auto ran =
      proc::run_child({"systemctl", "is-active", kKeeperUnit, kHealthUnit, kDaemonUnit},
                      kAnswerTimeout, {}, {.separate_errors = true});
  std::istringstream states(ran.said);
  std::set<std::string> active;
  for (const char* unit : {kKeeperUnit, kHealthUnit, kDaemonUnit}) {
    std::string state;
    if (!(states >> state))
      return failure("systemctl does not tell which units run (" + remote::last_words(ran.errors) +
                     "); without systemd, copy the file and restart the daemons by hand");
    if (state == "active") active.insert(unit);
  }
  return active;
}

Result<void> restart_unit(const std::string& unit, Duration timeout) {
  const auto ran = proc::run_child({"systemctl", "restart", unit + ".service"},
                                   std::chrono::ceil<std::chrono::milliseconds>(timeout));
  if (ran.code == 0) return success();
  return failure(unit + " does not start (" +
                 (ran.timed_out ? "timeout" : remote::last_words(ran.said)) + ")");
}

bool daemon_listens() {
  return control::call<api::GetHostHere>(control::kDefaultSocket, {}, kAnswerTimeout).heard !=
         control::Heard::nobody;
}

Result<DomainState> read_domain_state(bool with_activity) {
  DomainState state;
  if (with_activity) {
    BOOST_OUTCOME_TRY(state.migrations, ask_daemon<api::ListMigrations>());
    BOOST_OUTCOME_TRY(state.recoveries, ask_daemon<api::ListRecoveries>());
  }
  BOOST_OUTCOME_TRY(state.here, ask_daemon<api::GetHostHere>());
  // The status last: it is the newest when a restart is decided by it.
  BOOST_OUTCOME_TRY(state.status, ask_daemon<api::GetStatus>());
  return state;
}

}  // namespace wardom::push
