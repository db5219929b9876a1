// What keeps a domain from acting on all that its hosts' own causes call for.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "libha/core/model/health_records.hpp"

namespace wardom::core {

// Whether the domain, with these hosts emptied, has room for the guests of one more that dies.
// The last of them is the one that waits. nullopt: that is not looked at now.
using HasSpareRoom = std::function<std::optional<bool>(const std::vector<HostId>& emptied)>;

// `ruling.hosts`: the living hosts, as CauseCorrelator has weighed them. Gives each its state and
// its brake. An evacuation that `before` has begun goes on whatever the room: to leave it half done
// gains none, since an emptied host still takes a guest that fits nowhere else.
// `awaiting_repair`: hosts that do not count towards the third.
void apply_brakes(HealthRuling& ruling, const HealthRuling& before, std::size_t members,
                  const HasSpareRoom& has_spare_room,
                  const std::vector<HostId>& awaiting_repair = {});

// Whether a guest that leaves `from` for its health is better off on `to`. `reported`: by `to`.
bool is_refuge(const HealthRuling& ruling, HostId from, HostId to, HealthState reported);

}  // namespace wardom::core
