#include "libha/core/model/read_queue.hpp"

#include <algorithm>
#include <iterator>

namespace wardom::core {

void ReadQueue::remove_all(Region region) {
  const auto is_of_region = [region](const Cell& cell) { return cell.region == region; };
  std::erase_if(round_, is_of_region);
  std::erase_if(next_round_, is_of_region);
}

std::vector<Cell> ReadQueue::take(std::size_t at_most) {
  if (round_.empty()) {
    for (const Region region : {Region::decision, Region::ballot, Region::table})
      std::ranges::copy_if(next_round_, std::back_inserter(round_),
                           [region](const Cell& cell) { return cell.region == region; });
    next_round_.clear();
  }
  const auto end = round_.begin() + static_cast<std::ptrdiff_t>(std::min(at_most, round_.size()));
  std::vector<Cell> cells(round_.begin(), end);
  round_.erase(round_.begin(), end);
  return cells;
}

}  // namespace wardom::core
