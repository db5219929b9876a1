#include "libha/admin/setup/host/services.hpp"

#include <cstring>
#include <filesystem>
#include <functional>
#include <thread>
#include <vector>

#include "libha/admin/setup/cluster.hpp"
#include "libha/admin/setup/host/facts.hpp"
#include "libha/admin/setup/host/files.hpp"
#include "libha/admin/setup/host/volume.hpp"
#include "libha/admin/setup/volume_rules.hpp"
#include "libha/api/migration_tls.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/text/firewall.hpp"
#include "libha/config/config.hpp"
#include "libha/control/client/call.hpp"

namespace wardom::setup {
namespace {

constexpr std::chrono::seconds kProgramTimeout{240};
constexpr std::chrono::seconds kSettlesWithin{120};
constexpr std::chrono::seconds kDaemonTimeout{10};
constexpr std::chrono::milliseconds kSettlePoll{200};

Result<void> run_program(const std::vector<std::string>& command) {
  auto ran = proc::run_child(command, kProgramTimeout);
  if (ran.code == 0) return success();
  while (ran.said.ends_with('\n')) ran.said.pop_back();
  auto words = command;
  words.front() = std::filesystem::path(words.front()).filename();
  return failure("`" + joined(words, " ") + "` " +
                 (ran.timed_out ? "does not end"
                  : ran.start_error != 0
                      ? std::string("cannot be run: ") + std::strerror(ran.start_error)
                      : "fails: " + ran.said));
}

Result<void> systemctl(const char* verb, std::vector<std::string> words) {
  words.insert(words.begin(), {"systemctl", verb});
  return run_program(words);
}

// `what_is_missing` returns nothing once the wait is over.
Result<void> await(const std::function<std::string()>& what_is_missing) {
  const auto until = std::chrono::steady_clock::now() + kSettlesWithin;
  while (true) {
    const auto missing = what_is_missing();
    if (missing.empty()) return success();
    if (std::chrono::steady_clock::now() >= until)
      return failure("after " + std::to_string(kSettlesWithin.count()) + " s: " + missing +
                     "; `wardomctl doctor` there says more");
    std::this_thread::sleep_for(kSettlePoll);
  }
}

// Empty: the domain is whole.
std::string why_not_whole(std::uint16_t beat_port) {
  const auto status = control::call<api::GetStatus>(control::kDefaultSocket, {}, kDaemonTimeout);
  if (!status.reply) return status.error;
  std::vector<std::string> missing;
  bool unheard = false;
  for (const auto& host : status.reply->hosts) {
    unheard = unheard || host.links.mgmt != api::LinkState::up ||
              host.links.storage != api::LinkState::up;
    if (!api::is_alive_or_in_maintenance(host.state))
      missing.push_back(host.name + " is " + api::word_of(host.state));
    else if (host.state == api::HostState::alive && host.disk != api::DiskState::ok)
      missing.push_back(host.name +
                        " is not seen on the state volume, of which it may have a copy");
  }
  if (!missing.empty())
    return joined(missing) +
           (unheard ? "; if the networks work, " + open_beat_port_text(beat_port) : "");
  if (!status.reply->decider) return "no host decides";
  const auto ring = control::call<api::GetKeyStatus>(control::kDefaultSocket, {}, kDaemonTimeout);
  if (!ring.reply) return ring.error;
  for (const auto& host : ring.reply->hosts)
    if (!host.in_ring) missing.push_back(host.name);
  return missing.empty() ? ""
                         : "corosync's ring lacks " + joined(missing) +
                               ", perhaps for a firewall or another /etc/corosync/authkey";
}

// A new domain begins at format level 1, and tls-setup needs level 2.
std::string why_no_certificates_yet() {
  const auto answer = control::call<api::ListTlsHosts>(control::kDefaultSocket, {}, kDaemonTimeout);
  if (!answer.reply) return answer.error;
  for (const auto& host : answer.reply->hosts)
    if (!host.unreachable.empty()) return host.name + ": " + host.unreachable;
  return {};
}

}  // namespace

Result<void> disable_pacemaker() {
  const auto facts = host_facts({});
  if (!facts) return facts.error();
  if (facts.value().has_resources || !facts.value().ring_user.empty())
    return failure("Pacemaker is in use by now, and stays");
  return systemctl("disable", {"--now", unit::kPacemaker});
}

Result<void> check_pacemaker_is_stopped() {
  const auto facts = host_facts({});
  if (!facts) return facts.error();
  if (runs_pacemaker(facts.value())) return failure(kPacemakerNeedsDevice);
  return success();
}

Result<void> start_corosync(bool may_restart) {
  const auto facts = host_facts({});
  if (!facts) return facts.error();
  const bool restarts = facts.value().corosync == CorosyncState::outdated;
  if (const auto why = why_corosync_must_run(facts.value()); restarts && !why.empty())
    return failure("corosync runs with an old nodelist, and is not restarted while " + why);
  if (restarts && !may_restart) return failure("corosync.conf has changed since the plan was made");
  if (is_sbd_waiting(facts.value())) return failure(kSbdWouldStart);
  if (auto enabled = systemctl("enable", {unit::kCorosync}); !enabled) return enabled;
  return systemctl(restarts ? "restart" : "start", {unit::kCorosync});
}

Result<void> mask_sleep() { return systemctl("mask", {"sleep.target"}); }

Result<void> start_wardom(const StartOrder& order) {
  if (auto same = check_config_is(order.config); !same) return same;
  if (auto good = run_program({own_program(), "config", "check"}); !good) return good;
  if (auto enabled = systemctl("enable", order.units); !enabled) return enabled;
  return systemctl("start", order.units);
}

Result<void> restart_units(const StartOrder& order) {
  if (auto same = check_config_is(order.config); !same) return same;
  return systemctl("restart", order.units);
}

Result<void> await_domain(const VolumeOrder& volume) {
  if (const auto view = view_volume(volume.path); view && view.value().is_held)
    return failure(kVolumeIsHeld);
  const auto config = load_config(kDefaultConfigFile);
  if (!config) return config.error();
  return await([&] { return why_not_whole(config.value().beats.port); });
}

Result<void> set_up_quorum(bool with_device) {
  return run_program({own_program(), "quorum", with_device ? "setup" : "remove"});
}

Result<void> make_certificates(bool renews) {
  if (!renews && has_chosen_encryption()) return success();
  if (auto ready = await(why_no_certificates_yet); !ready) return ready;
  return run_program({own_program(), "migration", "tls-setup"});
}

Result<boost::json::value> run_doctor() {
  constexpr std::size_t kMaxReportBytes = 4 * 1024 * 1024;
  const auto ran =
      proc::run_child({own_program(), "doctor", "--json", "--timeout", "45"}, kProgramTimeout, {},
                      {.max_output = kMaxReportBytes, .separate_errors = true});
  auto report = parse_message(ran.said);
  if (!report.is_object()) return failure("`wardomctl doctor` gives no report; run it there");
  return boost::outcome_v2::success(std::move(report));
}

std::string own_program() {
  std::error_code error;
  const auto path = std::filesystem::canonical("/proc/self/exe", error);
  return error ? "wardomctl" : path.string();
}

}  // namespace wardom::setup
