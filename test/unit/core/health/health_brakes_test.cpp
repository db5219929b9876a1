#include "libha/core/health/health_brakes.hpp"

#include <catch2/catch.hpp>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace wardom::core {
namespace {

struct BrakesRig {
  HealthRuling before{true};
  HealthPause pause{HealthPause::none};
  std::size_t room_for{100};  // hosts that may be emptied

  static HostRuling weighed(std::uint16_t host, HealthState called) {
    return {HostId{host}, called, called};
  }
  const HealthRuling& rule(std::size_t members, const std::vector<HostRuling>& hosts) {
    HealthRuling ruling{true, kNoHost, pause, hosts};
    apply_brakes(ruling, before, members,
                 [&](const std::vector<HostId>& emptied) { return emptied.size() <= room_for; });
    return before = ruling;
  }
};

}  // namespace

TEST_CASE_METHOD(BrakesRig, "a_third_may_be_ill_and_probation_is_no_illness", "[brakes]") {
  auto returned = weighed(2, HealthState::watch);
  returned.probation = true;
  rule(3, {weighed(1, HealthState::evacuating), returned});
  CHECK(before.hosts[0].state == HealthState::evacuating);
  CHECK(before.hosts[1].state == HealthState::quarantined);
  rule(3, {weighed(1, HealthState::evacuating), returned, weighed(3, HealthState::quarantined)});
  CHECK(before.hosts[0].state == HealthState::watch);
  CHECK(before.hosts[0].brake == HealthBrake::too_many);
  CHECK(before.hosts[1].state == HealthState::quarantined);
}

TEST_CASE_METHOD(BrakesRig, "the_host_that_is_being_emptied_keeps_the_room", "[brakes]") {
  room_for = 1;
  rule(9, {weighed(2, HealthState::evacuating)});
  room_for = GENERATE(0U, 1U);
  rule(9, {weighed(1, HealthState::evacuating), weighed(2, HealthState::evacuating)});
  CHECK(before.hosts[0].state == HealthState::quarantined);
  CHECK(before.hosts[0].brake == HealthBrake::no_room);
  CHECK(before.hosts[1].state == HealthState::evacuating);
}

TEST_CASE_METHOD(BrakesRig, "no_evacuation_begins_in_a_pause", "[brakes]") {
  pause = GENERATE(HealthPause::recovery, HealthPause::split);
  CHECK(rule(3, {weighed(1, HealthState::evacuating)}).hosts[0].brake == HealthBrake::paused);
  CHECK(before.state_in_force(HostId{1}) == HealthState::quarantined);
}

TEST_CASE_METHOD(BrakesRig, "a_guest_flees_only_to_a_host_that_is_less_ill", "[brakes]") {
  room_for = 1;
  auto in_warm_room = weighed(4, HealthState::watch);
  in_warm_room.brake = HealthBrake::shared;
  rule(12, {weighed(1, HealthState::evacuating), weighed(2, HealthState::evacuating),
            weighed(3, HealthState::quarantined), in_warm_room});
  const auto flees = [&](std::uint16_t from, std::uint16_t to, HealthState reported) {
    return is_refuge(before, HostId{from}, HostId{to}, reported);
  };
  CHECK_FALSE(flees(1, 2, HealthState::evacuating));
  CHECK(flees(1, 3, HealthState::quarantined));
  CHECK(flees(1, 4, HealthState::evacuating));
  CHECK(flees(3, 5, HealthState::unknown));
  CHECK_FALSE(flees(3, 5, HealthState::quarantined));
}

}  // namespace wardom::core
