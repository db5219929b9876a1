// Lets a scan over all guests be skipped: Target ticks on every beat, and mostly nothing changes.
#pragma once

#include <cstdint>

#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"

namespace wardom::core {

// The default value equals no real one, so the first scan always runs.
struct InputRevisions {
  std::uint64_t board{0};
  std::uint64_t table{0};
  std::uint64_t libvirt{0};
  friend bool operator==(const InputRevisions&, const InputRevisions&) = default;
};

inline InputRevisions input_revisions(const Board& board, const OwnTable& table,
                                      const LocalGuests& guests) {
  return {board.revision(), table.revision(), guests.revision()};
}

}  // namespace wardom::core
