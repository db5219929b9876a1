// A guest's state for people: without the phases of its handover between hosts.
#pragma once

#include <optional>
#include <string>

#include "libha/api/guests.hpp"

namespace wardom::api {

inline std::string plain_state(GuestState state, std::optional<GuestCondition> condition) {
  using enum GuestState;
  if (condition) return mapping::word_of(*condition);
  if (state == assigned || state == claimed) return word_of(starting);
  if (state == yielding) return "stopping";
  return word_of(state == yielded ? stopped : state);
}

}  // namespace wardom::api
