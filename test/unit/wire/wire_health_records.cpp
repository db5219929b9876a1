// What format level 2 adds for the health of hosts.
#include <catch2/catch.hpp>
#include <chrono>
#include <string>
#include <variant>

#include "health_record_samples.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/wire/decision.hpp"
#include "libha/wire/health_records.hpp"
#include "libha/wire/ring_messages.hpp"
#include "libha/wire/table.hpp"

namespace wardom::wire {

TEST_CASE("health_is_stored_from_level_2_on") {
  const Level level = GENERATE(kFirstLevel, kSecondLevel);
  Decision decision;
  decision.level = level;
  decision.health = samples::health_ruling();
  HostTable table;
  table.health = samples::health_record();
  const auto stored_decision = encode_decision(decision, 4096).value();
  const auto stored_table = encode_table(table, 4096, level).value();
  if (level == kFirstLevel) {
    decision.health = {};
    table.health.reset();
  }
  CHECK(decode_decision(stored_decision, level).value() == decision);
  CHECK(decode_table(stored_table, level).value() == table);
}

TEST_CASE("a_health_record_beyond_its_limits_is_cut_and_still_stored") {
  HostTable table;
  auto& record = table.health.emplace();
  record.causes.assign(100, {.what = std::string(1000, 'x')});
  record.probation.left = std::chrono::hours{100};
  const auto read = decode_table(encode_table(table, 4096).value()).value().health.value();
  CHECK(read.causes.size() == core::kMaxHealthCauses);
  CHECK(read.causes.front().what.size() == core::kMaxFindingTextBytes);
  CHECK(read.probation.left == core::kMaxProbation);
}

TEST_CASE("health_gives_way_in_an_extent_that_is_nearly_full") {
  HostTable table;
  const auto size = [&] { return encode_table(table, 4096, kSecondLevel).value().size(); };
  const auto bare = size();
  table.health = samples::health_record();
  for (auto& cause : table.health->causes) cause.what.clear();
  const auto wordless = table;
  const auto wordless_size = size();
  table.health->causes.at(0).what = "the second supply has lost its input, and the first is warm";
  const auto stored = [&](std::size_t capacity) {
    return decode_table(encode_table(table, capacity, kSecondLevel).value(), kSecondLevel).value();
  };
  CHECK(stored(wordless_size) == wordless);
  CHECK(stored(bare) == HostTable{});

  Decision decision;
  decision.level = kSecondLevel;
  const auto without = encode_decision(decision, 4096).value();
  decision.health = samples::health_ruling();
  CHECK(encode_decision(decision, without.size()).value() == without);
}

TEST_CASE("a_ruling_that_names_an_unknown_component_is_malformed") {
  Writer out;
  write_health_ruling(out, samples::health_ruling());
  auto bytes = out.take();
  bytes.back() = 0x80;
  Reader in(bytes);
  read_health_ruling(in);
  CHECK(in.failed());
}

TEST_CASE("host_clear_is_a_ring_message_of_level_2") {
  const Key key{{}};
  core::OperatorAsk ask;
  ask.wish = core::Wish::clear_health;
  ask.host = HostId{3};
  CHECK(first_level_of(ask) == kSecondLevel);
  const auto read = decode_ring_message(key, encode_ring_message(key, ask, kSecondLevel));
  CHECK(std::get<core::OperatorAsk>(read.value()).wish == core::Wish::clear_health);
}

}  // namespace wardom::wire
