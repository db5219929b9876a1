#include "libha/core/member/membership.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

constexpr std::uint64_t kSameMembersDigest = 1;
constexpr std::uint64_t kOtherMembersDigest = std::uint64_t{1} << 32;

}  // namespace

TEST_CASE("a_change_of_a_peers_file_is_reported_once") {
  MemberRig rig;
  Membership membership(rig.settings, rig.evidence, rig.board);
  Beat beat = rig.next_beat(kPeer);
  membership.on_beat(beat, rig.turn(0));
  CHECK(rig.orders.notes.empty());

  beat.config_digest = kOtherMembersDigest;
  membership.on_beat(beat, rig.turn(1));
  CHECK(rig.noted("names other hosts"));
  CHECK(membership.has_other_members(kPeer));
  membership.on_beat(beat, rig.turn(2));
  CHECK(rig.orders.notes.empty());

  beat.config_digest = kSameMembersDigest;
  membership.on_beat(beat, rig.turn(3));
  CHECK_FALSE(membership.has_other_members(kPeer));
  std::vector<Problem> problems;
  membership.add_file_problems(problems);
  REQUIRE(problems.size() == 1);
  CHECK(mentions(problems[0].what, "both name the same hosts"));
}

TEST_CASE("a_new_host_waits_for_the_silent_hosts_of_the_directory") {
  MemberRig rig;
  rig.join();
  rig.store_lock(kSelf, 1, {kSelf, kPeer});
  const Membership membership(rig.settings, rig.evidence, rig.board);
  const auto problems_at = [&](std::int64_t ms) {
    std::vector<Problem> problems;
    membership.add_directory_problems(problems, at(ms));
    return problems;
  };
  CHECK(mentions(problems_at(0).at(0).what, "it is not heard"));
  rig.hear(kThird, 0);
  CHECK(mentions(problems_at(0).at(0).what, "silent, or with another wardom.toml: host 2"));
  CHECK(membership.wanted_directory(rig.decider, at(0)).empty());
  rig.hear(kPeer, 0);
  CHECK(problems_at(0).empty());
}

}  // namespace wardom::core::sample
