#include "libha/core/guests/claim_checker.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "claim_needs_its_assignment_and_no_live_rival", "[claim_checker]") {
  const ClaimChecker checker(evidence, board, table);
  auto assignment = assigned(Cause::verdict);
  stored[kPeer].guests = {held_entry()};
  load();
  CHECK(mentions(checker.objection(assignment), "no longer stands"));
  decision.assignments = {assignment};
  read();
  CHECK(mentions(checker.objection(assignment), "host 2 has a claim of generation 3"));
  decision.assignments[0].ended = {{kPeer, boot(5), Generation{3}}};
  read();
  CHECK(checker.objection(assignment).empty());
  stored[kThird].guests = {entry_in(GuestPhase::claimed)};
  read();
  CHECK(mentions(checker.objection(assignment), "host 3 has a claim"));
}

TEST_CASE_METHOD(GuestsRig, "offer_counts_as_sent_only_by_the_yield_of_its_source",
                 "[claim_checker]") {
  const ClaimChecker checker(evidence, board, table);
  const auto state = [&] {
    return checker.offer(board.guests().at(kWeb), kPeer, Generation{3}, Generation{4}).state;
  };
  auto& source = stored[kPeer].guests.emplace_back(held_entry());
  source.hand_over = HandOver{kSelf, Generation{4}};
  decision.assignments = {assigned(Cause::migrate)};
  load();
  CHECK(state() == MigrationOffer::State::open);
  CHECK(checker.objection(assigned(Cause::migrate)).empty());
  pronounce_dead(kPeer);
  CHECK(state() == MigrationOffer::State::none);
  source.phase = GuestPhase::yielded;
  source.hand_over->done = true;
  read();
  CHECK(state() == MigrationOffer::State::sent);
}

}  // namespace wardom::core::sample
