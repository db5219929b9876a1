// What people are told of also where nobody reads logs (libha/report): each change once, by the
// host that makes it, that it is about, or that decides.
#pragma once

#include <cstdint>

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
  test,  // an operator tries how reports arrive
};

// "host-dead": as reports and wardom.toml have it.
const char* to_text(Event event);

}  // namespace wardom::core
