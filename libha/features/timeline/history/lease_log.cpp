#include "libha/features/timeline/history/lease_log.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/features/timeline/history/observation.hpp"

namespace wardom::history {
namespace {

constexpr Duration kCountInterval = std::chrono::seconds{1};
constexpr Duration kCountBeforeKill = std::chrono::seconds{4};
// For a keeper that hangs and so kills nothing: its guests work until the reset.
constexpr Duration kLastIoInterval = std::chrono::seconds{2};

bool held_here(const GuestEntry& entry, const core::Member& member) {
  return entry.phase == GuestPhase::holding && entry.holder == member.incarnation() &&
         entry.wanted == Wanted::running;
}

}  // namespace

LeaseLog::LeaseLog(runtime::Loop& loop, CountRequests count_requests)
    : loop_(loop),
      self_(loop.member().evidence().self()),
      timing_(loop.member().evidence().timing()),
      count_requests_(std::move(count_requests)) {}

void LeaseLog::on_heartbeat(const port::HeartbeatDone& done, core::Now now) {
  written_ = done.submitted;
  quiet_since_ = now.at;
  if (std::exchange(without_volume_, false) && !stalled_since_)
    record(loop_, Observation::storage_back, {self_}, now.wall,
           core::host_text(self_) + " uses the state volume again");
  if (!stalled_since_) return;
  record(loop_, Observation::storage_back, {self_}, now.wall,
         core::host_text(self_) + " writes to the state volume again, after a stall of " +
             core::seconds_text(now.at - *stalled_since_));
  stalled_since_.reset();
  disks_.clear();
}

void LeaseLog::on_rights(const port::Rights& rights, core::Now now) {
  const auto before = std::exchange(lease_, rights.lease);
  if (lease_ == LeaseState::held || lease_ == LeaseState::none) {
    feed_until_ = rights.feed_until;
    killed_for_.reset();
    return;
  }
  if (before == LeaseState::held) record_kill(now);
  if (lease_ == LeaseState::ended && before != LeaseState::ended)
    record(loop_, Observation::reset, {self_}, now.wall,
           "the lease of " + core::host_text(self_) +
               " has ended: its watchdog is no longer fed, and will reset it");
}

void LeaseLog::on_volume_lost(const port::VolumeLost& lost, core::Now now) {
  if (!std::exchange(written_, std::nullopt)) return;
  without_volume_ = true;
  record(loop_, Observation::no_volume, {self_}, now.wall,
         core::host_text(self_) + " cannot use the state volume: " + lost.reason);
}

void LeaseLog::look(core::Now now) {
  if (now.at - quiet_since_ > std::max(kStorageStall, disk_silent_after(timing_)))
    record_stall(now);
  if (!stalled_since_ || lease_ != LeaseState::held) return;
  const Instant kill_at = feed_until_ - timing_.feed_window / 4;
  if (now.at < kill_at - kCountBeforeKill || now.at > feed_until_ + 2 * timing_.watchdog) return;
  count_requests(now.at);
  if (now.at > kill_at + kCountInterval && now.at >= next_last_io_) record_last_io(now);
}

void LeaseLog::record_stall(core::Now now) {
  if (!written_ || stalled_since_) return;
  stalled_since_ = written_;
  record(loop_, Observation::storage_lost, {self_}, wall_time(*written_, now),
         "disk heartbeats of " + core::host_text(self_) +
             " no longer reach the state volume: its storage, or wardom-keeper, does not answer");
}

void LeaseLog::record_kill(core::Now now) {
  const Instant at = std::min(now.at, feed_until_ - timing_.feed_window / 4);
  if (written_ && at - *written_ >= timing_.feed_window / 2) record_stall(now);
  killed_for_ = stalled_since_;
  const auto& member = loop_.member();
  const auto held = [&](const GuestEntry& entry) { return held_here(entry, member); };
  if (std::ranges::none_of(member.own_table().guests, held)) return;
  record_last_io(now);
  record(loop_, Observation::kill, {self_}, wall_time(at, now),
         "wardom-keeper kills the protected guests of " + core::host_text(self_) + ": " +
             (stalled_since_ ? "its storage has taken no disk heartbeat for " +
                                   core::seconds_text(at - *stalled_since_)
                             : "its lease was not renewed; the keeper's log says why"));
}

void LeaseLog::count_requests(Instant now) {
  if (now < next_count_) return;
  next_count_ = now + kCountInterval;
  for (const auto& entry : loop_.member().own_table().guests) {
    if (!held_here(entry, loop_.member())) continue;
    auto& disks = disks_[entry.guest];
    if (disks.asking) continue;
    disks.asking = now;
    count_requests_(entry.guest);
  }
}

void LeaseLog::on_requests(GuestId guest, std::optional<std::uint64_t> completed) {
  const auto found = disks_.find(guest);
  if (found == disks_.end() || !found->second.asking) return;
  auto& disks = found->second;
  const Instant asked = *std::exchange(disks.asking, std::nullopt);
  if (!completed) return;
  if (disks.completed && *completed > *disks.completed) disks.worked = disks.counted;
  disks.completed = completed;
  disks.counted = asked;
}

void LeaseLog::record_last_io(core::Now now) {
  next_last_io_ = now.at + kLastIoInterval;
  for (const auto& entry : loop_.member().own_table().guests) {
    const auto found = disks_.find(entry.guest);
    if (found == disks_.end() || !found->second.worked) continue;
    const Instant worked = *std::exchange(found->second.worked, std::nullopt);
    record(loop_, Observation::last_io, {self_, entry.guest}, wall_time(worked, now),
           entry.name + " still reads or writes its disks");
  }
}

void LeaseLog::explain(const RecoveryId& recovery, core::Now now) {
  const auto since = killed_for_ ? killed_for_ : stalled_since_;
  if (!since || std::exchange(explained_, recovery) == recovery) return;
  record(loop_, Observation::last_write, {self_, {}, recovery}, wall_time(*since, now),
         "the last disk heartbeat of " + core::host_text(self_) + " before its storage stalled");
}

}  // namespace wardom::history
