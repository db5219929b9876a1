#include "libha/core/member/bmc_poller.hpp"

#include <catch2/catch.hpp>

#include "test/support/problem_words.hpp"
#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

struct BmcRig : MemberRig {
  BmcPoller bmcs{settings, evidence, board, decider};

  std::vector<AskPower> poll(const LockView& lock, std::int64_t ms) {
    auto& now = turn(ms);
    bmcs.plan(lock, {}, now);
    bmcs.poll(lock, true, now);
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

TEST_CASE("outlets_that_have_silenced_another_host_are_a_problem") {
  BmcRig rig;
  auto& evidence = rig.evidence;
  evidence.expect_outlets(kPeer, {{"a:2"}});
  const auto outlets_read = [&](OutletState state, std::int64_t ms) {
    evidence.on_outlets(kPeer, 0, {{}, state, {}}, at(ms), at(ms));
  };
  evidence.on_observer(true);
  for (const HostId host : {kPeer, kThird}) {
    evidence.on_slot(slot(host, 1), at(0), at(0));
    evidence.on_slot(slot(host, 2), at(100), at(100));
  }
  outlets_read(OutletState::on, 500);
  evidence.on_beat(beat(kThird, Link::mgmt, 1), at(3000));
  evidence.on_outlets_switched(kPeer, 0, at(3000));
  outlets_read(OutletState::off, 3300);
  outlets_read(OutletState::off, 3600);
  for (const HostId host : {kPeer, kThird}) evidence.on_slot(slot(host, 2), at(8000), at(8000));
  rig.bmcs.review(as_decider(), rig.turn(8000));
  CHECK(evidence.of(kPeer).outlets[0].readings.silenced == kThird);
  std::vector<Problem> problems;
  rig.bmcs.add_problems(problems, as_decider(), at(8000));
  CHECK(std::ranges::any_of(in_words(problems), [](const auto& one) {
    return one.what.find("outlets a:2 went off") != std::string::npos &&
           one.remedy.starts_with("switch those outlets on again");
  }));
}

TEST_CASE("an_answer_after_the_timeout_is_no_evidence") {
  BmcRig rig;
  const auto first = rig.poll(as_decider(), 0);
  CHECK(rig.poll(as_decider(), 6001).size() == 2);
  rig.bmcs.on_power({first.at(0).ticket, kPeer, Power::off, {}}, rig.turn(6002));
  CHECK(rig.evidence.of(kPeer).power.last == Power::unknown);
}

TEST_CASE("a_former_decider_goes_on_polling_only_while_it_has_no_volume") {
  auto settings = member_settings();
  settings.members = {kSelf, kPeer, kThird, HostId{4}};
  Evidence evidence{settings.members, kSelf, settings.timing};
  const Board board{settings.members};
  BmcRig rig;
  BmcPoller bmcs{settings, evidence, board, rig.decider};
  const auto poll = [&](const LockView& lock, std::int64_t ms) {
    auto& now = rig.turn(ms);
    bmcs.plan(lock, {}, now);
    bmcs.poll(lock, true, now);
    return rig.orders.ask_power;
  };
  poll(as_decider(), 0);
  for (const auto& ask : poll(as_decider(), 200))
    bmcs.on_power({ask.ticket, ask.host, Power::on, {}}, rig.turn(200));
  auto lock = as_bystander();
  const auto last = poll(lock, 1200);
  REQUIRE(last.size() == 2);
  lock.ahead = MemberSet{0b1110};
  poll(lock, 1300);
  CHECK(rig.orders.release_bmcs == std::vector{kPeer, kThird});
  CHECK(bmcs.next_deadline() == Instant::never());
  CHECK(bmcs.announcement(0) == BmcSessions{});
  bmcs.on_power({last[0].ticket, kPeer, Power::off, {}}, rig.turn(1400));
  CHECK(evidence.of(kPeer).power.offs == 0);
}

TEST_CASE("a_bmc_that_refuses_is_not_called_silent_and_has_its_own_remedy") {
  BmcRig rig;
  const auto ask = rig.poll(as_decider(), 0).at(0);
  rig.bmcs.on_power({ask.ticket, kPeer, Power::unknown, "IPMI at b2: it refuses; correct it"},
                    rig.turn(0));
  std::vector<Problem> problems;
  rig.bmcs.add_problems(problems, as_decider(), at(12'000));
  CHECK(in_words(problems.at(0)).what ==
        "its BMC has been unusable for 12 s: IPMI at b2: it refuses");
  CHECK(in_words(problems.at(0)).where == "host 2");
  CHECK(in_words(problems.at(0)).remedy.starts_with("correct it; until then"));
}

TEST_CASE("a_host_without_a_bmc_has_none_that_does_not_answer") {
  BmcRig rig;
  rig.settings.with_bmc = {kThird};
  rig.evidence.on_power(kPeer, Power::unknown, "no BMC is configured", at(0), at(0));
  rig.bmcs.review(as_decider(), rig.turn(124'000));
  CHECK(rig.orders.notes.empty());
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
