// What format level 2 adds for balancing.
#include <catch2/catch.hpp>
#include <chrono>
#include <limits>
#include <string>
#include <variant>

#include "libha/core/base/second_level.hpp"
#include "libha/port/ring.hpp"
#include "libha/wire/decision.hpp"
#include "libha/wire/ring_messages.hpp"
#include "libha/wire/table.hpp"
#include "wire_samples.hpp"

namespace wardom::wire {
namespace {

core::BalanceMove balance_move() {
  return {GuestId{samples::bits(1)}, "web",          HostId{1}, HostId{2},
          core::BalanceReason::home, "it was there", 12.5,      0.25,
          std::chrono::seconds{7}};
}

template <class Message>
Message over_the_ring(const Message& message) {
  const Key key{{}};
  CHECK(first_level_of(message) == kSecondLevel);
  const auto sealed = encode_ring_message(key, message, kSecondLevel);
  CHECK(sealed.size() <= port::kMaxRingMessageBytes);
  return std::get<Message>(decode_ring_message(key, sealed).value());
}

}  // namespace

TEST_CASE("moves_homes_and_pins_are_stored_from_level_2_on") {
  const Level level = GENERATE(kFirstLevel, kSecondLevel);
  Decision plain_decision;
  plain_decision.level = level;
  HostTable plain_table;
  plain_table.guests.emplace_back().guest = balance_move().guest;
  plain_table.guests[0].hand_over = HandOver{HostId{2}, Generation{3}};
  auto decision = plain_decision;
  decision.balance = {{balance_move(), 5, WallTime{6}, core::MoveResult::failed, "no"}};
  auto table = plain_table;
  table.guests[0].pinned = true;
  table.guests[0].recovered_from = HostId{3};
  table.guests[0].hand_over = HandOver{HostId{2}, Generation{3}, false, PostCopy::no, true};
  table.abandoned_moves = {{balance_move().guest, 5, true, "why"}};
  CHECK(decode_decision(encode_decision(decision, 4096).value(), level).value() ==
        (level == kFirstLevel ? plain_decision : decision));
  CHECK(decode_table(encode_table(table, 4096, level).value(), level).value() ==
        (level == kFirstLevel ? plain_table : table));
}

TEST_CASE("moves_never_keep_a_decision_from_being_written") {
  Decision decision;
  decision.level = kSecondLevel;
  decision.health.in_force = true;
  const auto bare = encode_decision(decision, 4096).value();
  decision.balance = {{balance_move()}};
  CHECK(encode_decision(decision, bare.size()).value() == bare);
}

TEST_CASE("the_largest_demand_fits_a_ring_message") {
  core::HostDemand demand{HostId{1}, 2, 3, {}, core::BalanceMode::act, std::chrono::seconds{4}};
  demand.guests.assign(kMaxGuestsPerHost,
                       {balance_move().guest, {5, 6, 7, 8, 9, 10}, std::chrono::seconds{11}});
  auto more = demand;
  more.guests.emplace_back();
  CHECK(over_the_ring(more) == demand);
}

TEST_CASE("advice_is_cut_to_fit_a_ring_message") {
  core::BalanceAdvice advice{
      HostId{1},
      WallTime{2},
      {{balance_move()}, {{HostId{1}, true, {3, 4}, {5, 6}}}, {{{"a", "b"}, "what"}}}};
  CHECK(over_the_ring(advice) == advice);
  std::string text;
  for (int i = 0; i < 400; ++i) text += "\xc3\xa4";
  auto move = balance_move();
  move.name = move.why = text;
  move.gain = std::numeric_limits<double>::infinity();
  advice.plan.moves.assign(100, move);
  advice.plan.hosts.resize(200);
  advice.plan.conflicts.assign(100, {std::vector(100, text), text});
  const auto read = over_the_ring(advice);
  CHECK(read.plan.moves.size() == core::kMostRoundMigrations);
  CHECK(read.plan.moves.at(0).why == text.substr(0, 254));
}

}  // namespace wardom::wire
