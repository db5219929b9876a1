#include "libha/core/member/volume_poller.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

TEST_CASE("a_bystander_reads_slots_seldom_until_a_member_falls_silent") {
  MemberRig rig;
  rig.join();
  rig.hear(kPeer, 0);
  rig.hear(kThird, 0);
  rig.volume.set_pace(as_bystander(), false, at(0));
  rig.read_slots(0);
  CHECK(rig.volume.next_slot_read() == at(5000));
  CHECK(rig.volume.may_act(at(2000)));

  rig.hear(kPeer, 2000);
  rig.volume.set_pace(as_bystander(), false, at(2000));
  CHECK(rig.volume.watching());
  CHECK(rig.volume.catching_up(at(2000)));
  CHECK_FALSE(rig.volume.may_act(at(2000)));
  CHECK_FALSE(rig.volume.has_failed(at(2000)));
  CHECK(rig.volume.has_failed(at(3000)));
  rig.read_slots(2000);
  CHECK(rig.volume.may_act(at(2000)));
  CHECK(rig.volume.next_slot_read() == at(2250));
}

TEST_CASE("reads_that_have_failed_are_not_excused_by_the_start_of_watching") {
  MemberRig rig;
  rig.join();
  rig.hear(kPeer, 0);
  rig.hear(kThird, 0);
  rig.volume.set_pace(as_bystander(), false, at(0));
  rig.read_slots(0);
  REQUIRE_FALSE(rig.volume.reads_ok(at(10001)));

  rig.volume.set_pace(as_bystander(), true, at(10001));
  REQUIRE(rig.volume.catching_up(at(10001)));
  CHECK(rig.volume.has_failed(at(10001)));
}

TEST_CASE("an_unanswered_read_is_abandoned_and_issued_again") {
  MemberRig rig;
  rig.join();
  rig.volume.set_pace(as_decider(), false, at(0));
  rig.volume.read_slots(false, rig.turn(0));
  const Ticket first = rig.orders.reads.at(0).ticket;
  rig.volume.read_slots(false, rig.turn(5000));
  CHECK(rig.orders.reads.empty());
  CHECK(rig.volume.slot_read_issued(first) == at(0));
  rig.volume.read_slots(false, rig.turn(5001));
  CHECK(rig.orders.reads.size() == 1);
  CHECK_FALSE(rig.volume.slot_read_issued(first));
}

TEST_CASE("an_answer_that_waited_out_a_stall_is_as_old_as_its_request") {
  const bool delayed = GENERATE(false, true);
  MemberRig rig;
  rig.join();
  rig.volume.set_pace(as_decider(), false, at(0));
  rig.volume.read_slots(false, rig.turn(0));
  rig.volume.on_slots(empty_answer(rig.orders.reads.at(0)), delayed, at(4000));
  CHECK(rig.volume.reads_ok(at(4000)) == !delayed);
}

TEST_CASE("records_that_stay_in_doubt_are_read_with_a_pause") {
  MemberRig rig;
  rig.join();
  for (int read = 0; read < 3; ++read) {
    rig.board.want_table(kPeer);
    rig.volume.read_records(rig.turn(0));
    REQUIRE(rig.orders.reads.size() == 1);
    rig.volume.on_records_read(at(0));
  }
  rig.board.want_table(kPeer);
  rig.volume.read_records(rig.turn(249));
  CHECK(rig.orders.reads.empty());
  rig.volume.read_records(rig.turn(250));
  CHECK(rig.orders.reads.size() == 1);
}

TEST_CASE("ballots_that_are_polled_keep_no_table_of_a_large_domain_unread") {
  const std::int64_t read_ms = GENERATE(1, 300);
  auto settings = member_settings();
  settings.members.clear();
  for (std::uint16_t id = 1; id <= kMaxDomainHosts; ++id) settings.members.push_back(HostId{id});
  Evidence evidence(settings.members, kSelf, settings.timing);
  Board board(settings.members);
  MemberRig rig;
  rig.join();
  VolumePoller volume(evidence, board, rig.lease);
  board.want_all();
  constexpr std::int64_t kReads = 3 * kMaxDomainHosts / Board::kReadAtMost;
  for (std::int64_t read = 0; read < kReads; ++read) {
    volume.request_ballots({}, at(read * read_ms));
    volume.read_records(rig.turn(read * read_ms));
    REQUIRE(rig.orders.reads.size() == 1);
    volume.store_records(empty_answer(rig.orders.reads[0]), at(read * read_ms));
    volume.on_records_read(at((read + 1) * read_ms));
  }
  CHECK(board.unknown_cell().empty());
  volume.request_ballots({}, at(2000));
  CHECK(board.wants());
}

TEST_CASE("a_write_that_is_announced_is_no_problem_until_reads_have_failed_to_find_it") {
  const bool answered = GENERATE(false, true);
  MemberRig rig;
  rig.join();
  rig.read_empty_records(0);
  std::int64_t ms = 0;
  for (int read = 0; read < 3; ++read, ms += 5001) {
    rig.board.promise(kPeer, {}, {}, Sequence{1});
    rig.volume.read_records(rig.turn(ms));
    CHECK(rig.volume.doubt_may_pass());
    if (answered) rig.volume.on_records_read(at(ms));
  }
  rig.board.promise(kPeer, {}, {}, Sequence{1});
  rig.volume.read_records(rig.turn(ms));
  CHECK_FALSE(rig.volume.doubt_may_pass());
}

TEST_CASE("the_decision_of_a_host_that_is_not_heard_is_reread_at_intervals") {
  MemberRig rig;
  rig.join();
  rig.read_empty_records(0);
  rig.board.take_wanted();
  const auto wanted_at = [&](std::int64_t ms) {
    rig.hear(kPeer, ms);
    rig.volume.request_unannounced(as_bystander(), {}, at(ms));
    return rig.board.take_wanted();
  };
  const std::vector<Cell> third{{Region::decision, kThird.value}};
  CHECK(wanted_at(0) == third);
  CHECK(wanted_at(1999).empty());
  CHECK(wanted_at(2000) == third);
}

}  // namespace wardom::core::sample
