// Each daemon leaves a copy of the wardom.toml that it was started with, beside its socket.
#pragma once

namespace wardom {

inline constexpr const char* kDaemonConfigCopy = "wardomd.toml";
inline constexpr const char* kKeeperConfigCopy = "wardom.toml";  // once it has joined the volume
inline constexpr const char* kHealthConfigCopy = "wardom.toml";

}  // namespace wardom
