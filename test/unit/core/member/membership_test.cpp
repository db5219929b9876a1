#include "libha/core/member/membership.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"
#include "test/support/problem_words.hpp"
#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

constexpr std::uint64_t kSameMembersDigest = 1;
constexpr std::uint64_t kOtherMembersDigest = std::uint64_t{1} << 32;

// Host 1 decides. The directory is full: hosts 1 and 2, and former members from id 4 on, each with
// the only record of a guest. Host 3 is new.
struct FullDirectory : Cluster {
  MemberSettings settings{member_settings()};
  Membership membership{settings, evidence, board};
  Decider decider{evidence, board, {}};

  FullDirectory() {
    auto& directory = lock.value.directory;
    directory = {{kSelf}, {kPeer}};
    for (std::uint8_t id = 4; directory.size() < kMaxProposers; ++id) {
      directory.push_back({HostId{id}});
      tables[HostId{id}].guests = {held_guest(id)};
    }
    LockView view = as_decider();
    lock.decided = view.version = LockVersion{2};
    decider.on_ready(own_volume(), {});
    for (const std::int64_t ms : {10, 20}) {
      read_all(ms);
      hear(kPeer, ms);
      hear(kThird, ms);
      decider.tick(view, true, true, turn(ms));
    }
    const Ticket first = orders.decisions.at(0).ticket;
    decider.on_written({first, {}, true, Sequence{1}, ""}, turn(30));
    read_all(40);
  }
};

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
  CHECK(mentions(in_words(problems[0]).what, "both name the same hosts"));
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
  CHECK(mentions(in_words(problems_at(0).at(0)).what, "it is not heard"));
  rig.hear(kThird, 0);
  CHECK(
      mentions(in_words(problems_at(0).at(0)).what, "silent, or with another wardom.toml: host 2"));
  CHECK(membership.wanted_directory(rig.decider, at(0)).empty());
  rig.hear(kPeer, 0);
  CHECK(problems_at(0).empty());
}

TEST_CASE("a_new_host_waits_for_room_in_the_directory") {
  FullDirectory c;
  CHECK(c.membership.wanted_directory(c.decider, at(40)) == c.lock.value.directory);
  std::vector<Problem> problems;
  c.membership.add_directory_problems(problems, at(40));
  CHECK(in_words(problems.at(0)).where == "host 3");
  CHECK(mentions(in_words(problems.at(0)).what, "full with 128 hosts"));
  CHECK(mentions(in_words(problems.at(0)).what, "removed from wardom.toml: host 4, host 5"));

  c.tables[HostId{4}].guests.clear();
  c.read_all(50);
  auto replaced = c.lock.value.directory;
  replaced[2] = {kThird, false, 1};
  CHECK(c.membership.wanted_directory(c.decider, at(50)) == replaced);
}

}  // namespace wardom::core::sample
