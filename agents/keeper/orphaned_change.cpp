#include "agents/keeper/orphaned_change.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <thread>

#include "agents/keeper/log.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/adapters/volume/disk/survey.hpp"

namespace wardom::keeper {
namespace {

std::optional<Sequence> last_heartbeat(const disk::VolumeFile& volume, const Bits128& boot_id) {
  for (const auto& [view, slot] : disk::survey_hosts(volume).slots)
    if (slot && slot->boot_id == boot_id) return view.sequence;
  return std::nullopt;
}

}  // namespace

bool awaits_command(const VolumeState& state) {
  return (state.use == VolumeUse::held || state.use == VolumeUse::incoming) &&
         !disk::planned_hold(state) && !state.boot_id.is_zero();
}

Result<void> end_orphaned_change(const disk::VolumeFile& volume, const VolumeState& state,
                                 Duration watch, const std::function<bool()>& stopped) {
  const auto before = last_heartbeat(volume, state.boot_id);
  for (const auto until = disk::raw_now() + watch; disk::raw_now() < until;) {
    if (stopped()) return failure("stopped");
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
  }
  if (!before || last_heartbeat(volume, state.boot_id) != before)
    return failure("the slot of " + state.by + " is still written, or cannot be read");
  const auto& geometry = volume.geometry();
  auto done =
      disk::change_superblocks(*volume.io(), "the state volume", {geometry, state}, {geometry, {}});
  if (done)
    log(Severity::warning,
        state.by + " has died while its command changed the state volume: " +
            (state.use == VolumeUse::held ? "the change is undone; run the command again"
                                          : "the move was decided, and is complete now"));
  return done;
}

}  // namespace wardom::keeper
