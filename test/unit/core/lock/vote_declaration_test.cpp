#include "libha/core/lock/vote_declaration.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/core_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

// Has declared a vote under version 1, and cast it with ticket 1.
VoteDeclaration declared_and_cast() {
  VoteDeclaration declaration{seconds{60}};
  declaration.on_stored({}, at(0));
  declaration.update(true, LockVersion{1});
  CHECK_FALSE(declaration.covers_since(LockVersion{1}));
  declaration.on_stored(LockVersion{1}, at(100));
  declaration.on_cast(Ticket{1}, LockVersion{1}, seconds{10}, at(200));
  return declaration;
}

}  // namespace

TEST_CASE("a_declaration_rises_only_when_the_newer_vote_is_taken", "[vote_declaration]") {
  auto declaration = declared_and_cast();
  declaration.update(true, LockVersion{2});
  declaration.on_cast(Ticket{2}, LockVersion{2}, seconds{10}, at(300));
  declaration.on_taken(Ticket{1});
  CHECK(declaration.wanted() == LockVersion{1});
  declaration.on_taken(Ticket{2});
  CHECK(declaration.wanted() == LockVersion{2});
  declaration.on_stored(LockVersion{2}, at(400));
  CHECK(declaration.covers_since(LockVersion{2}) == at(100));
}

TEST_CASE("a_withdrawal_is_stored_before_the_next_declaration", "[vote_declaration]") {
  auto declaration = declared_and_cast();
  declaration.on_not_cast(Ticket{2});
  declaration.update(false, LockVersion{1});
  CHECK(declaration.wanted() == LockVersion{1});
  declaration.on_taken(Ticket{2});
  declaration.update(false, LockVersion{1});
  declaration.update(true, LockVersion{2});
  CHECK(declaration.wanted() == LockVersion{});
  declaration.on_stored({}, at(500));
  declaration.update(true, LockVersion{2});
  CHECK(declaration.wanted() == LockVersion{2});
}

TEST_CASE("without_a_device_a_vote_expires_by_time", "[vote_declaration]") {
  auto declaration = declared_and_cast();
  declaration.on_device_lost(false);
  const auto declared_at = [&](std::int64_t ms) {
    declaration.expire(false, at(ms));
    declaration.update(false, LockVersion{1});
    return declaration.wanted();
  };
  CHECK(declared_at(10'200) == LockVersion{1});
  CHECK(declared_at(10'500) == LockVersion{});
}
