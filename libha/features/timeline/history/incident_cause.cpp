#include "libha/features/timeline/history/incident_cause.hpp"

#include <algorithm>
#include <utility>

#include "libha/features/timeline/history/observation.hpp"
#include "libha/wire/released_text.hpp"
#include "libha/wire/step_proof.hpp"

namespace wardom::history {
namespace {

using Kind = IncidentCause;

// A host that is silent and off within this time has not hung first.
constexpr std::int64_t kOffAtOnceMs = 5000;
// A shorter gap in disk heartbeats has not ended a lease.
constexpr std::int64_t kLeaseEndingGapMs = 5000;

std::pair<const char*, const char*> words_of(Kind cause) {
  switch (cause) {
    case Kind::unknown:
      break;
    case Kind::power_loss:
      return {"power-loss", "the host lost power, or was switched off"};
    case Kind::hang:
      return {"hang", "the host fell silent with its power on: it hung, or lost all its networks"};
    case Kind::reboot:
      return {"reboot", "the host went down unannounced, and booted again"};
    case Kind::silence:
      return {"silence", "the host fell silent, and its power state at that time is not known"};
    case Kind::fencing:
      return {"fencing", "the host was fenced on request"};
    case Kind::storage_loss:
      return {"storage-loss", "the host lost its storage, and wardom-keeper killed its guests"};
    case Kind::heartbeat_loss:
      return {"heartbeat-loss",
              "the host's disk heartbeat stopped: its storage failed, or wardom-keeper did"};
    case Kind::keeper_loss:
      return {"keeper-loss", "wardom-keeper stopped or gave up the state volume on the host"};
    case Kind::lease_end:
      return {"lease-end", "the host's lease ended, and its guests were killed"};
    case Kind::release:
      return {"release", "the host gave up its lease, as one without guests does"};
    case Kind::isolation:
      return {"isolation", "the host was cut off from the others, and stopped its guests"};
    case Kind::guest_crash:
      return {"guest-crash", "the guest crashed"};
    case Kind::guest_io_error:
      return {"guest-io-error", "a disk of the guest failed"};
    case Kind::guest_shutdown:
      return {"guest-shutdown", "the guest shut down by itself"};
    case Kind::host_shutdown:
      return {"host-shutdown", "the host was shut down"};
    case Kind::maintenance:
      return {"maintenance", "the host was put into maintenance"};
    case Kind::planned_reboot:
      return {"planned-reboot", "the host was rebooted as planned, without protected guests"};
    case Kind::guest_hang:
      return {"guest-hang", "the guest hung"};
  }
  return {"unknown", "not on record"};
}

Kind incident_of(wire::YieldCause cause) {
  using enum wire::YieldCause;
  switch (cause) {
    case isolation:
      return Kind::isolation;
    case crash:
      return Kind::guest_crash;
    case io_error:
      return Kind::guest_io_error;
    case shutdown:
      return Kind::guest_shutdown;
    case host_shutdown:
      return Kind::host_shutdown;
    case maintenance:
      return Kind::maintenance;
    case lease_end:
      return Kind::lease_end;
    case unknown:
      break;
  }
  return Kind::unknown;
}

Kind cause_of_silence(const Steps& steps, const wire::StepMessage& verdict) {
  std::optional<WallTime> last_sign;
  std::optional<WallTime> off;
  bool on = false;
  bool booted = false;
  for (const auto* step : steps) {
    if (step == &verdict) break;
    if (step->step == core::Step::last_sign) last_sign = step->at;
    if (is(*step, Observation::booted)) booted = true;
    // Outlets read on whether their host hangs or its cord is out.
    if (step->step == core::Step::power_off)
      return on || !wire::switches_outlets(*step) ? Kind::hang : Kind::silence;
    if (step->step != core::Step::power || off) continue;
    if (wire::reads_on(*step) == false) off = step->at;
    if (wire::reads_on(*step) == true) on = true;
  }
  const auto proof = wire::proof_of(verdict);
  const bool off_at_once = off && last_sign && off->ms - last_sign->ms <= kOffAtOnceMs;
  if (off_at_once || (!on && proof == Proof::power_off)) return Kind::power_loss;
  if (booted || proof == Proof::rebooted) return Kind::reboot;
  return on ? Kind::hang : Kind::silence;
}

bool is_ground(const wire::StepMessage* step) { return wire::is_ground(*step); }

}  // namespace

const char* to_text(IncidentCause cause) { return words_of(cause).first; }
const char* describe(IncidentCause cause) { return words_of(cause).second; }

StorageStory storage_story(const Steps& steps) {
  StorageStory story;
  std::optional<WallTime> last_write;
  for (const auto* step : steps) {
    if (is_ground(step)) break;
    if (is(*step, Observation::last_write)) last_write = step->at;
    if (is(*step, Observation::kill)) story.killed = step->at;
    if (story.killed) continue;
    if (is(*step, Observation::storage_lost)) story.lost = step->at;
    if (is(*step, Observation::storage_back)) story = {};
    if (is(*step, Observation::no_volume) && !story.lost) story.keeper_gone = true;
  }
  // Without its keeper a host writes no heartbeat, and its guests work on.
  if (last_write && (story.lost || !story.keeper_gone))
    story.lost = std::min(*last_write, story.lost.value_or(*last_write));
  story.keeper_gone = story.keeper_gone && !story.lost;
  return story;
}

IncidentCause cause_of(const Steps& steps) {
  const auto ground = std::ranges::find_if(steps, is_ground);
  if (ground == steps.end()) return Kind::unknown;
  for (const auto* step : steps) {
    if (step->step == core::Step::planned) return Kind::planned_reboot;
    if (step->step == core::Step::hung) return Kind::guest_hang;
  }
  const auto storage = storage_story(steps);
  if (storage.killed) return storage.lost ? Kind::storage_loss : Kind::lease_end;
  if ((*ground)->step == core::Step::yielded) return incident_of(wire::cause_of_yield(**ground));
  WallTime last_sign = (*ground)->at;
  for (auto at = steps.begin(); at != ground; ++at) {
    if ((*at)->step == core::Step::fence) return Kind::fencing;
    if ((*at)->step == core::Step::last_sign) last_sign = (*at)->at;
  }
  if (storage.lost && last_sign.ms - storage.lost->ms >= kLeaseEndingGapMs)
    return Kind::heartbeat_loss;
  const auto silence = cause_of_silence(steps, **ground);
  if (storage.keeper_gone && silence != Kind::power_loss) return Kind::keeper_loss;
  return wire::proof_of(**ground) == Proof::released ? Kind::release : silence;
}

}  // namespace wardom::history
