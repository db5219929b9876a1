#include "libha/core/guests/lock_release_gate.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/host_text.hpp"

namespace wardom::core {
namespace {

constexpr Duration kReleasePollInterval = std::chrono::seconds{1};

}  // namespace

// A sender that stays away never removes its record. So one that this host has waited out is copied
// into the own table, and does not count again after a restart.
void LockReleaseGate::tick(Instant now) {
  if (std::exchange(board_revision_, board_.revision()) != board_revision_) find_records();
  const bool polls = now >= poll_at_;
  if (polls) poll_at_ = now + kReleasePollInterval;
  for (auto& seen : seen_) {
    if (!seen.ends && sender_is_gone(seen)) seen.ends = now + counted_by_clock(kLockReleaseLife);
    if (polls) board_.want_table(seen.sender);
  }
  std::erase_if(seen_, [&](const Seen& seen) {
    const bool over = seen.ends && now >= *seen.ends;
    if (over) table_.change().lock_releases.push_back(seen.record);
    return over;
  });
}

void LockReleaseGate::find_records() {
  const auto& outlived = table_.content().lock_releases;
  std::vector<LockRelease> recorded;
  std::vector<Seen> found;
  for (const HostId sender : board_.proposers())
    for (const auto& record : board_.table(sender).record.lock_releases) {
      if (record.host != table_.self() || sender == table_.self()) continue;
      recorded.push_back(record);
      if (std::ranges::contains(outlived, record)) continue;
      const auto known = std::ranges::find(seen_, record, &Seen::record);
      found.push_back(known != seen_.end() ? *known : Seen{sender, record});
    }
  seen_ = std::move(found);
  const auto is_removed = [&](const LockRelease& record) {
    return record.host == table_.self() && !std::ranges::contains(recorded, record);
  };
  if (std::ranges::any_of(outlived, is_removed) && board_.unknown_cell().empty())
    std::erase_if(table_.change().lock_releases, is_removed);
}

// By the clock, since nothing is ticked while this host lacks the volume.
HostId LockReleaseGate::open_by(Instant now) const {
  const auto open =
      std::ranges::find_if(seen_, [&](const Seen& seen) { return !seen.ends || now < *seen.ends; });
  return open == seen_.end() ? kNoHost : open->sender;
}

bool LockReleaseGate::sender_is_gone(const Seen& seen) const {
  if (board_.verdict_on(seen.sender, seen.record.by) != nullptr) return true;
  const auto* member = evidence_.find(seen.sender);
  if (member == nullptr || !member->disk.slot) return false;
  const auto& disk = member->disk;
  return disk.incarnation.number > seen.record.by.number ||
         (disk.incarnation == seen.record.by &&
          (disk.slot->daemon_epoch > seen.record.epoch || disk.slot->state == SlotState::left));
}

std::string LockReleaseGate::objection(Instant now) const {
  const HostId sender = open_by(now);
  if (sender == kNoHost) return {};
  return host_text(sender) + " may still be releasing the NFS locks that " +
         host_text(table_.self()) + " held when it died; see `wardomctl status`";
}

Instant LockReleaseGate::next_deadline() const {
  return seen_.empty() ? Instant::never() : poll_at_;
}

void LockReleaseGate::add_problems(std::vector<Problem>& list, Instant now) const {
  if (const HostId sender = open_by(now); sender != kNoHost)
    list.push_back({"nfs-release-open"_problem, about(table_.self()), {{"other", sender}}});
}

}  // namespace wardom::core
