// The guest that `host update` runs for a moment, to see that a host can start one.
#pragma once

namespace wardom::api {

inline constexpr const char* kTrialGuest = "wardom-trial";

}  // namespace wardom::api
