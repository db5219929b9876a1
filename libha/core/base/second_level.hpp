// The format level that follows the released one. docs/internals/volume-format.md, "Adding to a
// format level", says how a field or a ring message is added to it.
#pragma once

#include "libha/core/base/level.hpp"

namespace wardom {

inline constexpr Level kSecondLevel{2};

}  // namespace wardom
