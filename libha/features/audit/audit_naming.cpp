#include "libha/features/audit/audit_naming.hpp"

#include <algorithm>
#include <utility>

namespace wardom::daemon {

AuditNaming::AuditNaming(NameOf name_of, Record record)
    : name_of_(std::move(name_of)), record_(std::move(record)) {}

void AuditNaming::add(audit::Entry entry, const GuestId& guest, Time now) {
  const auto until = entry.action == "assigned" ? now + kGuestNameTimeout : now;
  Waiting added{std::move(entry), guest, until};
  // A guest's entries keep their order.
  if (const auto before = std::ranges::find(waiting_, guest, &Waiting::guest);
      before != waiting_.end()) {
    try_record(*before, Time::max());
    waiting_.erase(before);
  }
  if (!try_record(added, now)) waiting_.push_back(std::move(added));
}

void AuditNaming::release(Time now) {
  for (auto& one : std::exchange(waiting_, {}))
    if (!try_record(one, now)) waiting_.push_back(std::move(one));
}

bool AuditNaming::try_record(Waiting& one, Time now) {
  const auto name = name_of_(one.guest);
  if (!name && now < one.until) return false;
  one.entry.subject = name ? *name : to_uuid(one.guest);
  record_(std::move(one.entry));
  return true;
}

}  // namespace wardom::daemon
