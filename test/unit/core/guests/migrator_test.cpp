#include "libha/core/guests/migrator.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

namespace {

struct MigrationRig : GuestsRig {
  // Takes a migration to host 2 as far as libvirt's call, and returns that call's success.
  ActDone send(MigrationMethod method = MigrationMethod::pre_copy) {
    load_running();
    decision.assignments = {assigned(Cause::migrate, kSelf, kPeer)};
    read();
    const auto& assignment = board.leading_decision()->assignments.front();
    REQUIRE(migrator.can_use(assignment));
    MigrationSpec spec;
    spec.method = method;
    migrator.begin(assignment, spec, now() + seconds{60});
    write();
    REQUIRE_FALSE(migrator.advance(kWeb, turn));
    REQUIRE(orders.acts.empty());  // the destination is not ready
    auto& incoming = stored[kPeer].guests.emplace_back(held_entry(1, 4));
    incoming.phase = GuestPhase::claimed_incoming;
    incoming.hand_over = HandOver{kSelf, Generation{3}, true};
    read();
    if (method == MigrationMethod::post_copy) {
      REQUIRE_FALSE(migrator.advance(kWeb, turn));
      REQUIRE(orders.acts.empty());  // it has not repeated `committed`
      incoming.hand_over->post_copy = PostCopy::committed;
      read();
    }
    REQUIRE_FALSE(migrator.advance(kWeb, turn));
    return finish(Act::migrate, Running::no);
  }
};

}  // namespace

TEST_CASE_METHOD(MigrationRig, "sent_guest_is_yielded_and_done_when_held_there", "[migrator]") {
  CHECK_FALSE(migrator.on_done(send(), turn));
  CHECK(entry().phase == GuestPhase::yielded);
  CHECK(entry().hand_over == HandOver{kPeer, Generation{4}, true});
  CHECK_FALSE(migrator.any_unsent());
  CHECK_FALSE(migrator.advance(kWeb, turn));
  stored[kPeer].guests[0].phase = GuestPhase::holding;
  read();
  CHECK(migrator.advance(kWeb, turn).value().done);
}

TEST_CASE_METHOD(MigrationRig, "failed_migration_keeps_the_guest_here", "[migrator]") {
  auto done = send();
  done.ok = false;
  done.running = GENERATE(Running::yes, Running::no);
  const auto failed = migrator.on_done(done, turn);
  REQUIRE(failed);
  CHECK(failed->attempted);
  CHECK(failed->retry == Retry::anywhere);
  CHECK(failed->guest_lost == (done.running == Running::no));
  CHECK(entry().phase == GuestPhase::holding);
  CHECK_FALSE(entry().hand_over);
  CHECK_FALSE(failed->done);
}

TEST_CASE_METHOD(MigrationRig, "lost_answer_is_settled_by_an_abort", "[migrator]") {
  auto done = send();
  done.ok = done.settled = false;
  CHECK_FALSE(migrator.on_done(done, turn));
  CHECK_FALSE(migrator.advance(kWeb, turn));
  CHECK(entry().phase == GuestPhase::holding);
  auto aborted = finish(Act::abort_migration, Running::no);
  aborted.stopped = Stopped::migrated;
  CHECK_FALSE(migrator.on_done(aborted, turn));
  CHECK(entry().phase == GuestPhase::yielded);
}

TEST_CASE_METHOD(MigrationRig, "failed_post_copy_is_continued_and_not_cancelled", "[migrator]") {
  auto done = send(MigrationMethod::post_copy);
  done.ok = false;
  done.running = Running::paused;
  done.in_post_copy = true;
  CHECK_FALSE(migrator.on_done(done, turn));
  CHECK_FALSE(migrator.cancel(kWeb, "cancelled"));
  CHECK_FALSE(migrator.advance(kWeb, turn));
  REQUIRE(orders.acts.size() == 1);
  CHECK(orders.acts[0].migration.continues);
  CHECK(entry().hand_over == HandOver{kPeer, Generation{4}, false, PostCopy::committed});
}

TEST_CASE_METHOD(MigrationRig, "source_that_runs_after_the_switch_is_ended", "[migrator]") {
  auto done = send(MigrationMethod::post_copy);
  const bool switched = GENERATE(false, true);
  if (switched) stored[kPeer].guests[0].hand_over->post_copy = PostCopy::switched;
  read();
  done.ok = false;
  done.running = Running::yes;
  CHECK(migrator.on_done(done, turn).value().guest_lost == switched);
  CHECK_FALSE(entry().hand_over);
}

TEST_CASE_METHOD(MigrationRig, "migration_fails_after_its_entry_is_gone", "[migrator]") {
  auto done = send();
  done.ok = false;
  done.running = Running::yes;
  table.change().guests.clear();
  const auto failed = migrator.on_done(done, turn);
  REQUIRE(failed);
  CHECK_FALSE(failed->guest_lost);
  CHECK_FALSE(migrator.contains(kWeb));
  CHECK_FALSE(failed->done);
}

TEST_CASE_METHOD(MigrationRig, "guest_that_does_not_run_is_not_migrated", "[migrator]") {
  load({held_entry()});
  see(Running::paused);
  queue.on_request({kRequest, kWeb, kPeer, seconds{60}}, turn);
  CHECK(mentions(take_reply().text, "does not run"));
  CHECK_FALSE(queue.contains(kWeb));
}

}  // namespace wardom::core::sample
