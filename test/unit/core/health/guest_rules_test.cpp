#include <catch2/catch.hpp>

#include "core/health/judged_host.hpp"

namespace wardom::core::judged {

TEST_CASE("only_guests_that_suffer_together_point_at_their_host", "[guests]") {
  const bool of_disks = GENERATE(false, true);
  JudgedHost host;
  host.kernel.guests.assign(4,
                            {.guest = {}, .vcpus = 2, .cpus = 1, .steal = 0, .disk_latency_ms = 2});
  const auto suffer = [&](std::size_t guest) {
    if (of_disks)
      host.kernel.guests[guest].disk_latency_ms = 400;
    else
      host.kernel.guests[guest].steal = 0.9;
  };
  suffer(0);
  suffer(1);
  CHECK(host.run(100) == healthy);
  CHECK(host.health.guests == host.kernel.guests);
  suffer(2);
  CHECK(host.run(20) == healthy);
  CHECK(host.run(20) == watch);
  CHECK_THAT(host.gravest().what, Catch::StartsWith("3 of 4 "));
  CHECK(host.gravest().load_related != of_disks);
  CHECK(host.gravest().may_be_shared == of_disks);
}

}  // namespace wardom::core::judged
