#include "libha/core/guests/relinquisher.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

namespace {

struct RelinquishRig : GuestsRig {
  Relinquisher relinquisher{timing, board, table, guests, starter, stopper, idle};
};

}  // namespace

TEST_CASE_METHOD(RelinquishRig, "shutdown_gives_up_running_guests_only_when_told_to",
                 "[relinquisher]") {
  auto managed = held_entry(2);
  managed.manager = Manager::pacemaker;
  load({held_entry(), managed});
  see(Running::no);
  see(Running::yes, Stopped::none, 2);
  relinquisher.tick(turn);
  CHECK(stopper.empty());
  relinquisher.on_machine_stops(false);
  relinquisher.tick(turn);
  CHECK(entry().parting);
  CHECK(entry().anew == Anew::elsewhere);
  CHECK_FALSE(entry(2).parting);
  relinquisher.on_machine_stops(true);
  relinquisher.tick(turn);
  CHECK(entry(2).parting);
  CHECK(entry(2).wanted == Wanted::stopped);
}

TEST_CASE_METHOD(RelinquishRig, "host_that_shuts_down_claims_nothing", "[relinquisher]") {
  load();
  relinquisher.on_machine_stops(false);
  claim_yielded_guest();
  CHECK(table.entries().empty());
}

TEST_CASE_METHOD(RelinquishRig, "ended_lease_yields_holdings_and_refuses_claims",
                 "[relinquisher]") {
  load({held_entry(), entry_in(GuestPhase::claimed, 2)});
  relinquisher.relinquish_all(turn);
  CHECK(entry().phase == GuestPhase::yielded);
  CHECK_FALSE(entry().recovery.is_zero());
  CHECK(entry(2).phase == GuestPhase::refused);
  CHECK(starter.empty());
}

TEST_CASE_METHOD(RelinquishRig, "shutdown_yields_guests_that_are_off_unless_they_are_saved",
                 "[relinquisher]") {
  auto off = held_entry();
  off.wanted = Wanted::stopped;
  load({off});
  const auto how = GENERATE(Stopped::by_admin, Stopped::saved, Stopped::migrated);
  see(Running::no, how);
  relinquisher.on_machine_stops(true);
  relinquisher.tick(turn);
  CHECK(entry().parting == (how == Stopped::by_admin));
  CHECK(entry().wanted == Wanted::stopped);
}

}  // namespace wardom::core::sample
