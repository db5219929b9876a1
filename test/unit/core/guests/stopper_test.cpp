#include "libha/core/guests/stopper.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "isolated_guest_is_recorded_killed_drained_and_yielded", "[stopper]") {
  load_running();
  stopper.tick(seconds{10}, turn);
  CHECK(entry().parting);
  CHECK(orders.acts.empty());
  write();
  stopper.tick(seconds{11}, turn);
  stopper.on_done(finish(Act::kill, Running::no), now());
  CHECK(stopper.tick(std::nullopt, turn).empty());
  CHECK(stopper.is_draining(kWeb));
  pass(milliseconds{250});
  CHECK(stopper.tick(std::nullopt, turn) == std::vector{kWeb});
  CHECK(entry().phase == GuestPhase::yielded);
  CHECK(stopper.empty());
}

TEST_CASE_METHOD(GuestsRig, "guest_that_runs_again_in_the_drain_is_not_yielded", "[stopper]") {
  load_running();
  stopper.tick(seconds{10}, turn);
  write();
  stopper.tick(seconds{11}, turn);
  stopper.on_done(finish(Act::kill, Running::no), now());
  see(Running::yes);
  CHECK_FALSE(stopper.is_draining(kWeb));
  pass(milliseconds{250});
  CHECK(stopper.tick(std::nullopt, turn).empty());
  stopper.on_done(finish(Act::kill, Running::no), now());
  pass(milliseconds{250});
  CHECK(stopper.tick(std::nullopt, turn) == std::vector{kWeb});
}

TEST_CASE_METHOD(GuestsRig, "isolation_response_that_has_not_begun_is_called_off", "[stopper]") {
  load_running();
  stopper.tick(seconds{10}, turn);
  write();
  stopper.tick(std::nullopt, turn);
  CHECK_FALSE(entry().parting);
  CHECK(orders.acts.empty());
}

TEST_CASE_METHOD(GuestsRig, "isolation_spares_a_guest_that_no_other_host_could_run", "[stopper]") {
  auto own = held_entry();
  SECTION("local disks") { own.needs = {need::make(need::kBound, std::to_string(kSelf.value))}; }
  SECTION("a label") { own.rules.labels = {"rare"}; }
  SECTION("avoided hosts") { own.rules.avoid = evidence.members(); }
  load({own});
  see(Running::yes);
  stopper.tick(seconds{10}, turn);
  CHECK_FALSE(entry().parting);
}

TEST_CASE_METHOD(GuestsRig, "inherited_stop_goes_on_without_isolation", "[stopper]") {
  auto own = held_entry();
  own.parting = true;
  load({own});
  stopper.tick(std::nullopt, turn);
  CHECK(finish(Act::kill, Running::no).guest == kWeb);
}

TEST_CASE_METHOD(GuestsRig, "inherited_stop_of_an_operator_is_noted_once", "[stopper]") {
  auto own = held_entry();
  own.parting = true;
  own.wanted = Wanted::stopped;
  load({own});
  orders.notes.clear();
  stopper.tick(std::nullopt, turn);
  stopper.tick(std::nullopt, turn);
  REQUIRE(orders.notes.size() == 1);
  CHECK(orders.notes[0].guest == kWeb);
  CHECK_THAT(orders.notes[0].text, Catch::Contains("the stop goes on, and it is killed after "));
}

TEST_CASE_METHOD(GuestsRig, "guest_that_ignores_its_power_button_is_killed", "[stopper]") {
  load_running();
  stopper.stop_for_pacemaker(kWeb, now() + seconds{5}, turn);
  write();
  stopper.tick(std::nullopt, turn);
  stopper.on_done(finish(Act::shutdown, Running::yes), now());
  REQUIRE(stopper.next_deadline() == now() + seconds{5});
  pass(seconds{5});
  stopper.tick(std::nullopt, turn);
  stopper.on_done(finish(Act::kill, Running::unknown), now());
  CHECK_FALSE(stopper.is_draining(kWeb));  // libvirt has not said that it is gone
  CHECK(problems_of(stopper, now()).size() == 1);
}

TEST_CASE_METHOD(DaemonRig, "yield_waits_for_a_probe_after_the_guests_end", "[stopper]") {
  load_running();
  stopper.tick(seconds{10}, turn);
  write();
  stopper.tick(seconds{11}, turn);
  stopper.on_done(finish(Act::kill, Running::no), now());
  guests.on_disks({.guests = {}, .answered = {{kWeb, now() - seconds{1}}}});
  pass(milliseconds{250});
  CHECK(stopper.tick(std::nullopt, turn).empty());
  guests.on_disks({.guests = {}, .answered = stopper.ended_guests()});
  CHECK(stopper.tick(std::nullopt, turn) == std::vector{kWeb});
}

}  // namespace wardom::core::sample
