#include "libha/core/guests/operator_guests.hpp"

#include "core/guests/guests_rig.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"

namespace wardom::core::sample {

namespace {

struct OperatorRig : GuestsRig {
  Reclaimer reclaimer{board, table, guests, requests, starter, recorder};
  OperatorGuests commands{board,   table, guests,    requests, starter,
                          stopper, idle,  reclaimer, recorder, capacity};

  void command(GuestVerb verb, Duration shutdown = {}) {
    commands.on_command({kRequest, kWeb, verb, std::chrono::seconds{60}, shutdown, "root"}, turn);
    commands.tick(turn);
  }
  void load_off() {
    auto own = held_entry();
    own.wanted = Wanted::stopped;
    load({own});
    see(Running::no, Stopped::by_admin);
  }
  // From the stop's record to its end on the volume.
  void finish_stop() {
    write();
    stopper.tick(std::nullopt, turn);
    stopper.on_done(finish(Act::kill, Running::no), now());
    see(Running::no, Stopped::by_admin);
    pass(std::chrono::seconds{1});
    stopper.tick(std::nullopt, turn);
    write();
    commands.tick(turn);
  }
  // From the decider's assignment to the call of libvirt.
  void claim_assigned_start() {
    decision.assignments = {assigned(Cause::start, kSelf)};
    read();
    starter.tick(turn);
    starter.on_start_listed(grant_listing(), turn);
    check_claims();
    starter.on_start_listed(grant_listing(), turn);
  }
};

}  // namespace

TEST_CASE_METHOD(OperatorRig, "operator_is_not_told_to_resume_a_guest_that_migrates",
                 "[operator_guests]") {
  auto own = held_entry();
  own.hand_over = HandOver{kPeer, Generation{4}, false, PostCopy::committed};
  load({own});
  see(Running::paused);
  command(GENERATE(GuestVerb::start, GuestVerb::retry));
  const auto reply = take_reply();
  CHECK(mentions(reply.text, "is being migrated"));
  CHECK_FALSE(mentions(reply.text, "virsh resume"));
}

TEST_CASE_METHOD(OperatorRig, "operator_start_of_a_held_guest_needs_a_new_assignment",
                 "[operator_guests]") {
  load_off();
  command(GuestVerb::start);
  finish_stop();
  CHECK(entry().phase == GuestPhase::yielded);
  requests.tick({}, turn);
  REQUIRE(orders.asks.size() == 1);
  CHECK(orders.asks[0].start);
  CHECK(orders.acts.empty());
  claim_assigned_start();
  auto done = finish(Act::start, Running::yes);
  SECTION("it runs") {
    starter.on_start_done(done, turn);
    write();
    requests.reply_to_fulfilled(turn);
    CHECK(take_reply().ok);
    CHECK(entry().wanted == Wanted::running);
  }
  SECTION("it fails, and stays off") {
    done.ok = false;
    done.running = Running::no;
    done.error = "no such disk";
    starter.on_start_done(done, turn);
    CHECK(mentions(take_reply().text, "no such disk"));
    pass(std::chrono::seconds{1});
    starter.tick(turn);
    CHECK(entry().phase == GuestPhase::refused);
    CHECK(entry().wanted == Wanted::stopped);
  }
  CHECK(entry().manager == Manager::wardom);
  CHECK(entry().generation == Generation{4});
}

TEST_CASE_METHOD(OperatorRig, "operator_start_leaves_alone_what_runs_or_is_saved_or_elsewhere",
                 "[operator_guests]") {
  int expected = kDone;
  SECTION("it runs") { load_running(); }
  SECTION("it is saved") {
    load_off();
    see(Running::no, Stopped::saved);
    expected = kRefused;
  }
  SECTION("another host has it") {
    stored[kPeer].guests = {held_entry()};
    load();
    expected = kNotYet;
  }
  SECTION("it is not protected") {
    load();
    expected = kFailed;
  }
  command(GuestVerb::start);
  CHECK(take_reply().exit_code == expected);
  CHECK(table.settled());
  CHECK_FALSE(requests.contains(kWeb));
}

TEST_CASE_METHOD(OperatorRig, "operator_stop_keeps_the_guest_here", "[operator_guests]") {
  load_running();
  command(GuestVerb::stop);
  CHECK(orders.replies.empty());
  finish_stop();
  CHECK(take_reply().ok);
  CHECK(table.holds(entry()));
  CHECK_FALSE(entry().parting);
  CHECK(entry().wanted == Wanted::stopped);
}

TEST_CASE_METHOD(OperatorRig, "forced_stop_cuts_a_graceful_one_short", "[operator_guests]") {
  load_running();
  command(GuestVerb::stop, std::chrono::seconds{50});
  write();
  stopper.tick(std::nullopt, turn);
  stopper.on_done(finish(Act::shutdown, Running::yes), now());
  command(GuestVerb::stop);
  CHECK(mentions(take_reply().text, "replaced"));
  stopper.tick(std::nullopt, turn);
  finish(Act::kill, Running::no);
}

TEST_CASE_METHOD(OperatorRig, "operator_stop_claims_a_guest_that_waits_for_a_host",
                 "[operator_guests]") {
  stored[kPeer].guests = {entry_in(GuestPhase::yielded)};
  load();
  command(GuestVerb::stop);
  REQUIRE(requests.contains(kWeb));
  CHECK_FALSE(requests.find(kWeb)->start);
  CHECK(requests.find(kWeb)->entry.wanted == Wanted::stopped);
  pass(std::chrono::seconds{60});
  commands.expire(turn);
  CHECK(mentions(take_reply().text, "no assignment"));
}

TEST_CASE_METHOD(OperatorRig, "released_guest_is_not_reclaimed_at_once", "[operator_guests]") {
  load_off();
  command(GuestVerb::release);
  finish_stop();
  CHECK(take_reply().ok);
  CHECK(entry().phase == GuestPhase::yielded);
  reclaimer.tick(false, turn);
  CHECK(orders.asks.empty());
  pass(reclaimer.next_deadline() - now());
  reclaimer.tick(false, turn);
  CHECK(orders.asks.size() == 1);
}

TEST_CASE_METHOD(OperatorRig, "operator_stop_replaces_a_stale_definition_before_its_claim",
                 "[operator_guests]") {
  auto newer = held_entry(1, 4);
  newer.xml = "<domain>newer</domain>";
  stored[kPeer].guests = {newer};
  load({entry_in(GuestPhase::yielded)});
  pronounce_dead(kPeer);
  const auto verb = GENERATE(GuestVerb::stop, GuestVerb::adopt);
  SECTION("its memory is saved here") {
    see(Running::no, Stopped::saved);
    command(verb);
    CHECK(take_reply().exit_code == kRefused);
    CHECK(orders.acts.empty());
  }
  SECTION("it is defined here") {
    see(Running::no);
    command(verb);
    commands.tick(turn);
    CHECK_FALSE(requests.contains(kWeb));
    CHECK(orders.acts.at(0).xml == newer.xml);
    auto done = finish(Act::define, Running::no);
    done.ok = GENERATE(true, false);
    commands.on_done(done, turn);
    commands.tick(turn);
    CHECK(requests.contains(kWeb) == done.ok);
    if (!done.ok) CHECK(mentions(take_reply().text, "stale definition"));
  }
}

TEST_CASE_METHOD(OperatorRig, "operator_stop_claims_nothing_while_libvirt_is_away",
                 "[operator_guests]") {
  load({entry_in(GuestPhase::yielded)});
  guests.on_disconnected("it has not started yet", turn);
  command(GENERATE(GuestVerb::stop, GuestVerb::adopt));
  CHECK_FALSE(requests.contains(kWeb));
  CHECK(orders.replies.empty());
  guests.on_connected();
  commands.tick(turn);
  CHECK(requests.contains(kWeb));
}

TEST_CASE_METHOD(OperatorRig, "operator_stop_is_not_done_while_a_start_is_assigned",
                 "[operator_guests]") {
  auto off = entry_in(GuestPhase::yielded);
  off.wanted = Wanted::stopped;
  stored[kPeer].guests = {off};
  decision.assignments = {assigned(Cause::start, kPeer, kThird)};
  load();
  command(GuestVerb::stop);
  CHECK(take_reply().exit_code == kNotYet);
}

TEST_CASE_METHOD(OperatorRig, "failed_guest_stays_wanted_through_an_operators_yield",
                 "[operator_guests]") {
  load({held_entry()});
  see(Running::no, Stopped::failed);
  command(GENERATE(GuestVerb::release, GuestVerb::retry));
  CHECK(entry().wanted == Wanted::running);
  finish_stop();
  CHECK(entry().phase == GuestPhase::yielded);
  CHECK(entry().wanted == Wanted::running);
}

TEST_CASE_METHOD(OperatorRig, "last_host_takes_a_guest_back_before_it_is_started_or_released",
                 "[operator_guests]") {
  auto off = entry_in(GuestPhase::yielded);
  off.wanted = Wanted::stopped;
  load({off});
  see(Running::no, Stopped::saved);
  command(GENERATE(GuestVerb::release, GuestVerb::start));
  CHECK(orders.replies.empty());
  REQUIRE(requests.contains(kWeb));
  CHECK_FALSE(requests.find(kWeb)->start);
  decision.assignments = {assigned(Cause::protect, kSelf)};
  read();
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  check_claims();
  write();
  requests.reply_to_fulfilled(turn);
  commands.tick(turn);
  CHECK(mentions(take_reply().text, "saved with its memory"));
}

TEST_CASE_METHOD(OperatorRig, "only_a_forced_stop_ends_post_copy", "[operator_guests]") {
  auto own = held_entry();
  own.hand_over = HandOver{kPeer, Generation{4}, false, PostCopy::committed};
  load({own});
  see(Running::paused);
  command(GuestVerb::stop, std::chrono::seconds{30});
  CHECK_FALSE(entry().parting);
  command(GuestVerb::stop);
  CHECK_FALSE(take_reply().ok);  // the first is replaced
  REQUIRE(entry().parting);
  finish_stop();
  CHECK(orders.replies.empty());  // the destination has not been told to end its half
  table.change(kWeb)->hand_over.reset();
  write();
  commands.tick(turn);
  CHECK(take_reply().ok);
  CHECK(entry().wanted == Wanted::stopped);
}

}  // namespace wardom::core::sample
