// One reading of a running guest's signs of life (life_signs.hpp).
#pragma once

#include <cstdint>

namespace wardom::libvirt {

struct LifeReading {
  // It does not run, has a job such as a backup, or libvirt does not tell. Nothing else is known.
  bool excused{true};
  bool agent_answers{false};  // it does so while its file systems are frozen, too
  bool agent_closed{false};   // it has an agent's channel, and nothing in it has that open
  std::uint64_t resets{0};    // changes when it reboots from inside or is reset
  std::uint64_t activity{0};  // disk requests completed and packets sent
};

}  // namespace wardom::libvirt
