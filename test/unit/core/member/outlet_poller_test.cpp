#include "libha/core/member/outlet_poller.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"
#include "libha/core/base/host_text.hpp"
#include "test/support/problem_words.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

struct OutletPolling : Cluster {
  static MemberSettings fed_peer() {
    MemberSettings settings;
    settings.self = kSelf;
    settings.outlets[kPeer] = {{"a:2"}};
    return settings;
  }
  OutletPoller::Inquiries inquiries;
  OutletPoller poller{fed_peer(), evidence, inquiries};

  std::size_t polls(std::int64_t ms, bool routine = true) {
    poller.poll(routine, turn(ms));
    return orders.outlets.size();
  }
  void answer(OutletState state, std::int64_t ms, const std::string& error = {}) {
    poller.on_answer({last_ticket, state, error}, turn(ms));
  }
};

}  // namespace

TEST_CASE("a_living_hosts_outlets_are_polled_at_their_own_rate", "[outlets]") {
  OutletPolling c;
  CHECK(c.polls(0, false) == 0);
  CHECK(c.polls(0) == 1);
  CHECK(c.polls(6000) == 0);  // one at a time
  c.answer(OutletState::on, 6000);
  CHECK(c.polls(6000) == 1);
  c.answer(OutletState::on, 6300);
  CHECK(c.polls(6300) == 0);
  CHECK(c.poller.next_deadline() == at(11'000));
}

TEST_CASE("an_inquiry_reads_outlets_at_once_and_again_after_the_power_off", "[outlets]") {
  OutletPolling c;
  c.hear(kPeer, 0);
  c.inquiries[kPeer].since = at(400);
  REQUIRE(c.polls(400, false) == 1);
  CHECK(c.orders.outlets[0].action == OutletAction::read);
  c.answer(OutletState::on, 700);
  CHECK(c.noted("outlets a:2 read on"));
  CHECK(c.polls(2900, false) == 0);  // the device is left free for the power-off

  auto& turn = c.turn(3000);
  turn.orders.outlets.push_back({turn.ticket(), kPeer, 0, OutletAction::off});
  c.poller.poll(false, turn);
  CHECK(c.polls(3200, false) == 0);
  c.answer(OutletState::unknown, 3300);
  for (const std::int64_t ms : {3301, 3601}) {
    CHECK(c.polls(ms, false) == 1);
    c.answer(OutletState::off, ms + 299);
  }
  CHECK(c.evidence.of(kPeer).outlets[0].readings.offs == 2);
  CHECK(c.polls(3901, false) == 0);
}

TEST_CASE("an_inquiry_does_not_wait_for_a_routine_poll", "[outlets]") {
  OutletPolling c;
  c.hear(kPeer, 0);
  REQUIRE(c.polls(0) == 1);
  const auto poll = c.orders.outlets[0];
  REQUIRE(poll.action == OutletAction::poll);
  c.inquiries[kPeer].since = at(400);
  REQUIRE(c.polls(400) == 1);
  CHECK(c.orders.outlets[0].action == OutletAction::read);
  CHECK(c.polls(450) == 0);

  // What the poll saw, perhaps before the inquiry, is not taken for the new reading.
  const auto& readings = c.evidence.of(kPeer).outlets[0].readings;
  c.poller.on_answer({poll.ticket, OutletState::off, {}}, c.turn(500));
  CHECK(readings.offs == 0);
  CHECK(c.polls(500) == 0);
  c.answer(OutletState::on, 700);
  CHECK(readings.on_asked == at(400));
}

TEST_CASE("outlets_that_cannot_be_read_become_a_problem_after_a_while", "[outlets]") {
  OutletPolling c;
  c.polls(0);
  c.answer(OutletState::unknown, 300, "a:2: login refused");
  std::vector<Problem> problems;
  c.poller.add_problems(problems, at(9000));
  CHECK(problems.empty());
  c.poller.add_problems(problems, at(10'000));
  REQUIRE(problems.size() == 1);
  const auto self = host_text(kSelf);
  CHECK(in_words(problems[0]).what ==
        "its outlets a:2, polled from " + self + ", cannot be read: a:2: login refused");
  CHECK_THAT(in_words(problems[0]).remedy,
             Catch::Contains("on " + self) && Catch::Contains("secret_files"));
}

TEST_CASE("a_power_off_is_withdrawn_once_when_its_reason_has_gone", "[outlets]") {
  OutletPolling c;
  c.inquiries[kPeer].since = at(400);
  auto& turn = c.turn(3000);
  const auto ticket = turn.ticket();
  turn.orders.outlets.push_back({ticket, kPeer, 0, OutletAction::off});
  c.poller.poll(false, turn);
  REQUIRE(c.polls(3100, false) == 0);
  SECTION("the inquiry has ended") { c.inquiries.clear(); }
  SECTION("there is an objection") { c.inquiries[kPeer].outlets_barred = true; }
  REQUIRE(c.polls(3200, false) == 1);
  CHECK(c.orders.outlets[0].action == OutletAction::withdraw);
  CHECK(c.orders.outlets[0].ticket == ticket);
  CHECK(c.polls(3300, false) == 0);
  c.poller.on_answer({ticket, OutletState::unknown, "it was withdrawn"}, c.turn(3400));
  CHECK(c.noted("may have been carried out"));
  CHECK_FALSE(c.noted("did not take"));
}
