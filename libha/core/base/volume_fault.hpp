// Why wardomd has no use of the state volume.
#pragma once

#include <cstdint>

namespace wardom {

enum class VolumeFault : std::uint8_t {
  other,
  no_keeper,     // nothing listens on its socket
  keeper_ended,  // and has left its reason
  not_opened,    // the keeper runs, and keeps trying
  planned_hold,
  change_hold,  // the volume is being moved, or gets other lease times
};

constexpr bool is_hold(VolumeFault fault) {
  return fault == VolumeFault::planned_hold || fault == VolumeFault::change_hold;
}

}  // namespace wardom
