// The migrations that are made only to hosts that stay far from contention: home, and `pack`.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/balance/stages.hpp"

namespace wardom::core::balancing {
namespace {

constexpr std::uint64_t kStepsForComfort = 8;

std::string load_with(const Layout& layout, Index guest, Index to) {
  const auto& host = layout.host(to);
  return name_of(host) + " comes to " +
         percent_text((host.usage.cpu + layout.guest(guest).usage.cpu) / host.supply.cpus) +
         " of its processors";
}

// With `pack` guests go only to a host that has at least as much as theirs.
bool is_fuller(const Layout& layout, Index to, Index from) {
  return layout.host(to).guest_mib >= layout.host(from).guest_mib;
}

// The fullest host that takes the guest.
std::optional<Index> packing_target(const Draft& draft, Index guest, std::uint64_t least_mib) {
  const auto& layout = draft.layout();
  std::optional<Index> best;
  for (Index to = 0; to < layout.hosts().size(); ++to) {
    const auto mib = layout.host(to).guest_mib;
    if (mib >= least_mib && (!best || mib > layout.host(*best).guest_mib) &&
        draft.stays_comfortable(guest, to) && draft.may_go(guest, to))
      best = to;
  }
  layout.spend(layout.hosts().size() * kStepsForComfort);
  return best;
}

// A target for each guest of the host, or nothing.
std::vector<std::pair<Index, Index>> emptying(Draft& draft, Index host) {
  auto& layout = draft.layout();
  const auto guests = layout.host(host).guests;
  const auto mib = layout.host(host).guest_mib;
  std::vector<std::pair<Index, Index>> moves;
  if (!std::ranges::all_of(guests, [&](Index guest) { return draft.ready(guest); })) return moves;
  for (const Index guest : guests) {
    const auto to = packing_target(draft, guest, mib);
    if (!to) break;
    layout.move(guest, *to);
    moves.emplace_back(guest, *to);
  }
  const bool empties = moves.size() == guests.size() && draft.trial_keeps_room();
  for (const auto& [guest, to] : moves) layout.move_back(guest);
  if (!empties) moves.clear();
  return moves;
}

}  // namespace

void bring_home(Draft& draft) {
  const auto& layout = draft.layout();
  const bool packs = draft.policy().goal == BalanceGoal::pack;
  for (Index guest = 0; guest < layout.guests().size() && !draft.done(); ++guest) {
    const auto& one = layout.guest(guest);
    if (one.scene->home == kNoHost || !draft.ready(guest)) continue;
    const auto found = std::ranges::find(layout.hosts(), one.scene->home, &Layout::Host::id);
    if (found == layout.hosts().end() || !found->departed.empty()) continue;
    const auto home = static_cast<Index>(found - layout.hosts().begin());
    if ((!packs || is_fuller(layout, home, one.host)) && draft.stays_comfortable(guest, home) &&
        draft.may_go(guest, home))
      draft.add(guest, home, BalanceReason::home,
                "it ran there before its recovery; with it " + load_with(layout, guest, home));
  }
}

// Only in a round that has nothing else to do.
void empty_a_host(Draft& draft) {
  if (draft.policy().goal != BalanceGoal::pack || draft.size() > 0) return;
  const auto& layout = draft.layout();
  std::vector<std::pair<std::uint64_t, Index>> hosts;
  for (Index host = 0; host < layout.hosts().size(); ++host)
    if (const auto& one = layout.host(host);
        !one.guests.empty() && one.scene->candidate.promised_mib == 0)
      hosts.emplace_back(one.guest_mib, host);
  std::ranges::sort(hosts);
  for (const auto& [mib, host] : hosts) {
    if (draft.done() || draft.size() > 0) return;
    const auto why = name_of(layout.host(host)) + " has only " + std::to_string(mib) +
                     " MiB of guests, and the others can take them; ";
    for (const auto& [guest, to] : emptying(draft, host))
      if (draft.done() ||
          !draft.add(guest, to, BalanceReason::pack, why + load_with(layout, guest, to)))
        break;
  }
}

}  // namespace wardom::core::balancing
