#include "agents/keeper/hold_expiry.hpp"

#include <unistd.h>

#include <sstream>

#include "agents/keeper/orphaned_change.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::keeper {
namespace {

constexpr const char* kHoldLine = "wardom hold 1";

}  // namespace

HoldExpiry::HoldExpiry(const std::string& run_dir, const Bits128& boot_id,
                       disk::Completions& completions)
    : path_(run_dir + "/hold"), boot_id_(boot_id), completions_(completions) {
  std::istringstream in(proc::read_file(path_).value_or(""));
  std::string first;
  std::string boot;
  std::int64_t due = 0;
  VolumeState state;
  state.use = VolumeUse::held;
  if (!std::getline(in, first) || first != kHoldLine || !(in >> boot >> state.change >> due) ||
      !std::getline(in >> std::ws, state.by) || parse_bits(boot) != boot_id)
    return;
  held_ = state;
  due_ = Instant{Duration{due}};
  // The previous keeper may have been writing the superblocks.
  if (const auto now = disk::raw_now(); now >= due_) failed_at_ = now;
}

void HoldExpiry::acknowledged(const VolumeState& state, Instant now) {
  if (const auto hold = disk::planned_hold(state)) schedule(state, now + hold->length);
}

void HoldExpiry::schedule(const VolumeState& state, Instant due) {
  if (state.change == held_.change) return;
  held_ = state;
  due_ = due;
  std::ostringstream text;
  text << kHoldLine << '\n'
       << to_uuid(boot_id_) << ' ' << state.change << ' ' << due_.since_boot.count() << '\n'
       << state.by << '\n';
  if (const auto kept = proc::replace_file(path_, text.str()); !kept)
    log(Severity::warning,
        kept.error().message + ": a restarted keeper counts the hold's time from its own start");
}

void HoldExpiry::heartbeat(const disk::VolumeFile& volume, const VolumeState& state, bool orphaned,
                           Instant now) {
  const std::chrono::milliseconds window{volume.geometry().t_f_ms};
  const std::chrono::milliseconds late{volume.geometry().l_late_ms};
  if (!last_heartbeat_ || now - *last_heartbeat_ > window / 2) steady_since_ = now;
  last_heartbeat_ = now;
  // The command's last writes may still land, its commit among them.
  if (orphaned && settled(state, late, now)) schedule(state, now + counted_by_clock(late));
  if (held_.change == 0 || writing_) return;
  if (state.change != held_.change || !(orphaned || disk::planned_hold(state))) {
    if (!settled(state, late, now)) return;
    held_ = {};
    ::unlink(path_.c_str());
    return;
  }
  const bool pauses = failed_at_ && now - *failed_at_ < window / 4;
  if (now < due_ || now - steady_since_ < window || pauses) return;
  held_ = state;
  lift(volume);
}

bool HoldExpiry::settled(const VolumeState& state, Duration late, Instant now) const {
  if (state.change != 0 && state.change == held_.change) return true;
  return !writing_ && (!failed_at_ || now >= *failed_at_ + counted_by_clock(late));
}

void HoldExpiry::lift(const disk::VolumeFile& volume) {
  writing_ = lane_.submit([this, volume, from = held_] {
    const auto& geometry = volume.geometry();
    const bool planned = disk::planned_hold(from).has_value();
    const auto watch = std::chrono::milliseconds{geometry.t_f_ms} / 4;
    const auto done = planned ? disk::change_superblocks(*volume.io(), "the state volume",
                                                         {geometry, from}, {geometry, {}})
                              : end_orphaned_change(volume, from, watch, [] { return false; });
    completions_.post([this, done, planned] {
      writing_ = false;
      if (done && planned) log(Severity::notice, "the planned hold's time is over: it is lifted");
      if (done) return;
      failed_at_ = disk::raw_now();
      const std::string why =
          planned ? "the planned hold's time is over" : "the host that held the volume reads off";
      trouble_.present(why + ", but the hold stays: " + done.error().message, *failed_at_);
    });
  });
}

}  // namespace wardom::keeper
