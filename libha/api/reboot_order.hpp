// How the maintenance that a plain `reboot` orders is told from a person's.
#pragma once

#include <string_view>

namespace wardom::api {

// In place of a user's name, to which wardomd adds the host. No user has this one.
inline constexpr const char* kRebootAsker = "its reboot";

inline bool is_ordered_by_reboot(std::string_view by) { return by.starts_with(kRebootAsker); }

}  // namespace wardom::api
