#include <catch2/catch.hpp>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {

TEST_CASE("a_service_that_dies_again_and_again_quarantines_and_a_long_hang_is_one", "[service]") {
  JudgedHost host;
  host.kernel.parts.push_back(working(Component::service, "libvirtd", Need::essential,
                                      {{metric::kRestarts}, {metric::kHangs}}));
  CHECK(host.run(20, [&] { ++host.value("libvirtd", 1); }) == healthy);
  for (const HealthState state : {healthy, watch, watch, quarantined}) {
    host.run(5);
    ++host.value("libvirtd");
    CHECK(host.run(5) == state);
  }
}

}  // namespace wardom::core::judged
