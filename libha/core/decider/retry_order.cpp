#include "libha/core/decider/retry_order.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace wardom::core {

Place place_without(std::vector<HostId> excluded, Seeker request, const std::vector<Candidate>& fit,
                    const PlacementPolicy& policy) {
  request.tried = std::move(excluded);
  return place({std::move(request)}, fit, policy).front();
}

std::vector<HostId> still_excluded(const Seeker& request, const std::vector<Candidate>& fit,
                                   const PlacementPolicy& policy) {
  const auto first = [&](std::ptrdiff_t count) {
    return std::vector(request.tried.begin(), request.tried.begin() + count);
  };
  const auto counts = std::views::iota(std::ptrdiff_t{1}, std::ssize(request.tried) + 1);
  const auto too_many = std::ranges::partition_point(counts, [&](std::ptrdiff_t count) {
    return place_without(first(count), request, fit, policy).target != kNoHost;
  });
  return first(static_cast<std::ptrdiff_t>(too_many - counts.begin()));
}

}  // namespace wardom::core
