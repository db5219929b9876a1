#include "libha/features/guests/probes/start_guard.hpp"

#include <set>

#include "libha/features/guests/needs/host_check.hpp"

namespace wardom::daemon {

void StartGuard::look(const core::Member& member) {
  std::set<GuestId> open;
  const std::lock_guard lock(mutex_);
  for (const auto& entry : member.own_table().guests) {
    if (entry.phase != GuestPhase::claimed && entry.phase != GuestPhase::starting) continue;
    open.insert(entry.guest);
    if (auto& known = claimed_[entry.guest]; known != entry) known = entry;
  }
  std::erase_if(claimed_, [&](const auto& one) { return !open.contains(one.first); });
}

std::optional<std::string> StartGuard::refusal(GuestId guest, const std::string& xml) {
  GuestEntry entry;
  {
    const std::lock_guard lock(mutex_);
    const auto found = claimed_.find(guest);
    if (found == claimed_.end()) return std::nullopt;  // it is held here, and starts in place
    entry = found->second;
  }
  entry.xml = xml;
  return needs::start_refusal(site_, entry, self_);
}

}  // namespace wardom::daemon
