// Format level 2, which is released and frozen.
#pragma once

#include "libha/core/base/level.hpp"

namespace wardom {

inline constexpr Level kSecondLevel{2};

}  // namespace wardom
