#include "guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "a_release_of_this_hosts_locks_is_open_until_its_sender_ends_it",
                 "[lock_release_gate]") {
  const auto is_closed_after = [&](Duration time) {
    pass(time);
    read();
    release_gate.tick(now());
    return !release_gate.objection(now()).empty();
  };
  load();
  stored[kThird].lock_releases = {{kPeer, boot(5), {}}};
  CHECK_FALSE(is_closed_after(seconds{1}));
  stored[kThird].lock_releases.push_back({kSelf, boot(5), {}});
  CHECK(is_closed_after(seconds{1}));
  CHECK(is_closed_after(10 * kLockReleaseLife));
  SECTION("it is removed") { stored[kThird].lock_releases.pop_back(); }
  SECTION("its sender is gone") {
    SECTION("dead") { pronounce_dead(kThird); }
    SECTION("rebooted") { evidence.on_slot(slot(kThird, 1, 6), now(), now()); }
    CHECK(is_closed_after(seconds{1}));
    CHECK(is_closed_after(kLockReleaseLife));
  }
  CHECK_FALSE(is_closed_after(seconds{2}));
}

TEST_CASE_METHOD(GuestsRig, "a_release_that_was_waited_out_does_not_count_again",
                 "[lock_release_gate]") {
  load();
  stored[kThird].lock_releases = {{kSelf, boot(5), {}}};
  pronounce_dead(kThird);
  release_gate.tick(now());
  pass(kLockReleaseLife + seconds{2});
  CHECK(release_gate.objection(now()).empty());  // also without the volume, and so without a tick
  release_gate.tick(now());
  write();
  LockReleaseGate restarted{evidence, board, table};
  restarted.tick(now());
  CHECK(restarted.objection(now()).empty());
  stored[kThird].lock_releases.clear();
  read();
  restarted.tick(now());
  CHECK(table.content().lock_releases.empty());
}

TEST_CASE_METHOD(GuestsRig, "an_open_release_refuses_a_claim_and_holds_one_of_pacemaker",
                 "[lock_release_gate]") {
  load();
  stored[kThird].lock_releases = {{kSelf, boot(5), {}}};
  auto yielded = entry_in(GuestPhase::yielded);
  const bool pacemaker_asks = GENERATE(false, true);
  if (pacemaker_asks) {
    yielded.manager = Manager::pacemaker;
    pacemaker.on_start({kRequest, yielded, seconds{300}}, turn);
    pacemaker.tick(turn);
  }
  stored[kPeer].guests = {yielded};
  decision.assignments = {assigned(pacemaker_asks ? Cause::start : Cause::yielded)};
  const auto step = [&] {
    read();
    release_gate.tick(now());
    starter.tick(turn);
    if (!orders.list_starts.empty()) starter.on_start_listed(grant_listing(), turn);
    if (!table.settled()) write();
  };
  for (int steps = 0; steps < 5; ++steps) step();
  CHECK(orders.acts.empty());
  CHECK(entry().phase == (pacemaker_asks ? GuestPhase::claimed : GuestPhase::refused));
  stored[kThird].lock_releases.clear();
  for (int steps = 0; steps < 5; ++steps) step();
  CHECK(orders.acts.size() == (pacemaker_asks ? 1U : 0U));
}

}  // namespace wardom::core::sample
