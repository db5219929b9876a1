#include "agents/keeper/hold_expiry.hpp"

#include <unistd.h>

#include <sstream>

#include "libha/core/base/timing.hpp"
#include "libha/proc/process.hpp"
#include "libha/proc/replace_file.hpp"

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
  const auto hold = disk::planned_hold(state);
  if (!hold || state.change == held_.change) return;
  held_ = state;
  due_ = now + hold->length;
  std::ostringstream text;
  text << kHoldLine << '\n'
       << to_uuid(boot_id_) << ' ' << state.change << ' ' << due_.since_boot.count() << '\n'
       << state.by << '\n';
  if (const auto kept = proc::replace_file(path_, text.str()); !kept)
    log(Severity::warning,
        kept.error().message + ": a restarted keeper counts the hold's time from its own start");
}

void HoldExpiry::heartbeat(const disk::VolumeFile& volume, const VolumeState& state, Instant now) {
  const std::chrono::milliseconds window{volume.geometry().t_f_ms};
  const std::chrono::milliseconds late{volume.geometry().l_late_ms};
  if (!last_heartbeat_ || now - *last_heartbeat_ > window / 2) steady_since_ = now;
  last_heartbeat_ = now;
  if (held_.change == 0 || writing_) return;
  if (state.change != held_.change) {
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
  writing_ = lane_.submit([this, io = volume.io(), geometry = volume.geometry(), from = held_] {
    const auto done =
        disk::change_superblocks(*io, "the state volume", {geometry, from}, {geometry, {}});
    completions_.post([this, done] {
      writing_ = false;
      if (done) return log(Severity::notice, "the planned hold's time is over: it is lifted");
      failed_at_ = disk::raw_now();
      trouble_.present("the planned hold's time is over, but it stays: " + done.error().message,
                       *failed_at_);
    });
  });
}

}  // namespace wardom::keeper
