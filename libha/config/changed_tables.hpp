// Which parts of wardom.toml differ between two versions of it. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace wardom {

// The names of the top-level tables whose keys or values differ; comments and layout do not count.
// "host" is among them only if the [[host]] of that id differs. A text that is not TOML has none.
std::set<std::string> changed_tables(std::string_view before, std::string_view after,
                                     unsigned host_id);

// The keys that were added, removed or changed, such as "timing.profile" or "host.n2.bmc.address".
std::set<std::string> changed_keys(std::string_view before, std::string_view after);

// Whether wardom-health reads one of those tables.
bool health_is_affected(const std::set<std::string>& tables);

}  // namespace wardom
