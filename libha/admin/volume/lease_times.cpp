#include "libha/admin/volume/lease_times.hpp"

#include <sys/vfs.h>

#include <chrono>

#include "libha/admin/volume/describe.hpp"

namespace wardom::volume_admin {
namespace {

constexpr long kNfsMagic = 0x6969;  // statfs(2), NFS_SUPER_MAGIC
constexpr std::uint32_t kBlockLateMs = 10'000;
constexpr std::uint32_t kNfsLateMs = 30'000;

}  // namespace

void set_lease_times(Geometry& geometry, Profile profile) {
  const auto timing = timing_of(profile);
  geometry.t_f_ms = static_cast<std::uint32_t>(whole_ms(timing.feed_window));
  geometry.w_ms = static_cast<std::uint32_t>(whole_ms(timing.watchdog));
}

std::uint32_t default_late_ms(const std::string& path) {
  struct statfs fs{};
  // A file that does not exist yet will be on its directory's file system.
  const auto slash = path.find_last_of('/');
  const auto directory = slash == std::string::npos ? std::string(".") : path.substr(0, slash + 1);
  if (::statfs(path.c_str(), &fs) != 0 && ::statfs(directory.c_str(), &fs) != 0)
    return kBlockLateMs;
  return fs.f_type == kNfsMagic ? kNfsLateMs : kBlockLateMs;
}

std::uint32_t network_late_ms(const std::string& path) {
  const auto late = default_late_ms(path);
  return late > kBlockLateMs ? late : 0;
}

Outcome<ChangeResult> change_lease_times(VolumeChange& change, const LeaseTimesRequest& request) {
  const auto found = change.found();
  const std::string profile = request.profile ? to_text(*request.profile) : "";
  change.set_audit_profile(profile);
  auto to = change.geometry();
  if (request.profile) set_lease_times(to, *request.profile);
  if (request.l_late_ms) to.l_late_ms = *request.l_late_ms;
  if (request.l_late_after_off_ms) to.l_late_after_off_ms = *request.l_late_after_off_ms;
  const Duration new_t_f = std::chrono::milliseconds{to.t_f_ms};
  if (found.use == VolumeUse::moved || found.use == VolumeUse::incoming)
    return refused(change.path() + ": " + describe_use(found) + "; name the one that is in use");
  if (found.use == VolumeUse::in_use && to == change.geometry()) {
    change.report(change.path() + (request.profile ? ": has the profile " + profile + " already"
                                                   : ": has this L_late already"));
    return change.result(ChangeEnd::unchanged);
  }
  if (request.profile && new_t_f <= 8 * request.configured.disk_interval)
    return refused(request.config_path + ": timing.disk_interval is " +
                   to_text(request.configured.disk_interval) + ", and with the profile " + profile +
                   " it must be below T_F/8 = " + to_text(new_t_f / 8) +
                   "; set timing.profile there first, on all hosts, and restart wardom-keeper");
  if (found.use == VolumeUse::held)
    if (auto step = change.undo_interrupted(); !step) return step.error();
  if (auto step = change.check_cells(to); !step) return step.error();
  if (auto step = change.check_hosts(/*for_planned_hold=*/false); !step) return step.error();
  const auto held = new_held_state("");
  if (auto step = change.begin(held); !step) return step.error();
  if (auto step = change.commit({to, {}}); !step) return step.error();
  change.finish(held, "is done", change.volume(), to.t_f_ms);
  if (request.profile && request.configured.feed_window != new_t_f)
    change.report(
        request.config_path + ": timing.profile is another one. Set it to \"" + profile +
        "\" on all hosts and restart wardom-keeper and wardomd there: until then no silence "
        "proves a host dead");
  return change.result(ChangeEnd::changed);
}

}  // namespace wardom::volume_admin
