// How a write that the storage has lost is recognised: by a rollback to a snapshot, or a wipe.
#pragma once

#include "libha/core/base/ids.hpp"

namespace wardom::disk {

// One write of a cell. All zero: the cell is empty.
struct WriteMark {
  Incarnation incarnation;
  Sequence sequence;
};

// `known` was acknowledged or read before the read that shows `found` was issued. A later boot of
// the cell's owner has built on what it found there, and what it writes counts.
constexpr bool is_lost(const WriteMark& known, const WriteMark& found) {
  return found.sequence < known.sequence && found.incarnation.number <= known.incarnation.number;
}

}  // namespace wardom::disk
