// Why a BMC could not be read, as far as anything depends on it.
#pragma once

#include <cstdint>

namespace wardom {

enum class PowerFault : std::uint8_t {
  other,         // also where it was read
  silence,       // no answer, as opposed to a refusal
  slow_session,  // silence while the session was being opened, which another attempt may outlast
};

}  // namespace wardom
