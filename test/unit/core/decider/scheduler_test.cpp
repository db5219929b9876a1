#include "libha/core/decider/scheduler.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"
#include "test/support/problem_words.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

// Host 2 is dead, and had guest 1.
struct Scheduling : Cluster {
  Capacity capacity{evidence, board, cell, liveness, {}};
  Assignments assignments{evidence, board, cell, liveness};
  StartDelays delays{evidence, board, liveness};
  Scheduler scheduler{evidence, board, cell, liveness, capacity, assignments, delays};

  Scheduling() {
    capacity.set_deciding(true);
    give(kPeer, held_guest(1));
    bury(kPeer);
    scheduler.open_recovery(verdict_on(kPeer).recovery, kPeer);
  }
  void run_round(std::int64_t ms) {
    REQUIRE_FALSE(scheduler.advance_round(true, false, at(ms)));
    read_all(ms);
    REQUIRE(scheduler.advance_round(true, false, at(ms)));
    scheduler.place_guests(turn(ms));
    scheduler.close_recoveries(current);
  }
};

}  // namespace

TEST_CASE("a_round_waits_for_fresh_and_reliable_cells", "[scheduler]") {
  Scheduling c;
  CHECK_FALSE(c.scheduler.advance_round(true, false, at(100)));
  CHECK(c.board.wants());
  c.read_all(99);
  CHECK_FALSE(c.scheduler.advance_round(true, false, at(110)));
  c.read_all(110);
  c.board.promise(kThird, {}, {}, Sequence{c.sequence + 1});  // a newer table cannot be read yet
  CHECK_FALSE(c.scheduler.advance_round(true, false, at(120)));
  c.run_round(130);
}

TEST_CASE("a_recovery_finishes_when_its_guest_runs_again", "[scheduler]") {
  Scheduling c;
  c.hear(kThird, 100);
  c.run_round(100);
  CHECK(c.assignments.any_to(kThird));
  CHECK_FALSE(c.noted("is settled"));
  auto running = held_guest(1);
  running.generation = Generation{2};
  c.give(kThird, running, 150);
  c.scheduler.on_retired(c.assignments.retire(c.turn(150)));
  c.run_round(200);
  CHECK(c.noted("every guest of host 2 is settled"));
}

TEST_CASE("a_yield_is_noted_until_its_own_recovery_has_had_a_claim", "[scheduler]") {
  Scheduling c;
  auto yielded = held_guest(1);
  yielded.phase = GuestPhase::yielded;
  yielded.recovery.bytes[0] = 77;
  c.tables[kPeer].guests = {yielded};
  auto refused = held_guest(1);
  refused.phase = GuestPhase::refused;
  refused.generation = Generation{2};
  refused.xml.clear();
  const bool is_retry = GENERATE(false, true);
  refused.recovery = is_retry ? yielded.recovery : verdict_on(kPeer).recovery;
  c.give(kSelf, refused, 60);
  c.hear(kThird, 100);
  c.run_round(100);
  REQUIRE(c.assignments.any_to(kThird));
  CHECK(c.noted("was yielded by host 2") != is_retry);
}

TEST_CASE("an_unplaced_guest_backs_off_until_a_host_becomes_fit", "[scheduler]") {
  Scheduling c;
  c.run_round(100);
  CHECK(c.scheduler.next_deadline() == at(100) + kPlacementPause);
  c.run_round(5100);
  CHECK(c.scheduler.next_deadline() == at(5100) + 2 * kPlacementPause);
  CHECK(in_words(c.scheduler.problems(true).at(0)).where == "vm1");
  c.hear(kThird, 6000);
  c.run_round(6000);
  CHECK(c.assignments.any_to(kThird));
}

TEST_CASE("a_host_that_did_not_answer_is_not_asked_again_at_once", "[scheduler]") {
  Scheduling c;
  c.hear(kThird, 100);
  c.scheduler.on_retired({true, {{guest_id(1), kThird}}});
  c.run_round(100);
  CHECK(c.noted("every fit host has refused it or not answered"));
  CHECK(c.assignments.all().empty());
}

TEST_CASE("a_guest_that_has_a_host_again_is_no_problem_of_a_disarmed_domain", "[scheduler]") {
  Scheduling c;
  c.run_round(100);
  CHECK(c.scheduler.problems(false).size() == 1);
  c.hear(kThird, 150);
  auto running = held_guest(1);
  running.generation = Generation{2};
  c.give(kThird, running, 150);
  CHECK(c.scheduler.problems(false).empty());
}

TEST_CASE("a_guest_that_was_refused_is_named_with_the_reason", "[scheduler]") {
  Scheduling c;
  c.hear(kThird, 100);
  auto refused = held_guest(1);
  refused.generation = Generation{2};
  refused.phase = GuestPhase::refused;
  refused.reason = "Cannot access storage file";
  refused.recovery = verdict_on(kPeer).recovery;
  c.give(kThird, refused, 90);
  c.run_round(100);
  CHECK(in_words(c.scheduler.problems(true).at(0))
            .what.ends_with("; host 3: Cannot access storage file"));
}

TEST_CASE("a_refusal_from_before_the_yield_is_not_quoted", "[scheduler]") {
  Scheduling c;
  auto yielded = held_guest(1);
  yielded.phase = GuestPhase::yielded;
  yielded.since.ms += 1000;
  c.tables[kPeer].guests = {yielded};
  auto refused = held_guest(1);
  refused.generation = Generation{2};
  refused.phase = GuestPhase::refused;
  refused.reason = "the migration was cancelled";
  const bool is_later = GENERATE(false, true);
  if (is_later) refused.since = yielded.since;
  c.give(kThird, refused, 90);
  c.run_round(100);
  CHECK(in_words(c.scheduler.problems(true).at(0)).what.ends_with(refused.reason) == is_later);
}

TEST_CASE("unplaced_guests_are_listed_by_priority", "[scheduler]") {
  Scheduling c;
  c.give(kPeer, held_guest(2, 9));
  c.run_round(100);
  CHECK(c.scheduler.unplaced_by_priority(at(100)) == std::vector{guest_id(2), guest_id(1)});
}

TEST_CASE("the_target_of_a_cancelled_migration_has_refused_no_recovery", "[scheduler]") {
  Scheduling c;
  auto refused = held_guest(1);
  refused.phase = GuestPhase::refused;
  refused.generation = Generation{2};
  c.give(kThird, refused);
  c.hear(kThird, 100);
  c.run_round(100);
  CHECK(c.assignments.any_to(kThird));
}
