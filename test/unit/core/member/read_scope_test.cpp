#include "libha/core/member/read_scope.hpp"

#include <catch2/catch.hpp>
#include <set>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {
namespace {

std::vector<HostId> twenty_hosts() {
  std::vector<HostId> hosts;
  for (std::uint16_t id = 1; id <= 20; ++id) hosts.push_back(HostId{id});
  return hosts;
}

struct ScopeRig {
  Evidence evidence{twenty_hosts(), kSelf, Timing{}};
  Board board{twenty_hosts()};
  ReadScope scope{evidence, board};
};

}  // namespace

TEST_CASE_METHOD(ScopeRig, "only_the_first_in_line_read_all_of_a_large_domain") {
  const auto whole_at = [&](std::optional<std::size_t> place) {
    auto lock = as_bystander();
    if (place) lock.ahead = MemberSet{};
    lock.place = place.value_or(0);
    scope.update(lock, true);
    return scope.whole();
  };
  CHECK(whole_at(1));
  CHECK_FALSE(whole_at(2));
  CHECK_FALSE(whole_at(std::nullopt));
}

TEST_CASE_METHOD(ScopeRig, "a_sweep_covers_the_domain") {
  std::vector<HostId> swept;
  for (std::size_t round = 0; round < scope.sweep_rounds(); ++round)
    for (const HostId host : scope.sweep_slots()) swept.push_back(host);
  CHECK(swept == twenty_hosts());
  CHECK(scope.sweep_slots().front() == kSelf);
}

TEST_CASE_METHOD(ScopeRig, "the_owner_is_read_each_time_and_the_others_in_turn") {
  Ballot ballot;
  ballot.decided = LockVersion{1};
  ballot.value.owner.host = HostId{12};
  board.wrote_ballot(kSelf, ballot, Sequence{1}, at(0));
  std::set<HostId> read;
  for (int round = 0; round < 7; ++round) {
    const auto hosts = scope.some_slots(twenty_hosts());
    CHECK(hosts.size() <= ReadScope::kUnheardAtATime + 1);
    CHECK(std::ranges::count(hosts, HostId{12}) == 1);
    read.insert(hosts.begin(), hosts.end());
  }
  CHECK(read.size() == 20);
}

}  // namespace wardom::core::sample
