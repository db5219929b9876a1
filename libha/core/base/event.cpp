#include "libha/core/base/event.hpp"

namespace wardom::core {

const char* to_text(Event event) {
  switch (event) {
    case Event::none:
      return "none";
    case Event::host_suspected:
      return "host-suspected";
    case Event::host_dead:
      return "host-dead";
    case Event::host_recovered:
      return "host-recovered";
    case Event::daemon_lost:
      return "daemon-lost";
    case Event::daemon_back:
      return "daemon-back";
    case Event::link_lost:
      return "link-lost";
    case Event::link_back:
      return "link-back";
    case Event::storage_lost:
      return "storage-lost";
    case Event::storage_back:
      return "storage-back";
    case Event::guest_failed:
      return "guest-failed";
    case Event::guest_shut_down:
      return "guest-shut-down";
    case Event::guest_restarted:
      return "guest-restarted";
    case Event::guest_unplaced:
      return "guest-unplaced";
    case Event::lock_moved:
      return "lock-moved";
    case Event::bmc_unreachable:
      return "bmc-unreachable";
    case Event::bmc_back:
      return "bmc-back";
    case Event::watchdog_missing:
      return "watchdog-missing";
    case Event::migration_began:
      return "migration-began";
    case Event::migration_stalled:
      return "migration-stalled";
    case Event::migration_failed:
      return "migration-failed";
    case Event::migration_done:
      return "migration-done";
    case Event::host_ill:
      return "host-ill";
    case Event::host_healthy:
      return "host-healthy";
    case Event::health_action:
      return "health-action";
    case Event::host_rebooted:
      return "host-rebooted";
    case Event::host_storage_fenced:
      return "host-storage-fenced";
    case Event::update_stopped:
      return "update-stopped";
    case Event::unprotected_lost:
      return "unprotected-lost";
    case Event::test:
      return "test";
  }
  return "?";
}

bool is_routine(std::string_view event) {
  return event == to_text(Event::migration_began) || event == to_text(Event::migration_done) ||
         event == to_text(Event::host_rebooted);
}

}  // namespace wardom::core
