#include "libha/core/decider/retry_order.hpp"

#include <algorithm>
#include <catch2/catch.hpp>

using namespace wardom;
using namespace wardom::core;

TEST_CASE("hosts_that_refuse_a_guest_are_asked_again_in_turn", "[scheduler]") {
  std::vector<Candidate> fit(4);
  for (std::uint16_t i = 0; i < 4; ++i) {
    fit[i].host = HostId{static_cast<std::uint16_t>(i + 1)};
    fit[i].load.memory_total_mib = fit[i].load.memory_free_mib =
        i == 1 ? 64 : 8192;  // host 2 has no room
  }
  Seeker request;
  request.memory_kib = std::uint64_t{1024} * 1024;
  request.tried = {HostId{4}, HostId{1}, HostId{3}, HostId{2}};
  std::vector<HostId> asked;
  for (int round = 0; round < 4; ++round) {
    const HostId host = place_without(still_excluded(request, fit, {}), request, fit, {}).target;
    asked.push_back(host);
    std::erase(request.tried, host);
    request.tried.insert(request.tried.begin(), host);
  }
  CHECK(asked == std::vector{HostId{3}, HostId{1}, HostId{4}, HostId{3}});
}
