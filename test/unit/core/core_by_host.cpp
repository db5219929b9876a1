#include <catch2/catch.hpp>

#include <algorithm>
#include <map>

#include "libha/core/base/by_host.hpp"
#include "libha/core/model/turn.hpp"

using namespace wardom;
using namespace wardom::core;

TEST_CASE("by_host_is_a_map_also_where_hosts_share_a_place", "[by_host]") {
  constexpr std::uint16_t kIds[] = {1, 2, 33, 65, 66, 1025, 2000};
  ByHost<int> values;
  std::map<HostId, int> model;
  Random random(1);
  for (int step = 0; step < 500; ++step) {
    const HostId host{kIds[random.next() % std::size(kIds)]};
    if (random.next() % 2 == 0) {
      REQUIRE(++values[host] == ++model[host]);
    } else {
      values.erase(host);
      model.erase(host);
    }
    REQUIRE(std::ranges::equal(values, model));
    for (const auto id : kIds) REQUIRE(values.contains(HostId{id}) == model.contains(HostId{id}));
  }
}

TEST_CASE("a_copy_by_host_has_values_of_its_own", "[by_host]") {
  ByHost<int> values;
  values[HostId{1}] = 1;
  const auto copy = values;
  values[HostId{1}] = 2;
  CHECK(copy.at(HostId{1}) == 1);
}
