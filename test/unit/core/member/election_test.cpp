#include "libha/core/member/election.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

constexpr Candidacy kLoaded{0, true};

// One tick, whose ballots the volume takes and whose reads find nobody else's.
void run_ballots(MemberRig& rig, const Candidacy& own, std::int64_t ms) {
  rig.read_empty_records(ms);
  rig.read_slots(ms);
  rig.election.tick(own, rig.turn(ms));
  for (std::uint64_t writes = 0; !rig.orders.ballots.empty() || !rig.orders.reads.empty();) {
    const Orders orders = rig.orders;
    Turn& turn = rig.turn(ms);
    for (const auto& write : orders.ballots)
      rig.domain_lock.on_written(
          {write.ticket, rig.board.ballot_cell(kSelf), true, Sequence{++writes}, {}}, turn);
    for (const auto& read : orders.reads) {
      rig.volume.store_records(empty_answer(read), at(ms));
      rig.domain_lock.on_read(read.ticket, turn);
    }
  }
  rig.election.tick(own, rig.turn(ms));
}

}  // namespace

TEST_CASE("the_first_member_takes_a_free_lock_once_it_has_read_its_table") {
  MemberRig rig;
  rig.join();
  run_ballots(rig, {0, false}, 0);
  CHECK(rig.election.last_view().decider == kNoHost);
  CHECK(rig.election.why_no_decider({0, false}, at(0)) == "this host cannot use the state volume");
  run_ballots(rig, kLoaded, 100);
  CHECK(rig.election.last_view().mine);
  CHECK(rig.election.last_view().decider == kSelf);
  CHECK(rig.evidence.deciding_since() == at(100));
}

TEST_CASE("a_silent_owner_stops_deciding_and_is_investigated_but_is_not_gone") {
  MemberRig rig;
  rig.join();
  rig.read_empty_records(0);
  rig.store_lock(kPeer);
  rig.read_slots(0);
  rig.hear(kPeer, 0);
  rig.election.tick(kLoaded, rig.turn(0));
  CHECK(rig.election.last_view().decider == kPeer);
  CHECK(rig.election.last_view().backup);
  CHECK_FALSE(rig.election.last_view().asks);

  rig.election.tick(kLoaded, rig.turn(1000));
  CHECK(rig.election.last_view().decider == kNoHost);
  CHECK(rig.election.last_view().asks);
  CHECK_FALSE(rig.election.owner_gone(at(1000)));
  CHECK(rig.orders.ballots.empty());

  rig.store_verdict(kPeer);
  CHECK(rig.election.owner_gone(at(1000)));
  rig.election.tick(kLoaded, rig.turn(1000));
  CHECK(rig.orders.ballots.size() == 1);
}

TEST_CASE("the_owners_own_beats_outweigh_a_slot_with_a_later_boot") {
  MemberRig rig;
  rig.join();
  rig.store_lock(kPeer);
  rig.hear(kPeer, 0);
  rig.evidence.on_slot(slot(kPeer, 1, 6), at(0), at(0));
  CHECK_FALSE(rig.election.owner_gone(at(0)));
  CHECK(rig.election.owner_gone(at(1000)));
}

TEST_CASE("a_later_daemon_in_the_owners_slot_outweighs_its_beats") {
  MemberRig rig;
  rig.join();
  rig.store_lock(kPeer);
  rig.hear(kPeer, 0);
  CellSeen seen = slot(kPeer, 1);
  std::get<Slot>(seen.content).daemon_epoch = DaemonEpoch{1};
  rig.evidence.on_slot(seen, at(0), at(0));
  CHECK(rig.election.owner_gone(at(0)));
}

}  // namespace wardom::core::sample
