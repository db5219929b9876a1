// Who asks on the control socket, and what they may do.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace wardom::control {

// Each includes those before it. `root` is for what only Wardom's own agents ask.
enum class Role : std::uint8_t { none, viewer, operator_, admin, root };

inline constexpr std::array<std::string_view, 5> kRoleNames{"none", "viewer", "operator", "admin",
                                                            "root"};

constexpr std::string_view to_text(Role role) {
  return kRoleNames.at(static_cast<std::size_t>(role));
}

// The field of a request that holds {"uid","user","role"}. The server writes it from the socket's
// credentials, over whatever the client sent; it travels with a request to other hosts.
inline constexpr const char* kCallerField = "caller";

struct Caller {
  std::uint32_t uid{0};
  std::string user{"root"};  // the login name, or the number where there is none
  Role role{Role::root};
};

}  // namespace wardom::control
