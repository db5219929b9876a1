// What format level 2 adds for the budgets of migrations.
#include <catch2/catch.hpp>
#include <optional>
#include <variant>

#include "libha/core/base/second_level.hpp"
#include "libha/wire/decision.hpp"
#include "libha/wire/ring_messages.hpp"
#include "libha/wire/table.hpp"
#include "wire_samples.hpp"

namespace wardom::wire {

TEST_CASE("links_and_their_speeds_are_stored_from_level_2_on") {
  const Level level = GENERATE(kFirstLevel, kSecondLevel);
  Decision decision;
  decision.level = level;
  for (const auto link : {std::optional{Link::mgmt}, std::optional<Link>{}}) {
    auto& assignment = decision.assignments.emplace_back();
    assignment.guest = GuestId{samples::bits(1)};
    assignment.target = HostId{2};
    assignment.cause = Cause::migrate;
    assignment.link = link;
  }
  HostTable table;
  table.link_mib = {119, 1192};
  const auto stored_decision = encode_decision(decision, 4096).value();
  const auto stored_table = encode_table(table, 4096, level).value();
  if (level == kFirstLevel) {
    decision.assignments.front().link.reset();
    table.link_mib = {};
  }
  CHECK(decode_decision(stored_decision, level).value() == decision);
  CHECK(decode_table(stored_table, level).value() == table);
}

TEST_CASE("a_request_that_names_its_link_is_a_message_of_level_2") {
  const Key key{{}};
  core::PleaseAssign please;
  please.to = HostId{2};
  CHECK(first_level_of(please) == kFirstLevel);
  please.link = Link::storage;
  CHECK(first_level_of(please) == kSecondLevel);
  const auto read = decode_ring_message(key, encode_ring_message(key, please, kSecondLevel));
  CHECK(std::get<core::PleaseAssign>(read.value()).link == Link::storage);
}

}  // namespace wardom::wire
