#include "libha/features/guests/probes/start_guard.hpp"

#include <set>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/features/guests/needs/host_check.hpp"

namespace wardom::daemon {

void StartGuard::look(const core::Member& member) {
  std::set<GuestId> open;
  const bool news = std::exchange(revision_, member.board_revision()) != member.board_revision();
  const std::lock_guard lock(mutex_);
  for (const auto& entry : member.own_table().guests) {
    if (entry.phase != GuestPhase::claimed && entry.phase != GuestPhase::starting) continue;
    open.insert(entry.guest);
    if (auto& known = claimed_[entry.guest]; known.entry != entry || news)
      known = {entry, former_holders(member, entry)};
  }
  std::erase_if(claimed_, [&](const auto& one) { return !open.contains(one.first); });
}

needs::FormerHolders StartGuard::former_holders(const core::Member& member,
                                                const GuestEntry& entry) const {
  needs::FormerHolders holders;
  for (const auto& holder : member.ended_holders(entry.guest)) {
    // Outside a recovery, a lock from a living host is some tool's. Pacemaker's start may come days
    // after the failure.
    if (holder.yielded && (entry.recovery.is_zero() || entry.manager == Manager::pacemaker))
      continue;
    auto& addresses = holder.fence ? holders.fenced : holders.ended;
    for (const auto& store : holder.fence ? holder.fence->stores : std::vector<StoreKeys>{})
      addresses.insert(addresses.end(), store.keys.begin(), store.keys.end());
    if (holder.fence) continue;
    for (auto& one : need::names(member.offers(holder.host), need::kCephClient))
      addresses.push_back(std::move(one));
    if (const auto* host = config_.find_host(holder.host))
      addresses.insert(addresses.end(), {host->mgmt, host->storage});
  }
  return holders;
}

std::optional<std::string> StartGuard::refusal(GuestId guest, const std::string& xml) {
  Claimed claimed;
  {
    const std::lock_guard lock(mutex_);
    const auto found = claimed_.find(guest);
    if (found == claimed_.end()) return std::nullopt;  // it is held here, and starts in place
    claimed = found->second;
  }
  claimed.entry.xml = xml;
  if (auto no = needs::start_refusal(site_, claimed.entry, self_)) return no;
  return claimed.holders == needs::FormerHolders{} ? std::nullopt : take_over(claimed);
}

// After a verdict QEMU can break the lock by itself, 30 s later.
std::optional<std::string> StartGuard::take_over(const Claimed& claimed) {
  const auto& entry = claimed.entry;
  const auto done = needs::take_over_images(site_, entry.xml, claimed.holders);
  if (!done.error.empty() && !claimed.holders.fenced.empty())
    return "the storage fence of its last host cannot be confirmed: " + done.error;
  if (done.error.empty() && done.broken.empty()) return std::nullopt;
  tell_({done.error.empty() ? core::Severity::notice : core::Severity::warning, "target", self_,
         entry.guest, entry.recovery, core::Step::starting,
         entry.name + (done.error.empty()
                           ? ": broke the lock on " + joined(done.broken)
                           : ": its first write may wait 30 s for a lock on Ceph: " + done.error)});
  return std::nullopt;
}

}  // namespace wardom::daemon
