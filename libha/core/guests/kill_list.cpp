#include "libha/core/guests/kill_list.hpp"

namespace wardom::core {

void KillList::adopt(const std::vector<ListedGuest>& listed) {
  listed_.clear();
  for (const auto& one : listed) listed_[one.guest] = one;
}

Ticket KillList::list_start(GuestId guest, Turn& turn) {
  const Ticket ticket = turn.ticket();
  listed_[guest] = {guest, {}, table_.me().epoch};
  turn.orders.list_starts.push_back({ticket, guest});
  return ticket;
}

// The list follows the stored table: an outcome that other hosts cannot read yet keeps the start
// open.
void KillList::sync(const std::set<GuestId>& starting, Turn& turn) {
  if (!table_.settled()) return;
  for (const auto& own : table_.entries())
    if (table_.holds(own) && !starting.contains(own.guest)) settle_start(own.guest, turn);
  for (auto at = listed_.begin(); at != listed_.end();) {
    const auto* own = table_.find(at->first);
    if ((own != nullptr && table_.owns(*own)) || starting.contains(at->first)) {
      ++at;
      continue;
    }
    turn.orders.unlist.push_back(at->first);
    at = listed_.erase(at);
  }
}

// A known process stays listed until another one is known: once it has ended it does no harm there.
// On a host that may stay up, a start is certainly over only if the guest is off or runs with a
// known process.
void KillList::settle_start(GuestId guest, Turn& turn) {
  const auto* seen = guests_.find(guest);
  const auto [found, fresh] = listed_.try_emplace(guest);
  if (fresh) found->second.guest = guest;
  const bool known = seen != nullptr && seen->process.pid > 0;
  const GuestProcess& process = known ? seen->process : found->second.process;
  const bool off = seen != nullptr && seen->running == Running::no;
  if (table_.me().stays_up && !off && !guests_.runs_with_known_process(guest)) {
    if (fresh) found->second.start = table_.me().epoch;
    return;
  }
  if (!fresh && !found->second.start && found->second.process == process) return;
  turn.orders.settle_starts.push_back({guest, process});
  found->second = {guest, process, {}};
}

void KillList::on_self_fence(Instant now) {
  for (const auto& [guest, listed] : listed_) {
    const auto* own = table_.find(guest);
    const bool off = own != nullptr && own->wanted == Wanted::stopped && !own->parting;
    if (!off || listed.start) killed_[guest] = now;
  }
}

bool KillList::start_listed(GuestId guest) const {
  const auto found = listed_.find(guest);
  return found != listed_.end() && found->second.start.has_value();
}

std::optional<Instant> KillList::killed_at(GuestId guest) const {
  const auto found = killed_.find(guest);
  if (found == killed_.end()) return std::nullopt;
  return found->second;
}

std::optional<GuestHere> KillList::locate(const std::string& name_or_uuid) const {
  const auto* seen = guests_.find_by_name_or_uuid(name_or_uuid);
  if (seen == nullptr) return std::nullopt;
  const auto listed = listed_.find(seen->guest);
  const bool known = seen->process.pid > 0 || listed == listed_.end();
  return GuestHere{seen->guest, seen->name, seen->running,
                   known ? seen->process : listed->second.process};
}

}  // namespace wardom::core
