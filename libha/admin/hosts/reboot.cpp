#include "libha/admin/hosts/reboot.hpp"

#include <unistd.h>

#include <boost/outcome/try.hpp>
#include <thread>
#include <utility>

#include "libha/api/reboot_order.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::host_admin {
namespace {

constexpr const char* kRebootMark = "/var/lib/wardom/reboot.maintenance";

// On a power-off the guests stay: the other hosts may be going down too.
bool is_rebooting() {
  const auto jobs = proc::run_child({"systemctl", "list-jobs", "--no-legend", "reboot.target",
                                     "kexec.target", "soft-reboot.target"},
                                    std::chrono::seconds{20});
  return jobs.code == 0 && jobs.said.contains(".target");
}

Outcome<void> change_own_maintenance(api::MaintenanceChange change) {
  const auto changed = control::call<api::ChangeMaintenance>(
      control::kDefaultSocket, {"", change}, ctl::kProtectPatience, api::kRebootAsker);
  if (changed.reply) return success();
  return stop(kFailed, changed.error);
}

// nullopt: wardomd cannot say yet.
std::optional<api::HostDetails> own_details() {
  const auto status = view_once<api::GetStatus>();
  if (!status || lacks_volume(*status)) return std::nullopt;
  return view_once<api::ShowHost>({status->self});
}

}  // namespace

Outcome<void> leave_for_reboot() {
  const auto config = load_config(kDefaultConfigFile);
  if (!config || !config.value().reboot.migrates || !is_rebooting()) return success();
  if (!config.value().migration)
    return stop(kFailed, "no guest migrates, since wardom.toml has no [migration]");
  const auto self = own_details();
  if (!self) return stop(kFailed, "no guest migrates, since wardomd or the state volume is away");
  if (!self->maintenance || !self->maintenance->on) {
    BOOST_OUTCOME_TRY(or_failure(proc::replace_file(kRebootMark, "", proc::Flush::all)));
    BOOST_OUTCOME_TRY(change_own_maintenance(api::MaintenanceChange::on));
  }
  tell("migrating this host's guests away");
  BOOST_OUTCOME_TRY(const auto left,
                    await_guests_leaving(self->name, config.value().reboot.timeout));
  for (const auto& guest : left) tell(guest.name + " is shut down with the host: " + guest.stays);
  return success();
}

Outcome<void> return_after_reboot() {
  constexpr std::chrono::seconds kPause{2};
  if (!proc::read_file(kRebootMark)) return success();
  for (bool has_joined = false;; std::this_thread::sleep_for(kPause)) {
    const auto self = own_details();
    const bool is_member = self && api::is_alive_or_in_maintenance(self->state);
    // A person may have ordered a maintenance meanwhile, which the host adopts just after it joins.
    if (!std::exchange(has_joined, is_member) || !is_member) continue;
    const auto& order = self->maintenance;
    if (!order || !order->on || !api::is_ordered_by_reboot(order->by) ||
        change_own_maintenance(api::MaintenanceChange::return_))
      break;
  }
  ::unlink(kRebootMark);
  return success();
}

}  // namespace wardom::host_admin
