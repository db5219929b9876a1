// How far `host update` has come, in a file of the host where it was typed: so that it can be run
// again, and goes on after that host's own reboot.
#pragma once

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/base/json/mapping.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::host_admin {

// What is to be done next.
BOOST_DEFINE_ENUM_CLASS(UpdateStage, waiting, emptying, running, rebooting, checking, returning,
                        done)

struct HostUpdate {
  std::string name;
  UpdateStage stage{UpdateStage::waiting};
  bool was_in_maintenance{false};           // before the update, and stays so
  bool ends_standby{false};                 // the update has put it into Pacemaker's standby
  std::string boot_id{};                    // before its reboot
  std::vector<std::string> known_faults{};  // that its doctor found before
  std::string trial_type{};                 // of the trial guest that it could run before
  bool skipped{false};                      // it has needed nothing
  std::string kernel_before{};
  std::string kernel_after{};
  std::vector<std::string> in_place{};      // guests that can run nowhere else
  std::vector<std::string> stopped{};       // those of them that were stopped for its reboot
  std::vector<std::string> ceph_daemons{};  // that ran there before
  std::vector<std::string> noout{};         // its OSDs, for which the update has set that flag
  std::string maintenance_by{};             // of the one in which it was emptied; empty: not known
};
BOOST_DESCRIBE_STRUCT(HostUpdate, (),
                      (name, stage, was_in_maintenance, ends_standby, boot_id, known_faults,
                       trial_type, skipped, kernel_before, kernel_after, in_place, stopped,
                       ceph_daemons, noout, maintenance_by))
// An older release may have begun the update that installs this one.
inline void json_keys(mapping::Keys<HostUpdate>& keys) {
  keys.may_lack().require(&HostUpdate::name, &HostUpdate::stage);
}

// What is done with each host. The commands are for sh; empty: none.
struct UpdateJob {
  std::string command{};
  bool reboot{false};
  bool reboot_if_needed{false};
  std::string condition{};
  std::string before{};
  std::string after{};
  bool restart{false};  // as for `host maintenance on`
  bool stop_unprotected{false};
  bool stop_in_place{false};

  [[nodiscard]] bool may_reboot() const { return reboot || reboot_if_needed; }
};
BOOST_DESCRIBE_STRUCT(UpdateJob, (),
                      (command, reboot, reboot_if_needed, condition, before, after, restart,
                       stop_unprotected, stop_in_place))

struct UpdateRecord : UpdateJob {
  std::int64_t timeout_s{0};
  std::vector<HostUpdate> hosts{};
  std::string error{};  // at which it has stopped
  std::string by{};

  [[nodiscard]] bool is_complete() const;
};
BOOST_DESCRIBE_STRUCT(UpdateRecord, (UpdateJob), (timeout_s, hosts, error, by))
inline void json_keys(mapping::Keys<UpdateRecord>& keys) {
  keys.may_lack().require(&UpdateRecord::hosts, &UpdateRecord::timeout_s);
}

// nullopt: there is none that this release can read.
std::optional<UpdateRecord> load_update();
// It was stored within a day. After that the same command may bring newer packages.
bool is_update_recent();
// It has not ended, and no process goes on with it, now or after a boot.
bool was_interrupted(const UpdateRecord& record);
Result<void> store_update(const UpdateRecord& record);
// Whether wardom-update.service is to go on with it at the next boot.
Result<void> resume_update_at_boot(bool resumes);

}  // namespace wardom::host_admin
