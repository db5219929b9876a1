#include "libha/core/guests/reclaimer.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

namespace {

struct ReclaimRig : GuestsRig {
  Reclaimer reclaimer{board, table, guests, requests, starter, recorder};

  void load_stopped_guest_of_earlier_boot() {
    auto own = held_entry();
    own.holder = boot(4);
    own.wanted = Wanted::stopped;
    load({own});
    see(Running::no);
  }
};

}  // namespace

TEST_CASE_METHOD(ReclaimRig, "stopped_guest_of_an_earlier_boot_is_requested_again", "[reclaimer]") {
  load_stopped_guest_of_earlier_boot();
  reclaimer.tick(false, turn);
  CHECK(orders.asks.size() == 1);
  requests.fail(kWeb, 1, "refused", turn);
  CHECK(orders.replies.empty());
  reclaimer.tick(false, turn);
  CHECK(orders.asks.size() == 1);
  pass(reclaimer.next_deadline() - now());
  reclaimer.tick(false, turn);
  CHECK(orders.asks.size() == 2);
}

TEST_CASE_METHOD(ReclaimRig, "guest_that_was_off_in_an_earlier_boot_is_yielded_after_l_late",
                 "[reclaimer]") {
  ready.late_writes = std::chrono::seconds{10};
  auto own = held_entry();
  own.holder = boot(4);
  own.wanted = GENERATE(Wanted::stopped, Wanted::running);
  own.parting = GENERATE(false, true);
  const auto running = GENERATE(Running::no, Running::yes);
  load({own});
  see(running);
  pass(ready.late_writes);
  reclaimer.tick(false, turn);
  CHECK(entry().phase == GuestPhase::holding);
  pass(std::chrono::seconds{1});
  reclaimer.tick(false, turn);
  const bool off = own.wanted == Wanted::stopped && running == Running::no && !own.parting;
  CHECK(entry().phase == (off ? GuestPhase::yielded : GuestPhase::holding));
}

TEST_CASE_METHOD(ReclaimRig, "nothing_is_reclaimed_that_may_be_elsewhere_or_during_shutdown",
                 "[reclaimer]") {
  bool machine_stops = false;
  SECTION("newer holder") { stored[kPeer].guests = {held_entry(1, 4)}; }
  SECTION("guarded domain") { decision.guardian = DomainId{2}; }
  SECTION("shutdown") { machine_stops = true; }
  load_stopped_guest_of_earlier_boot();
  reclaimer.tick(machine_stops, turn);
  CHECK(orders.asks.empty());
  CHECK(reclaimer.next_deadline() == Instant::never());
}

}  // namespace wardom::core::sample
