#include "libha/core/member/bmc_poller.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

struct BmcRig : MemberRig {
  BmcPoller bmcs{settings, evidence, board, decider};

  std::vector<AskPower> poll(const LockView& lock, std::int64_t ms, bool may_act = true) {
    bmcs.poll(lock, may_act, turn(ms));
    return orders.ask_power;
  }
  void poll_and_answer(Power power, std::int64_t ms) {
    for (const auto& ask : poll(as_decider(), ms))
      bmcs.on_power({ask.ticket, ask.host, ask.host == kPeer ? power : Power::on, {}}, turn(ms));
  }
};

}  // namespace

TEST_CASE("the_decider_polls_each_other_bmc_with_one_request_at_a_time") {
  BmcRig rig;
  CHECK(rig.poll(as_bystander(), 0).empty());
  CHECK(rig.bmcs.next_deadline() == Instant::never());
  const auto first = rig.poll(as_decider(), 0);
  REQUIRE(first.size() == 2);
  CHECK(rig.bmcs.next_deadline() == at(1000));
  rig.bmcs.on_power({first[0].ticket, kPeer, Power::on, {}}, rig.turn(10));
  const auto second = rig.poll(as_decider(), 1000);
  REQUIRE(second.size() == 1);
  CHECK(second[0].host == kPeer);
  CHECK(rig.bmcs.is_routine({second[0].ticket, kPeer, Power::on, {}}));
  CHECK_FALSE(rig.bmcs.is_routine({second[0].ticket, kPeer, Power::off, {}}));
}

TEST_CASE("an_answer_after_the_timeout_is_no_evidence") {
  BmcRig rig;
  const auto first = rig.poll(as_decider(), 0);
  CHECK(rig.poll(as_decider(), 6001).size() == 2);
  rig.bmcs.on_power({first.at(0).ticket, kPeer, Power::off, {}}, rig.turn(6002));
  CHECK(rig.evidence.of(kPeer).power.last == Power::unknown);
}

TEST_CASE("a_former_decider_goes_on_polling_only_while_it_has_no_volume") {
  BmcRig rig;
  rig.poll_and_answer(Power::on, 0);
  CHECK(rig.poll(as_bystander(), 1000, false).size() == 2);
  rig.poll(as_bystander(), 1100, true);
  CHECK(rig.bmcs.next_deadline() == Instant::never());
}

TEST_CASE("a_bmc_that_does_not_answer_is_reported_once_and_so_is_its_return") {
  BmcRig rig;
  rig.poll_and_answer(Power::unknown, 0);
  rig.bmcs.review(as_decider(), rig.turn(9999));
  CHECK(rig.orders.notes.empty());
  rig.bmcs.review(as_decider(), rig.turn(10'000));
  CHECK(rig.orders.notes.at(0).event == Event::bmc_unreachable);
  rig.bmcs.review(as_decider(), rig.turn(10'100));
  CHECK(rig.orders.notes.empty());
  rig.poll_and_answer(Power::on, 11'000);
  rig.bmcs.review(as_decider(), rig.turn(11'000));
  CHECK(rig.orders.notes.at(0).event == Event::bmc_back);
}

TEST_CASE("lying_bmcs_take_turns_in_beats_until_the_decider_has_recorded_them") {
  BmcRig rig;
  rig.join();
  const LyingBmc second{kPeer, 5, 1};
  const LyingBmc third{kThird, 5, 1};
  rig.evidence.on_lying_bmc(second);
  rig.evidence.on_lying_bmc(third);
  CHECK(rig.bmcs.unrecorded_liar(0) == second);
  CHECK(rig.bmcs.unrecorded_liar(1) == third);
  Decision decision;
  decision.lying_bmcs = {second};
  rig.store_lock(kPeer);
  rig.store_decision(decision);
  CHECK(rig.bmcs.unrecorded_liar(0) == third);
}

}  // namespace wardom::core::sample
