#include "libha/core/guests/stall_handler.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {
namespace {

struct StallRig : GuestsRig {
  StallHandler handler{capacity, table, guests, late_writes, stopper, idle, policy};
  const std::string store_need{"store:nbd:filer"};
  DiskWait wait{"nbd://filer:10809"};
  bool peer_is_heard{true};

  // Host 2 has room for only one of the two guests, and g1 comes first.
  void begin(FailureResponse response = FailureResponse::elsewhere) {
    std::vector entries{held_entry(1), held_entry(2)};
    for (auto& own : entries) {
      own.needs = {store_need};
      own.memory_kib = 40U << 20U;
      own.on_failure[static_cast<std::size_t>(Failure::io_error)] = response;
    }
    ready.late_writes = seconds{10};
    load(entries);
    see(Running::yes);
    see(Running::yes, Stopped::none, 2);
  }

  void peer_reaches(bool reaches) {
    stored[kPeer] = {};
    if (reaches)
      stored[kPeer].offers = {"reaches:" + to_uuid(kWeb), "reaches:" + to_uuid(guest_id(2))};
    else
      stored[kPeer].missing = {store_need};
    read();
  }

  void stall_for(Duration time) {
    for (const auto end = now() + time; now() < end;) {
      pass(seconds{1});
      if (peer_is_heard) hear_peer();
      wait.waited += seconds{1};
      guests.on_disks({{{kWeb, wait}, {guest_id(2), wait}}});
      handler.tick(turn);
      stopper.tick(std::nullopt, turn);
    }
  }

  void stall_until_stop_is_stored() {
    begin();
    peer_reaches(true);
    stall_for(policy.stall_after);
    REQUIRE(entry().parting);
    write();
  }
};

}  // namespace

TEST_CASE_METHOD(StallRig, "stall_is_only_named_by_default", "[stall_handler]") {
  begin(FailureResponse::resume);
  peer_reaches(true);
  stall_for(policy.stall_after - seconds{1});
  CHECK(problems_of(handler).empty());
  stall_for(policy.stall_after);
  CHECK(mentions(problems_of(handler).at(0).what, wait.store));
  CHECK_FALSE(entry().parting);
}

TEST_CASE_METHOD(StallRig, "stall_restarts_only_as_many_as_have_room", "[stall_handler]") {
  stall_until_stop_is_stored();
  CHECK(entry().anew == Anew::elsewhere);
  stall_for(policy.stall_after);
  CHECK_FALSE(entry(2).parting);
  CHECK(mentions(problems_of(handler).at(1).remedy, "make room"));
}

TEST_CASE_METHOD(StallRig, "guest_that_errors_have_paused_restarts_likewise", "[stall_handler]") {
  const bool reaches = GENERATE(false, true);
  wait.writes = DiskWait::Writes::failed;
  begin();
  see(Running::io_error);
  peer_reaches(reaches);
  stall_for(policy.stall_after);
  CHECK(entry().parting == reaches);
}

TEST_CASE_METHOD(StallRig, "wait_that_no_peer_is_asked_about_is_left_to_others",
                 "[stall_handler]") {
  begin();
  stall_for(policy.stall_after - seconds{1});
  CHECK(handler.decides_about(kWeb));
  stall_for(seconds{1});
  CHECK_FALSE(handler.decides_about(kWeb));
  table.change().missing = {store_need};
  CHECK(handler.decides_about(kWeb));
}

TEST_CASE_METHOD(StallRig, "host_that_says_nothing_reaches_no_store", "[stall_handler]") {
  begin();
  stall_for(10 * policy.stall_after);
  CHECK_FALSE(entry().parting);
}

TEST_CASE_METHOD(StallRig, "offer_of_a_silent_host_counts_for_nothing", "[stall_handler]") {
  begin();
  peer_reaches(true);
  peer_is_heard = false;
  stall_for(2 * policy.stall_after);
  CHECK(mentions(problems_of(handler).at(0).remedy, "has not seen another host reach it"));
  peer_is_heard = true;
  stall_for(late_wait(ready.late_writes) - seconds{2});
  CHECK_FALSE(entry().parting);
  stall_for(seconds{3});
  CHECK(entry().parting);
}

TEST_CASE_METHOD(StallRig, "guest_is_not_stopped_while_its_host_cannot_observe_the_offers",
                 "[stall_handler]") {
  const bool loses_volume = GENERATE(true, false);
  begin();
  peer_reaches(true);
  while (wait.waited < 2 * policy.stall_after) {
    if (loses_volume)
      late_writes.on_storage_failed(now());
    else
      late_writes.on_unobserved(now());
    stall_for(ready.late_writes / 2);
  }
  CHECK_FALSE(entry().parting);
  stall_for(ready.late_writes);
  CHECK(entry().parting);
}

TEST_CASE_METHOD(StallRig, "guest_is_not_stopped_while_a_table_is_in_doubt", "[stall_handler]") {
  const int seconds_in_doubt = GENERATE(1, 2);
  begin();
  peer_reaches(true);
  stall_for(policy.stall_after - seconds{1});
  damage_table(kThird);
  stall_for(seconds{seconds_in_doubt});
  CHECK_FALSE(entry().parting);
  read();
  stall_for(seconds{1});
  CHECK(entry().parting == (seconds_in_doubt == 1));
  stall_for(late_wait(ready.late_writes));
  CHECK(entry().parting);
}

TEST_CASE_METHOD(StallRig, "common_stall_may_end_later_on_this_host", "[stall_handler]") {
  begin();
  peer_reaches(false);
  stall_for(10 * policy.stall_after);
  peer_reaches(true);
  stall_for(StallHandler::kAfterCommonStall - seconds{2});
  CHECK_FALSE(entry().parting);
  stall_for(seconds{3});
  CHECK(entry().parting);
}

TEST_CASE_METHOD(StallRig, "stall_that_began_in_a_hold_may_have_been_common", "[stall_handler]") {
  begin();
  peer_reaches(true);
  handler.tick(turn);
  pass(policy.stall_after);
  wait.waited = policy.stall_after;
  stall_for(StallHandler::kAfterCommonStall - seconds{2});
  CHECK_FALSE(entry().parting);
  stall_for(seconds{4});
  CHECK(entry().parting);
}

TEST_CASE_METHOD(StallRig, "guest_whose_writes_the_kernel_keeps_lives", "[stall_handler]") {
  wait.writes = DiskWait::Writes::queued;
  begin();
  peer_reaches(true);
  stall_for(10 * policy.stall_after);
  CHECK_FALSE(entry().parting);
  CHECK(mentions(problems_of(handler).at(0).remedy, "last writes"));
}

TEST_CASE_METHOD(StallRig, "store_that_returns_before_the_kill_spares_it", "[stall_handler]") {
  stall_until_stop_is_stored();
  guests.on_disks({});
  stopper.tick(std::nullopt, turn);
  CHECK(orders.acts.empty());
  CHECK_FALSE(entry().parting);
}

TEST_CASE_METHOD(StallRig, "earlier_daemons_kill_is_no_stop_by_a_person", "[stall_handler]") {
  stall_until_stop_is_stored();
  stopper.forget_all();
  stopper.tick(std::nullopt, turn);
  REQUIRE_FALSE(entry().parting);
  pass(seconds{10});
  stopper.on_guest(seen_as(Running::no, Stopped::by_admin), turn);
  CHECK(entry().parting);
}

TEST_CASE_METHOD(StallRig, "yield_waits_until_the_last_write_cannot_land", "[stall_handler]") {
  stall_until_stop_is_stored();
  stall_for(seconds{1});
  stopper.on_done(finish(Act::kill, Running::no), now());
  SECTION("the connection could not be aborted") { wait.writes = DiskWait::Writes::queued; }
  SECTION("the store answers nobody any more") { peer_reaches(false); }
  stall_for(10 * policy.stall_after);
  CHECK(mentions(problems_of(stopper, now()).at(0).what, wait.store));
  wait.writes = DiskWait::Writes::sent;
  peer_reaches(true);
  stall_for(ready.late_writes);
  CHECK(entry().phase == GuestPhase::holding);
  stall_for(seconds{5});
  CHECK(entry().phase == GuestPhase::yielded);
}

}  // namespace wardom::core::sample
