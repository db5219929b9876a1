// A state volume that transfers so many bytes a second, one request at a time, in the order of
// their arrival. As in the keeper, the requests of one read follow one another.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "test/sim/world.hpp"

namespace wardom::sim {

// How long a write of this payload waits and takes.
Duration transfer_write(Domain& domain, std::size_t payload_bytes);
// Calls `done` when the storage has served all requests for these cells.
void transfer_read(Domain& domain, Host& host, const std::vector<Cell>& cells,
                   std::function<void()> done);

}  // namespace wardom::sim
