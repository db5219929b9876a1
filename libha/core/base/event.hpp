// What people are told of also where nobody reads logs (libha/features/reports/delivery): each
// change once, by the host that makes it, that it is about, or that decides.
#pragma once

#include <cstdint>
#include <string_view>

namespace wardom::core {

enum class Event : std::uint8_t {
  none,
  host_suspected,
  host_dead,
  host_recovered,
  daemon_lost,  // a host's wardomd
  daemon_back,
  link_lost,  // of the host that tells
  link_back,
  storage_lost,  // the same: the state volume
  storage_back,
  guest_failed,
  guest_shut_down,
  guest_restarted,
  guest_unplaced,
  lock_moved,
  bmc_unreachable,
  bmc_back,
  watchdog_missing,
  migration_began,  // of the host that tells
  migration_stalled,
  migration_failed,
  migration_done,
  host_ill,  // its health state has become `watch` or graver
  host_healthy,
  health_action,  // a quarantine, an evacuation or a lesser remedy begins or ends
  host_rebooted,  // as planned, and without guests
  host_storage_fenced,
  update_stopped,
  unprotected_lost,  // guests that were not protected went down with their host
  test,  // an operator tries how reports arrive
};

// "host-dead": as reports and wardom.toml have it.
const char* to_text(Event event);
// By its text: it tells of work that goes as planned, and may come by the hundred.
bool is_routine(std::string_view event);

}  // namespace wardom::core
