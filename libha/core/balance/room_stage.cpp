// Lost room for deaths: clears a place for the guest that would stay down.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "libha/core/balance/stages.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/placement/filters.hpp"

namespace wardom::core::balancing {
namespace {

constexpr std::size_t kMostHostsCleared = 4;  // tried for one case
constexpr std::size_t kMostTargetsTried = 3;  // for one guest

// A case that is not covered, and the attempts to cover it.
class Clearing {
 public:
  Clearing(Draft& draft, std::size_t which)
      : draft_(draft),
        layout_(draft.layout()),
        which_(which),
        dead_(draft.deaths().cases()[which]),
        was_(draft.outcomes()[which]),
        stranded_(layout_.guest(was_.guest)) {}

  void run() {
    if (was_.lack == Lack::memory && !enough_in_all()) return;
    std::vector<Index> hosts;
    for (Index host = 0; host < layout_.hosts().size(); ++host)
      if (!has(dead_, host) && layout_.allowed(was_.guest, host)) hosts.push_back(host);
    std::ranges::stable_sort(hosts, std::greater{}, [&](Index host) { return layout_.room(host); });
    layout_.spend(layout_.hosts().size() * 50);
    hosts.resize(std::min(hosts.size(), kMostHostsCleared));
    const auto before = draft_.size();
    for (const Index host : hosts) {
      if (clear(host)) return;
      draft_.shrink(before);
    }
  }

 private:
  // No migration adds memory.
  bool enough_in_all() const {
    std::uint64_t room = 0;
    std::uint64_t needed = 0;
    for (Index host = 0; host < layout_.hosts().size(); ++host)
      if (has(dead_, host))
        needed += layout_.host(host).guest_mib;
      else
        room += layout_.room(host);
    layout_.spend(layout_.hosts().size() * 10);
    return room >= needed;
  }

  bool mended() const {
    return draft_.outcomes()[which_].lack < was_.lack &&
           draft_.deaths().outcome(which_, Margin::wide).lack < was_.lack;
  }

  // The guests whose leaving helps, the most fitting first: one of its group; otherwise the
  // smallest that frees enough, and then the largest that does not.
  std::vector<Index> in_the_way(Index host) const {
    const bool by_group = layout_.meets_group(was_.guest, host);
    const auto missing = stranded_.mib - std::min(stranded_.mib, layout_.room(host, Margin::wide));
    std::vector<Index> guests;
    for (const Index guest : layout_.host(host).guests) {
      const auto& groups = layout_.guest(guest).groups;
      if (draft_.ready(guest) &&
          (!by_group || std::ranges::find_first_of(groups, stranded_.groups) != groups.end()))
        guests.push_back(guest);
    }
    std::reverse(guests.begin(), std::ranges::partition_point(guests, [&](Index guest) {
                   return layout_.guest(guest).mib >= missing;
                 }));
    return guests;
  }

  std::string why(Index host) const {
    std::vector<HostId> ids;
    ids.reserve(dead_.size());
    for (const Index dead : dead_) ids.push_back(layout_.host(dead).id());
    return "if " + hosts_text(ids) + " died, " + stranded_.seeker().name + " (" +
           std::to_string(stranded_.mib) + " MiB) would find no host" +
           (was_.lack == Lack::apart ? " without a guest of its group" : " with room") +
           "; this clears a place on " + name_of(layout_.host(host));
  }

  // No host is overloaded for room that `tolerate` does not ask for.
  bool too_dear(Index guest, Index to) const {
    const auto& host = layout_.host(to);
    return layout_.scene().placement.tolerate == 0 &&
           host.usage.cpu + layout_.guest(guest).usage.cpu > host.supply.cpus;
  }

  bool move_off(Index guest, Index host) {
    std::size_t tried = 0;
    for (const Index to : draft_.targets(guest)) {
      if (has(dead_, to) || !draft_.may_go(guest, to) || too_dear(guest, to)) continue;
      if (draft_.done() || ++tried > kMostTargetsTried) break;
      if (draft_.add(guest, to, BalanceReason::room, why(host))) return true;
    }
    return false;
  }

  bool clear(Index host) {
    while (!mended()) {
      if (!std::ranges::any_of(in_the_way(host), [&](Index guest) {
            return !draft_.done() && move_off(guest, host);
          }))
        return false;
    }
    return true;
  }

  Draft& draft_;
  const Layout& layout_;
  const std::size_t which_;
  const std::vector<Index>& dead_;
  const Outcome was_;
  const Layout::Guest& stranded_;
};

}  // namespace

void mend_room(Draft& draft) {
  for (std::size_t which = 0; which < draft.outcomes().size() && !draft.done(); ++which)
    if (draft.outcomes()[which].lack != Lack::none) Clearing(draft, which).run();
}

}  // namespace wardom::core::balancing
