#include "libha/core/guests/kill_list.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "start_stays_open_until_its_outcome_is_stored", "[kill_list]") {
  load({entry_in(GuestPhase::starting)});
  kill_list.list_start(kWeb, turn);
  table.change(kWeb)->phase = GuestPhase::holding;
  kill_list.sync({}, turn);
  CHECK(kill_list.start_listed(kWeb));
  write();
  kill_list.sync({}, turn);
  kill_list.sync({}, turn);
  CHECK_FALSE(kill_list.start_listed(kWeb));
  CHECK(orders.settle_starts.size() == 1);
}

TEST_CASE_METHOD(GuestsRig, "guest_is_unlisted_once_it_is_neither_owned_nor_starting",
                 "[kill_list]") {
  load();
  kill_list.list_start(kWeb, turn);
  kill_list.sync({kWeb}, turn);
  CHECK(orders.unlist.empty());
  kill_list.sync({}, turn);
  CHECK(orders.unlist == std::vector{kWeb});
}

TEST_CASE_METHOD(GuestsRig, "host_that_stays_up_settles_a_start_only_with_a_known_process",
                 "[kill_list]") {
  ready.stays_up = true;
  load_running();
  kill_list.sync({}, turn);
  CHECK(kill_list.start_listed(kWeb));
  auto seen = seen_as(Running::yes);
  seen.process.pid = 77;
  guests.on_guest(seen, now());
  kill_list.sync({}, turn);
  CHECK_FALSE(kill_list.start_listed(kWeb));
  see(Running::unknown);
  CHECK(kill_list.locate("g1")->process.pid == 77);
}

TEST_CASE_METHOD(GuestsRig, "self_fence_does_not_count_for_a_stopped_guest", "[kill_list]") {
  auto stopped = held_entry(2);
  stopped.wanted = Wanted::stopped;
  load({held_entry(), stopped});
  kill_list.sync({}, turn);
  kill_list.on_self_fence(now());
  CHECK(kill_list.killed_at(kWeb) == now());
  CHECK_FALSE(kill_list.killed_at(stopped.guest));
}

}  // namespace wardom::core::sample
