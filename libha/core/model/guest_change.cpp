#include "libha/core/model/guest_change.hpp"

namespace wardom::core {

void GuestChange::make(GuestWishes& wishes) const {
  const auto take = [&](std::size_t part, auto& old, const auto& now) {
    if (named[part]) old = now;
  };
  take(kPriority, wishes.priority, to.priority);
  take(kIsolation, wishes.isolation, to.isolation);
  for (std::size_t i = 0; i < kFailures; ++i)
    take(kOnFailure + i, wishes.on_failure[i], to.on_failure[i]);
  take(kPrefer, wishes.rules.prefer, to.rules.prefer);
  take(kAvoid, wishes.rules.avoid, to.rules.avoid);
  take(kApart, wishes.rules.apart, to.rules.apart);
  take(kLabels, wishes.rules.labels, to.rules.labels);
  take(kAfter, wishes.after, to.after);
  take(kUpWhen, wishes.up_when, to.up_when);
  take(kMaxPause, wishes.migration.max_pause, to.migration.max_pause);
  take(kPostCopy, wishes.migration.post_copy, to.migration.post_copy);
  take(kPinned, wishes.pinned, to.pinned);
  take(kApartSoft, wishes.rules.apart_soft, to.rules.apart_soft);
  take(kApartBy, wishes.rules.apart_by, to.rules.apart_by);
  take(kTogether, wishes.rules.together, to.rules.together);
  take(kAliveWhen, wishes.hang.alive_when, to.hang.alive_when);
  take(kOnHang, wishes.hang.response, to.hang.response);
  take(kStorageFence, wishes.storage_fence, to.storage_fence);
  for (const auto tag : named_tags) {
    wishes.tagged.values.erase(tag);
    if (const auto given = to.tagged.values.find(tag); given != to.tagged.values.end())
      wishes.tagged.values.insert(*given);
  }
}

}  // namespace wardom::core
