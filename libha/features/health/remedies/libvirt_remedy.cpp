#include "libha/features/health/remedies/libvirt_remedy.hpp"

#include <thread>
#include <utility>
#include <vector>

#include "libha/base/proc/process.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/features/health/remedies/libvirt_jobs.hpp"
#include "libha/features/health/remedies/restart_log.hpp"
#include "libha/features/health/remedies/stuck_threads.hpp"

namespace wardom::health {
namespace {

struct WatchedProcess {
  std::string name;
  int pid{0};
  BlockedThreads blocked{};
};

char process_state_of(int pid, const std::string& proc) {
  return proc::stat_of(pid, proc).value_or(proc::ProcessStat{}).state;
}

}  // namespace

LibvirtRemedy::LibvirtRemedy(const Config::Health& policy, std::filesystem::path restarts_file,
                             LibvirtPlaces places)
    : mode_(policy.mode),
      restart_after_(policy.restart_libvirt_after),
      restarts_file_(std::move(restarts_file)),
      places_(std::move(places)) {}

void LibvirtRemedy::step(RemedyContext& context) {
  const auto heard = context.heard();
  if (!heard || !heard->guidance.libvirt_silent) {
    silence_.reset();
    failed_.reset();
    return context.set_troubles({});
  }
  // libvirtd may have answered since an earlier guidance.
  if (std::exchange(last_heard_, heard->at) == heard->at) return;
  const auto unit = find_libvirt_unit(places_.systemctl);
  const auto silent_for = silence_.observe(unit.main_pid, heard->at);
  const auto trouble =
      silent_for < restart_after_ ? failed_ : restart_if_allowed(context, unit, silent_for);
  context.set_troubles(trouble ? std::vector{*trouble} : std::vector<Trouble>{});
}

std::optional<Trouble> LibvirtRemedy::restart_if_allowed(RemedyContext& context,
                                                         const LibvirtUnit& unit,
                                                         Duration silent_for) {
  auto barred = unit.barred.empty() ? hang_behind(unit) : unit.barred;
  // That took a while: what can change is looked at last.
  const auto heard = context.heard();
  if (!heard || !heard->guidance.libvirt_silent) return std::nullopt;
  if (barred.empty()) barred = heard->guidance.restart_barred;
  if (barred.empty()) barred = job_in_progress();
  auto restarts = recent_restarts(read_restarts(restarts_file_), context.wall_time());
  RestartFacts facts{unit.daemon, mode_, heard->guidance.armed, barred, restarts.size()};
  if (auto objection = objection_to_restart(facts)) return objection;

  restarts.push_back(context.wall_time());
  if (const auto written = write_restarts(restarts_file_, restarts); !written) {
    facts.barred = "its restarts cannot be counted: " + written.error().message;
    return objection_to_restart(facts);
  }
  silence_.reset();
  failed_.reset();
  if (const auto restarted = restart_libvirt_unit(places_.systemctl, unit); !restarted) {
    failed_ = {"the restart of " + unit.daemon + " has failed: " + restarted.error().message,
               "see `systemctl status " + unit.daemon + "`, and start it"};
    context.add_action(failed_->what);
    return failed_;
  }
  const auto seconds = std::chrono::floor<std::chrono::seconds>(silent_for);
  context.add_action("restarted " + unit.daemon + ", which had not answered for " +
                     wardom::to_text(seconds) + " (restart " + std::to_string(restarts.size()) +
                     " of at most " + std::to_string(kMaxLibvirtRestarts) + " within a day)");
  return std::nullopt;
}

// The next libvirtd would wait for the same storage or the same QEMU.
std::string LibvirtRemedy::hang_behind(const LibvirtUnit& unit) const {
  const char state = process_state_of(unit.main_pid, places_.proc);
  if (state == proc::ProcessStat{}.state)
    return "its process " + std::to_string(unit.main_pid) + " is not seen in " + places_.proc;
  if (state == 't') return "a debugger holds it";
  std::vector<WatchedProcess> watched{{"it", unit.main_pid}};
  if (state != 'T') {  // one that is stopped waits for nobody
    for (const int child : children_of(unit.main_pid, places_.proc))
      watched.push_back({"its child process " + std::to_string(child), child});
    if (const auto guests = read_guest_statuses(places_.status_dir))
      for (const auto& guest : guests.value()) {
        watched.push_back({"the QEMU of " + guest.name, guest.pid});
        if (const char qemu = process_state_of(guest.pid, places_.proc); qemu == 'T' || qemu == 't')
          return watched.back().name + " is stopped, for which it may wait";
      }
  }
  for (auto& process : watched) process.blocked = blocked_threads_of(process.pid, places_.proc);
  std::erase_if(watched, [](const auto& process) { return process.blocked.empty(); });
  if (!watched.empty()) std::this_thread::sleep_for(places_.stuck_after);
  for (const auto& process : watched)
    if (has_stuck_thread(process.blocked, blocked_threads_of(process.pid, places_.proc)))
      return process.name + " hangs in the kernel, most likely on storage";
  return {};
}

std::string LibvirtRemedy::job_in_progress() const {
  const auto guests = read_guest_statuses(places_.status_dir);
  if (!guests) return guests.error().message + ", so that a job may be in progress";
  for (const auto& guest : guests.value())
    if (!guest.job.empty()) return guest.name + " " + guest.job;
  return {};
}

}  // namespace wardom::health
