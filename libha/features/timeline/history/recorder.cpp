#include "libha/features/timeline/history/recorder.hpp"

#include <string>
#include <utility>
#include <variant>

#include "libha/core/base/host_text.hpp"
#include "libha/features/timeline/history/observation.hpp"

namespace wardom::history {
namespace {

constexpr Duration kLookInterval = std::chrono::milliseconds{100};
// So long libvirtd has not answered when its silence is reported, at most.
constexpr Duration kSilenceNoticed = std::chrono::seconds{3};

}  // namespace

Recorder::Recorder(runtime::Loop& loop, const LastRun& last_run,
                   LeaseLog::CountRequests count_requests)
    : loop_(loop),
      self_(loop.member().evidence().self()),
      stalls_(loop.member().evidence().timing()),
      lease_(loop, std::move(count_requests)),
      guests_(loop, last_run.alive),
      peers_(loop, stalls_, last_run.alive),
      replay_(loop) {
  if (last_run.other_boot && last_run.alive) record_boot(last_run);
}

void Recorder::record_boot(const LastRun& last_run) {
  bool lease_ended = false;
  for (const auto& event : loop_.book().events(self_)) {
    if (is(event, Observation::reset)) lease_ended = true;
    if (is(event, Observation::booted)) lease_ended = false;
  }
  const auto name = core::host_text(self_);
  const char* how = last_run.watchdog_reset ? "; its watchdog reports that it reset the host"
                    : lease_ended ? "; the previous boot had lost its lease, and its watchdog was "
                                    "about to reset it"
                                  : "";
  record(loop_, Observation::last_alive, {self_}, *last_run.alive,
         name + " is running: its last note on its own disk in that boot");
  record(loop_, Observation::booted, {self_}, loop_.now().wall, name + " has booted" + how);
}

void Recorder::before_turn(std::span<const runtime::Arrival> arrivals) {
  const auto now = loop_.now();
  if (const auto stall = stalls_.on_turn(now.at)) {
    lease_.on_daemon_stall(now.at);
    record(loop_, Observation::daemon_stall, {self_}, wall_time(now.at - *stall, now),
           "wardomd on " + core::host_text(self_) + ", or the whole host, stands still for " +
               core::seconds_text(*stall));
  }
  for (const auto& arrival : arrivals) take(arrival, now);
  if (now.at < next_look_) return;
  next_look_ = now.at + kLookInterval;
  lease_.look(now);
  peers_.look(now);
  replay_.send_some(now.at);
}

void Recorder::take(const runtime::Arrival& arrival, core::Now now) {
  const auto on_state = [&](const port::GuestState& state) {
    guests_.on_state(state, wall_time(stalls_.earliest(now.at), now), now.wall);
  };
  if (const auto* done = std::get_if<port::HeartbeatDone>(&arrival)) {
    lease_.on_heartbeat(*done, now);
  } else if (const auto* rights = std::get_if<port::Rights>(&arrival)) {
    lease_.on_rights(*rights, now);
  } else if (const auto* lost = std::get_if<port::VolumeLost>(&arrival)) {
    lease_.on_volume_lost(*lost, now);
  } else if (const auto* members = std::get_if<port::RingMembers>(&arrival)) {
    replay_.on_members(members->daemons, now.at);
  } else if (std::holds_alternative<port::RingLost>(arrival)) {
    replay_.on_members({}, now.at);
  } else if (const auto* changed = std::get_if<port::GuestChanged>(&arrival)) {
    on_state(changed->now);
  } else if (const auto* up = std::get_if<port::HypervisorUp>(&arrival)) {
    guests_.on_sight(now.wall);
    for (const auto& state : up->guests) on_state(state);
  } else if (std::holds_alternative<port::HypervisorDown>(arrival)) {
    guests_.on_blind(wall_time(stalls_.earliest(now.at), now));
  } else if (const auto* silence = std::get_if<port::HypervisorSilent>(&arrival)) {
    if (silence->silent)
      guests_.on_blind(wall_time(now.at - kSilenceNoticed, now));
    else
      guests_.on_sight(now.wall);
  }
}

void Recorder::amend(core::Note& note) {
  using core::Step;
  const auto now = loop_.now();
  const bool stops = note.step == Step::failed || note.step == Step::parting;
  // A host whose lease has ended gives up its guests without a step of its own.
  const bool relinquishes =
      note.step == Step::none && loop_.member().lease() == LeaseState::released;
  if (note.host == self_ && !note.guest.is_zero()) {
    if (stops || relinquishes) lease_.explain(note.recovery, now);
    if (stops || relinquishes || note.step == Step::yielded)
      guests_.explain(note.guest, note.recovery);
    if (relinquishes || note.step == Step::yielded) guests_.forget(note.guest);
  }
  if (note.step == Step::last_sign || note.step == Step::suspect || note.step == Step::verdict ||
      note.step == Step::storage_fenced || note.step == Step::yielded)
    peers_.amend(note, now);
}

}  // namespace wardom::history
