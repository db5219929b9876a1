// Packing: room for one more item by another arrangement of those that have a place. Pure and
// deterministic.
#pragma once

#include <cstdint>
#include <vector>

namespace wardom::core {

struct PackItem {
  std::uint64_t size{0};
  const std::vector<bool>* allowed{nullptr};           // by bin
  const std::vector<std::uint32_t>* apart{nullptr};    // its groups: one of each in a bin at most
  std::size_t bin{0};                                  // where it is now
};

struct PackBin {
  std::uint64_t room{0};   // without the items
  std::vector<bool> apart; // by group: there is one already that does not move
};

// Looks for an arrangement of `items` and `newcomer` in which each has a bin that it may go to.
// true: their `bin` is that arrangement; items stay where they are as far as that is found to do.
// false: there is none, or none was found before `steps` had run down; what was used is taken off.
bool pack(PackItem& newcomer, const std::vector<PackItem*>& items, const std::vector<PackBin>& bins,
          std::uint64_t& steps);

}  // namespace wardom::core
