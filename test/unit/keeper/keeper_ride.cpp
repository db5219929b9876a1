// What the keeper requires before grants lengthen its host's window.
#include <catch2/catch.hpp>

#include "keeper_times.hpp"
#include "libha/core/lease/ride.hpp"

using namespace wardom;
using namespace wardom::keeper;
using namespace std::chrono_literals;

namespace {

constexpr Duration kRideWindow = 16s;
constexpr HostId kTwo{2}, kThree{3};

// Its newest heartbeat, at(0), is acknowledged and names these.
Ride new_ride(std::vector<HostId> unasked = {}, bool takes_part = true) {
  Ride ride(takes_part, kRideWindow);
  ride.submitted(at(0s), std::move(unasked));
  ride.acknowledged(at(0s));
  return ride;
}

bool allows(const Ride& ride, Instant stamp, std::vector<HostId> unasked = {}) {
  return ride.allows(stamp, unasked);
}

}  // namespace

TEST_CASE("only_a_moment_that_the_keeper_has_noted_counts") {
  auto ride = new_ride();
  CHECK_FALSE(allows(ride, at(5s)));
  CHECK(ride.stamp(at(5s)) == at(5s));
  CHECK(allows(ride, at(5s)));
  CHECK_FALSE(allows(ride, at(5s) + Duration{1}));
  CHECK_FALSE(allows(ride, at(9s)));
}

TEST_CASE("a_host_that_does_not_take_part_never_rides") {
  auto ride = new_ride({}, false);
  ride.stamp(at(5s));
  CHECK_FALSE(ride.takes_part());
  CHECK_FALSE(allows(ride, at(5s)));
}

// Others must be able to read that this host may do it, and whom it leaves out.
TEST_CASE("nothing_counts_before_a_heartbeat_of_this_keeper_is_acknowledged") {
  Ride ride(true, kRideWindow);
  ride.submitted(at(0s), {kTwo});
  ride.stamp(at(1s));
  CHECK_FALSE(allows(ride, at(1s)));
  ride.acknowledged(at(0s));
  CHECK(allows(ride, at(1s)));
  CHECK(allows(ride, at(1s), {kTwo}));
  CHECK_FALSE(allows(ride, at(1s), {kThree}));
}

TEST_CASE("whoever_is_left_out_is_named_by_every_heartbeat_that_may_be_read") {
  auto ride = new_ride({kTwo});
  ride.stamp(at(1s));
  ride.submitted(at(2s), {kTwo, kThree});
  CHECK(allows(ride, at(1s), {kTwo}));
  CHECK_FALSE(allows(ride, at(1s), {kTwo, kThree}));  // not acknowledged yet
  ride.acknowledged(at(2s));
  CHECK(allows(ride, at(1s), {kTwo, kThree}));
  ride.submitted(at(3s), {kThree});  // may land, and then host 2 times this one
  CHECK_FALSE(allows(ride, at(1s), {kTwo}));
  CHECK(allows(ride, at(1s), {kThree}));
  ride.submitted(at(4s), {kTwo, kThree});
  CHECK_FALSE(allows(ride, at(1s), {kTwo}));
  ride.acknowledged(at(4s));
  CHECK(allows(ride, at(1s), {kTwo}));
  ride.acknowledged(at(3s));  // late: a newer one stands
  CHECK(allows(ride, at(1s), {kTwo}));
}

TEST_CASE("what_many_unacknowledged_heartbeats_have_said_is_not_forgotten") {
  auto ride = new_ride({kTwo});
  ride.stamp(at(1s));
  for (int i = 0; i < 200; ++i)
    ride.submitted(at(2s + i * 1s), i == 150 ? std::vector<HostId>{} : std::vector{kTwo});
  CHECK_FALSE(allows(ride, at(1s), {kTwo}));
}

TEST_CASE("moments_are_noted_a_sixteenth_of_the_window_apart") {
  auto ride = new_ride();
  CHECK(ride.due(at(4s)) == at(4s));
  ride.stamp(at(4s));
  CHECK(ride.due(at(4s)) == at(5s));
  CHECK(ride.due(at(9s)) == at(9s));
}

TEST_CASE("a_majority_extends_for_its_timeout_after_a_heartbeat_or_grants_from_all") {
  constexpr MajorityTerms kTerms{60'000, 77};
  Ride ride(true, kRideWindow);
  ride.submitted(at(0s), {}, kTerms);
  ride.acknowledged(at(0s));
  const auto by_majority = [&](Duration when) {
    return ride.accept({ride.stamp(at(when)), {}, kTerms.directory}, at(0s));
  };
  CHECK(by_majority(50s) == at(50s));
  CHECK(by_majority(70s) == at(60s));
  CHECK(ride.accept({ride.stamp(at(71s)), {}}, at(0s)) == at(71s));
  CHECK(by_majority(130s) == at(130s));
  CHECK(by_majority(140s) == at(131s));
  CHECK_FALSE(ride.accept({at(141s), {}, kTerms.directory}, at(0s)));  // never noted
}

TEST_CASE("a_majority_counts_only_under_terms_that_every_readable_heartbeat_names") {
  Ride ride(false, kRideWindow);
  ride.submitted(at(0s), {}, {60'000, 77});
  ride.acknowledged(at(0s));
  const Grants grants{ride.stamp(at(50s)), {}, 77};
  CHECK(ride.accept(grants, at(0s)) == at(50s));
  CHECK_FALSE(ride.accept({grants.stamp, {}}, at(0s)));
  CHECK_FALSE(ride.accept({grants.stamp, {}, 78}, at(0s)));
  ride.submitted(at(1s), {}, {30'000, 77});
  CHECK(ride.accept(grants, at(0s)) == at(30s));
  ride.submitted(at(2s), {}, {60'000, 78});
  CHECK_FALSE(ride.accept(grants, at(0s)));
}

TEST_CASE("an_off_reading_counts_only_in_the_directory_that_the_heartbeats_name") {
  auto ride = new_ride();
  const Grants grants{ride.stamp(at(5s)), {}, 0, 77};
  CHECK_FALSE(ride.accept(grants, at(0s)));
  ride.submitted(at(1s), {}, {0, 77});
  ride.acknowledged(at(1s));
  CHECK(ride.accept(grants, at(1s)) == at(5s));
  ride.submitted(at(2s), {}, {0, 78});
  CHECK_FALSE(ride.accept(grants, at(1s)));
}

TEST_CASE("the_grants_of_all_need_the_guardian_that_every_heartbeat_names") {
  constexpr DomainId kGuardian{4};
  Slot slot;
  state_ride_out(slot, true, kGuardian, Level{3});
  CHECK_FALSE(slot.rides_out);
  state_ride_out(slot, true, kGuardian, Level{4});
  Ride first(true, kRideWindow);
  first.submitted_slot(at(0s), slot);
  first.acknowledged(at(0s));
  Ride ride(true, kRideWindow);
  ride.resume(first.kept().value());
  const auto stamp = ride.stamp(at(5s));
  const auto accepts = [&](DomainId granted) {
    return ride.accept({stamp, {}, 0, 0, granted}, at(0s)).has_value();
  };
  CHECK(accepts(kGuardian));
  CHECK_FALSE(accepts(DomainId{}));
  CHECK_FALSE(accepts(DomainId{5}));
  state_ride_out(slot, true, DomainId{}, Level{4});
  ride.submitted_slot(at(1s), slot);
  CHECK_FALSE(accepts(DomainId{}));
  ride.acknowledged(at(1s));
  CHECK(accepts(DomainId{}));
}

TEST_CASE("a_successor_goes_by_what_all_heartbeats_say_that_may_be_read") {
  const bool rode_out = GENERATE(true, false);
  Ride first(rode_out, kRideWindow);
  first.submitted(at(0s), {kTwo, kThree}, {9000, 77});
  CHECK_FALSE(first.kept());
  first.acknowledged(at(0s));
  first.submitted(at(1s), {kThree}, {2000, 77});
  Ride next(true, kRideWindow);
  next.resume(first.kept().value());
  CHECK_FALSE(allows(next, first.stamp(at(4s))));
  const auto stamp = next.stamp(at(5s));
  CHECK(allows(next, stamp, {kThree}) == rode_out);
  CHECK_FALSE(allows(next, stamp, {kTwo}));
  CHECK(next.accept({stamp, {}, 77}, at(0s)) == at(2s));
  first.submitted(at(2s), {}, {2000, 78});
  CHECK(first.kept().value().majority == MajorityTerms{});
}
