#include "libha/core/guests/local_guests.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "states_are_unknown_without_libvirt", "[local_guests]") {
  load_running();
  CHECK(guests.on_silent(true, turn));
  CHECK_FALSE(guests.on_silent(true, turn));
  CHECK(guests.connected());
  CHECK_FALSE(guests.responsive());
  CHECK(guests.find(kWeb)->running == Running::yes);
  guests.on_disconnected("closed", turn);
  CHECK(guests.find(kWeb)->running == Running::unknown);
  CHECK(problems_of(guests).size() == 1);
  guests.on_connected();
  CHECK(guests.responsive());
  CHECK(guests.find(kWeb) == nullptr);
}

TEST_CASE_METHOD(GuestsRig, "failure_follows_from_how_the_guest_stopped", "[local_guests]") {
  see(Running::no, Stopped::failed);
  CHECK(guests.failure_of(kWeb) == Failure::crash);
  see(Running::no, Stopped::by_guest);
  CHECK(guests.failure_of(kWeb) == Failure::shutdown);
  see(Running::io_error);
  CHECK(guests.failure_of(kWeb) == Failure::io_error);
  see(Running::no, Stopped::by_admin);
  CHECK_FALSE(guests.failure_of(kWeb));
}

TEST_CASE_METHOD(GuestsRig, "successful_start_voids_an_earlier_off", "[local_guests]") {
  see(Running::no);
  order_act(Act::start, held_entry(), turn);
  guests.on_start_done(finish(Act::start, Running::unknown), nullptr);
  CHECK(guests.find(kWeb)->running == Running::unknown);
}

}  // namespace wardom::core::sample
