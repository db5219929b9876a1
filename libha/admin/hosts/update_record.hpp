// How far `host update` has come, in a file of the host where it was typed: so that it can be run
// again, and goes on after that host's own reboot.
#pragma once

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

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
};
BOOST_DESCRIBE_STRUCT(HostUpdate, (),
                      (name, stage, was_in_maintenance, ends_standby, boot_id, known_faults))

struct UpdateRecord {
  std::string command;
  bool reboot{false};
  std::int64_t timeout_s{0};
  std::vector<HostUpdate> hosts{};
  std::string error{};  // at which it has stopped

  [[nodiscard]] bool is_complete() const;
};
BOOST_DESCRIBE_STRUCT(UpdateRecord, (), (command, reboot, timeout_s, hosts, error))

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
