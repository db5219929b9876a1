// How a command ends, and what wardomd answers to the request behind it.
#pragma once

namespace wardom {

inline constexpr int kDone = 0;
inline constexpr int kFailed = 1;
inline constexpr int kUsage = 2;    // of the command line, or of the configuration
inline constexpr int kRefused = 3;  // for safety

}  // namespace wardom
