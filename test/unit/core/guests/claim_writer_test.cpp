#include "libha/core/guests/claim_writer.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "claim_carries_the_record_with_the_newest_policy", "[claim_writer]") {
  ClaimWriter writer(board, table);
  load();
  CHECK_FALSE(writer.draft_recovery(kWeb));
  stored[kPeer].guests = {held_entry()};
  decision.wishes.emplace_back().guest = kWeb;
  decision.wishes[0].wishes.priority = 9;
  read();
  REQUIRE(writer.write(assigned(Cause::verdict), writer.draft_recovery(kWeb).value(), turn));
  CHECK(entry().phase == GuestPhase::claimed);
  CHECK(entry().generation == Generation{4});
  CHECK(entry().xml == "<domain/>");
  CHECK(entry().priority == 9);
}

TEST_CASE_METHOD(GuestsRig, "refused_draft_keeps_the_earlier_record", "[claim_writer]") {
  ClaimWriter writer(board, table);
  load({entry_in(GuestPhase::yielded)});
  CHECK_FALSE(
      writer.write(assigned(Cause::protect), ClaimWriter::draft_protection(kWeb, nullptr), turn));
  CHECK(entry().phase == GuestPhase::refused);
  CHECK(entry().xml == "<domain/>");
  CHECK(entry().held_before == Generation{3});
}

TEST_CASE_METHOD(GuestsRig, "refused_start_for_pacemaker_is_not_recovered", "[claim_writer]") {
  ClaimWriter writer(board, table);
  auto claim = entry_in(GuestPhase::claimed);
  claim.manager = Manager::pacemaker;
  load({claim});
  CHECK(writer.conclude(kWeb, GuestPhase::refused, "no", turn));
  CHECK(entry().wanted == Wanted::stopped);
}

}  // namespace wardom::core::sample
