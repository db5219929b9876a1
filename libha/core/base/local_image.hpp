// The need that names a reason for need::kBound.
#pragma once

#include <string_view>

namespace wardom::need {

// file:PATH or volume:POOL/NAME, cut to fit: a waived image of the host's own that has held the
// guest's data. It may be a backing file by now.
inline constexpr std::string_view kLocalImage = "local-image:";

}  // namespace wardom::need
