// Format level 2, which is released and frozen. A new field or ring message is level 3: see
// docs/internals/volume-format.md, "Adding to a format level".
#pragma once

#include "libha/core/base/level.hpp"

namespace wardom {

inline constexpr Level kSecondLevel{2};

}  // namespace wardom
