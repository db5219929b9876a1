// Outlet sets: the power devices of a host besides its BMC. A set is all the outlets that have to
// be off together for the host to be without power (docs/internals/decisions/0044). Data only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::core {

// The core is told only of confirmed sets.
struct OutletSetSettings {
  std::string name;                            // "pdu-a:3 + pdu-b:3"
  Duration poll{std::chrono::seconds{5}};      // between two readings while its host lives
  Duration timeout{std::chrono::seconds{20}};  // of one run of an agent
};

// on, off: every outlet reads so. partly_on: one reads on, and another off or not at all.
enum class OutletState : std::uint8_t { unknown, on, partly_on, off };

// A poll may wait for the others. withdraw: ends the order with the same ticket, as far as it has
// not been carried out; only that order is answered.
enum class OutletAction : std::uint8_t { poll, read, off, on, withdraw };

struct OutletOrder {
  Ticket ticket;
  HostId host;
  std::size_t set{0};  // among those of the host
  OutletAction action{OutletAction::read};
};

struct OutletAnswer {
  Ticket ticket;
  OutletState state{OutletState::unknown};  // always unknown after `off` and `on`
  std::string error;                        // empty: every agent succeeded
};

}  // namespace wardom::core
