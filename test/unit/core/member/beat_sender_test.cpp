#include "libha/core/member/beat_sender.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

TEST_CASE("an_urgent_change_sends_a_beat_between_the_periodic_ones") {
  MemberRig rig;
  BeatSender sender(rig.settings.timing);
  Beat beat;
  const auto first = sender.take_due(beat, std::nullopt, at(0));
  CHECK((first.beat && first.slot));
  sender.send(beat, rig.turn(0));
  CHECK(rig.orders.beats.size() == 1);
  CHECK(sender.beats_sent() == 1);

  beat.slot_sequence = Sequence{7};
  beat.load.cpus = 4;
  CHECK_FALSE(sender.take_due(beat, std::nullopt, at(10)).beat);
  beat.table_sequence = Sequence{1};
  const auto urgent = sender.take_due(beat, std::nullopt, at(20));
  CHECK(urgent.beat);
  CHECK_FALSE(urgent.slot);
  CHECK(sender.next_deadline() == at(100));
}

TEST_CASE("a_changed_vote_reaches_the_slot_at_once_without_a_beat") {
  MemberRig rig;
  BeatSender sender(rig.settings.timing);
  const Beat beat;
  sender.take_due(beat, std::nullopt, at(0));
  sender.send(beat, rig.turn(0));
  const auto due = sender.take_due(beat, LockVersion{3}, at(10));
  CHECK(due.slot);
  CHECK_FALSE(due.beat);
  CHECK_FALSE(sender.take_due(beat, LockVersion{3}, at(20)).slot);
}

TEST_CASE("lying_bmcs_that_take_turns_send_no_extra_beats") {
  MemberRig rig;
  BeatSender sender(rig.settings.timing);
  Beat beat;
  sender.take_due(beat, std::nullopt, at(0));
  sender.send(beat, rig.turn(0));
  beat.lying_bmc = {kPeer, 5, 1};
  CHECK(sender.take_due(beat, std::nullopt, at(10)).beat);
  sender.send(beat, rig.turn(10));
  beat.lying_bmc = {kThird, 5, 1};
  CHECK_FALSE(sender.take_due(beat, std::nullopt, at(20)).beat);
}

}  // namespace wardom::core::sample
