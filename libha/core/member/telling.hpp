// Which changes of a host are told to people (Event), so that each is told once.
#pragma once

#include "libha/core/detect/judge.hpp"

namespace wardom::core {

// A host as people were last told of it.
enum class Presence : std::uint8_t {
  unknown,  // nothing was told, nor is anything worth telling
  there,
  unwatched,  // it lives, its wardomd does not
  gone,
  left,  // in good order, so its return is no news
};

// Nothing is heard of it. At first it may be its wardomd alone that has stopped.
bool is_silent(HostState state);

// What becomes of that by the host's state now, and what there is to tell. lasts: it has been
// silent for long enough to be told of. That a host is dead is told with the verdict.
Event tell(Presence& told, HostState state, bool lasts);

}  // namespace wardom::core
