#include "libha/core/placement/packing.hpp"

#include <algorithm>
#include <numeric>
#include <optional>

namespace wardom::core {
namespace {

// A look at all bins costs as much as so many placings.
constexpr std::size_t kBinsPerStep = 16;
// A wrong turn early on is not mended by any number of later ones: each place of the newcomer is
// tried for a while, then each for so many times as long.
constexpr std::uint64_t kFirstPatience = 64;
constexpr std::uint64_t kMorePatience = 8;

enum class Outcome { found, none, cut };

// Depth first over the items, the largest first. Each is tried where it is, then in the others from
// the one that it fills best. Only those before it are in their bins by then.
class Search {
 public:
  Search(PackItem& newcomer, std::vector<PackItem*> items, const std::vector<PackBin>& bins)
      : newcomer_(newcomer), items_(std::move(items)), bins_(bins), rest_(items_.size() + 1) {
    std::stable_sort(items_.begin(), items_.end(),
                     [](const PackItem* a, const PackItem* b) { return a->size > b->size; });
    for (std::size_t i = items_.size(); i > 0; --i) rest_[i - 1] = rest_[i] + items_[i - 1]->size;
  }

  bool run(std::uint64_t& steps) {
    const auto total = std::accumulate(
        bins_.begin(), bins_.end(), std::uint64_t{0},
        [](std::uint64_t sum, const PackBin& bin) { return sum + bin.room; });
    if (total < rest_[0] + newcomer_.size) return false;
    const auto openings = find_openings();
    for (auto patience = 2 * items_.size() + kFirstPatience;; patience *= kMorePatience) {
      bool cut = false;
      for (const auto bin : openings) {
        auto left = std::min<std::uint64_t>(patience, steps);
        const auto given = left;
        const auto outcome = look(bin, left);
        steps -= given - left;
        if (outcome == Outcome::found) return true;
        cut = cut || outcome == Outcome::cut;
        if (steps == 0) return false;
      }
      if (!cut) return false;
    }
  }

 private:
  // Where the newcomer could be, were it alone; first where the least is to be moved for it.
  std::vector<std::size_t> find_openings() const {
    std::vector<std::int64_t> room;
    for (const auto& bin : bins_) room.push_back(static_cast<std::int64_t>(bin.room));
    for (const auto* item : items_) room[item->bin] -= static_cast<std::int64_t>(item->size);
    std::vector<std::size_t> openings;
    for (std::size_t bin = 0; bin < bins_.size(); ++bin)
      if (may_go(newcomer_, bin, bins_)) openings.push_back(bin);
    std::stable_sort(openings.begin(), openings.end(),
                     [&](std::size_t a, std::size_t b) { return room[a] > room[b]; });
    return openings;
  }

  static bool may_go(const PackItem& item, std::size_t bin, const std::vector<PackBin>& bins) {
    return bins[bin].room >= item.size && (*item.allowed)[bin] &&
           std::none_of(item.apart->begin(), item.apart->end(),
                        [&](std::uint32_t group) { return bins[bin].apart[group]; });
  }

  void put(const PackItem& item, std::size_t bin) {
    now_[bin].room -= item.size;
    for (const auto group : *item.apart) now_[bin].apart[group] = true;
  }
  void take(const PackItem& item, std::size_t bin) {
    now_[bin].room += item.size;
    for (const auto group : *item.apart) now_[bin].apart[group] = false;
  }

  // One try of an item: 0 stands for none, 1 for the bin where it is; the others go by how much
  // room the item leaves there.
  struct Try {
    std::uint64_t rank{0};
    std::size_t bin{0};
    friend auto operator<=>(const Try&, const Try&) = default;
  };

  // The next bin for the item after `last`; nullopt: there is none, or what is left of room is in
  // pieces that are too small for the rest.
  std::optional<Try> next(std::size_t index, const Try& last) const {
    const auto& item = *items_[index];
    if (last.rank == 0 && may_go(item, item.bin, now_)) return Try{1, item.bin};
    std::optional<Try> best;
    std::uint64_t usable = 0;
    for (std::size_t bin = 0; bin < now_.size(); ++bin) {
      if (now_[bin].room >= items_.back()->size) usable += now_[bin].room;
      if (bin == item.bin || !may_go(item, bin, now_)) continue;
      const Try one{2 + now_[bin].room - item.size, bin};
      if (one > last && (!best || one < *best)) best = one;
    }
    return usable < rest_[index] ? std::nullopt : best;
  }

  Outcome look(std::size_t opening, std::uint64_t& steps) {
    now_ = bins_;
    put(newcomer_, opening);
    tried_.assign(items_.size() + 1, {});
    std::size_t index = 0;
    while (index < items_.size()) {
      const auto choice = next(index, tried_[index]);
      const auto cost = choice && choice->rank == 1 ? 1 : 1 + bins_.size() / kBinsPerStep;
      if (steps <= cost) {
        steps = 0;
        return Outcome::cut;
      }
      steps -= cost;
      if (choice) {
        put(*items_[index], choice->bin);
        tried_[index] = *choice;
        tried_[++index] = {};
        continue;
      }
      if (index == 0) return Outcome::none;
      --index;
      take(*items_[index], tried_[index].bin);
    }
    newcomer_.bin = opening;
    for (std::size_t i = 0; i < items_.size(); ++i) items_[i]->bin = tried_[i].bin;
    return Outcome::found;
  }

  PackItem& newcomer_;
  std::vector<PackItem*> items_;
  const std::vector<PackBin>& bins_;
  std::vector<std::uint64_t> rest_;  // the size of the items from this one on
  std::vector<PackBin> now_;
  std::vector<Try> tried_;
};

}  // namespace

bool pack(PackItem& newcomer, const std::vector<PackItem*>& items, const std::vector<PackBin>& bins,
          std::uint64_t& steps) {
  return Search(newcomer, items, bins).run(steps);
}

}  // namespace wardom::core
