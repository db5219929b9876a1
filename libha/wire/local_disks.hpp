// Where a guest's images are, as a host table of level 2 stores it.
#pragma once

#include "libha/core/model/records.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

// Whether it is within the format's limits.
bool fits(const LocalDisks& disks);
void write_local_disks(Writer& out, const LocalDisks& disks);
LocalDisks read_local_disks(Reader& in);

}  // namespace wardom::wire
