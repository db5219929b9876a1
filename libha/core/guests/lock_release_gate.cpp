#include "libha/core/guests/lock_release_gate.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/host_text.hpp"

namespace wardom::core {
namespace {

constexpr Duration kReleasePollInterval = std::chrono::seconds{1};

}  // namespace

void LockReleaseGate::tick(Instant now) {
  if (std::exchange(board_revision_, board_.revision()) != board_revision_) find_records();
  open_by_ = kNoHost;
  const bool polls = now >= poll_at_;
  if (polls) poll_at_ = now + kReleasePollInterval;
  for (auto& seen : seen_) {
    if (!seen.ends && sender_is_gone(seen)) seen.ends = now + counted_by_clock(kLockReleaseLife);
    if (seen.ends && now >= *seen.ends) continue;
    open_by_ = seen.sender;
    if (polls) board_.want_table(seen.sender);
  }
}

// The own table has none: a host does not release its own locks.
void LockReleaseGate::find_records() {
  std::vector<Seen> found;
  for (const HostId sender : board_.proposers())
    for (const auto& record : board_.table(sender).record.lock_releases) {
      if (record.host != evidence_.self()) continue;
      const auto known = std::ranges::find(seen_, record, &Seen::record);
      found.push_back(known != seen_.end() ? *known : Seen{sender, record});
    }
  seen_ = std::move(found);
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

std::string LockReleaseGate::objection() const {
  if (open_by_ == kNoHost) return {};
  return host_text(open_by_) + " may still be releasing the NFS locks that " +
         host_text(evidence_.self()) + " held when it died; see `wardomctl status`";
}

Instant LockReleaseGate::next_deadline() const {
  return open_by_ == kNoHost ? Instant::never() : poll_at_;
}

void LockReleaseGate::add_problems(std::vector<Problem>& list) const {
  if (open_by_ != kNoHost)
    list.push_back({"nfs-release-open"_problem, about(evidence_.self()), {{"other", open_by_}}});
}

}  // namespace wardom::core
