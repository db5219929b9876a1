#include "libha/core/detect/write_delay.hpp"

#include <algorithm>

namespace wardom::core {
namespace {

bool lease_ends_in_reset(const SlotEvidence& disk, const Incarnation& boot) {
  if (disk.slot && disk.incarnation == boot) return disk.slot->resets;
  return disk.earlier && disk.earlier->incarnation == boot && disk.earlier->slot.resets;
}

bool shows_machine_stop(const Evidence& evidence, HostId host, const Incarnation& boot,
                        Proof proof) {
  if (proof == Proof::power_off || proof == Proof::rebooted) return true;
  const auto* member = evidence.find(host);
  return proof == Proof::lease_expired && member != nullptr &&
         lease_ends_in_reset(member->disk, boot);
}

}  // namespace

Duration write_delay(const Evidence& evidence, HostId host, const Incarnation& boot, Proof proof,
                     Duration late) {
  const auto after_off = evidence.late_after_off();
  return shows_machine_stop(evidence, host, boot, proof) ? after_off : std::max(late, after_off);
}

std::optional<Instant> stall_drained_at(const Evidence& evidence, Duration late) {
  const auto since = evidence.written_since();
  return since ? std::optional(*since + late_wait(late)) : std::nullopt;
}

}  // namespace wardom::core
