#include "libha/core/decider/assignments.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/model/unrecorded.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

// The guest of the dead host 2 is assigned to host 3.
struct OneAssignment : Cluster {
  Assignments assignments{evidence, board, cell, liveness};

  OneAssignment() {
    hear(kThird, 0);
    give(kPeer, held_guest(1));
    bury(kPeer);
    auto assignment = assignments.draft(guest_id(1), &facts(1), Cause::verdict);
    assignments.set_target(assignment, kThird);
    assignments.add(assignment);
    REQUIRE_FALSE(assignments.retire(turn(0)).any);
  }
  void target_writes(GuestPhase phase) {
    auto entry = held_guest(1);
    entry.generation = Generation{2};
    entry.phase = phase;
    give(kThird, entry);
  }
};

}  // namespace

TEST_CASE("an_assignment_names_the_claims_that_have_ended", "[assignments]") {
  OneAssignment c;
  const auto& assignment = c.assignments.all().at(0);
  CHECK(assignment.generation == Generation{2});
  CHECK(assignment.target_incarnation == boot(5));
  CHECK(assignment.ended == std::vector<Assignment::Ended>{{kPeer, boot(5), Generation{1}}});
}

TEST_CASE("an_assignment_names_a_definition_that_is_newer_than_the_record", "[assignments]") {
  OneAssignment c;
  CHECK_FALSE(c.assignments.all().at(0).announced);
  const UnrecordedDefinition told{kPeer, 5, Generation{1}, at(60), {guest_id(1), "g1", "<new/>"}};
  c.board.on_unrecorded(told);
  c.cell.change().level = kFourthLevel;
  CHECK(c.assignments.draft(guest_id(1), &c.facts(1), Cause::verdict).announced == stamp_of(told));
  c.cell.change().level = Level{3};
  CHECK_FALSE(c.assignments.draft(guest_id(1), &c.facts(1), Cause::verdict).announced);
}

TEST_CASE("an_unclaimed_assignment_is_withdrawn_and_its_generation_not_reused", "[assignments]") {
  OneAssignment c;
  CHECK(c.assignments.next_deadline() == at(0) + kClaimTimeout);
  CHECK_FALSE(c.assignments.retire(c.turn(9999)).any);
  const auto retired = c.assignments.retire(c.turn(10'000));
  CHECK(retired.unclaimed == std::vector{std::pair{guest_id(1), kThird}});
  CHECK_FALSE(c.assignments.is_open(guest_id(1)));
  CHECK(c.assignments.draft(guest_id(1), &c.facts(1), Cause::retry).generation == Generation{3});
}

TEST_CASE("a_claimed_assignment_has_no_timeout", "[assignments]") {
  OneAssignment c;
  c.target_writes(GuestPhase::claimed);
  CHECK_FALSE(c.assignments.retire(c.turn(60'000)).any);
  CHECK(c.assignments.next_deadline() == Instant::never());
}

TEST_CASE("an_assignment_is_retired_by_an_answer_or_a_verdict", "[assignments]") {
  OneAssignment c;
  SECTION("holding") { c.target_writes(GuestPhase::holding); }
  SECTION("refused") { c.target_writes(GuestPhase::refused); }
  SECTION("dead") { c.bury(kThird); }
  const auto retired = c.assignments.retire(c.turn(100));
  CHECK(retired.any);
  CHECK(retired.unclaimed.empty());
  CHECK_FALSE(c.assignments.any_to(kThird));
}
