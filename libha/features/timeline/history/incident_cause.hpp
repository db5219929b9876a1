// What has led to a recovery, as far as its steps show. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "libha/features/timeline/history/incident_steps.hpp"

namespace wardom::history {

enum class IncidentCause : std::uint8_t {
  unknown,
  power_loss,
  hang,
  reboot,
  silence,
  fencing,
  storage_loss,
  heartbeat_loss,  // storage or keeper
  keeper_loss,
  lease_end,
  release,
  isolation,
  guest_crash,
  guest_io_error,
  guest_shutdown,
  host_shutdown,
  maintenance,
  planned_reboot,
  guest_hang,
};

// "storage-loss"
const char* to_text(IncidentCause cause);
// "the host lost its storage, and wardom-keeper killed its guests"
const char* describe(IncidentCause cause);

// The state of the host's storage and lease at the verdict or the first yield.
struct StorageStory {
  std::optional<WallTime> lost;  // and it was not back before the kill
  std::optional<WallTime> killed;
  bool keeper_gone{false};
};
StorageStory storage_story(const Steps& steps);

IncidentCause cause_of(const Steps& steps);

}  // namespace wardom::history
