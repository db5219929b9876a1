#include "libha/core/member/grant_exchange.hpp"

#include <catch2/catch.hpp>

#include "test/support/problem_words.hpp"
#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

// The last acknowledged heartbeat was at 0, so grants are needed from 5 s on.
struct GrantRig : MemberRig {
  SelfFencePolicy policy{settings, evidence, board, lease, target, decider.capacity()};
  OutageOverride by_operator{settings, evidence, lease};
  GrantExchange grants{settings, evidence, board, domain_lock, lease, policy, by_operator};

  GrantRig() {
    grants.on_ready(volume_ready());
    join(10'000);
    read_empty_records(0);
    store_lock(kPeer);
    domain_lock.tick({}, turn(0));
    hear(kPeer, 0);
    hear(kThird, 0);
  }
  Beat request(std::int64_t ms) {
    grants.tick(turn(ms));
    grants.on_stamp({at(ms)});
    Beat own;
    grants.add_request(own, at(ms));
    return own;
  }
  void grant(HostId from, const Beat& own, std::int64_t ms) {
    Beat answer = next_beat(from);
    answer.word = {kSelf, 5, boot(5), own.request, own.request_under};
    grants.on_beat(answer, at(ms));
    grants.tick(turn(ms));
  }
};

}  // namespace

TEST_CASE("the_lease_is_extended_once_every_host_of_the_directory_has_granted") {
  GrantRig rig;
  CHECK(rig.request(4000).request == 0);
  const Beat own = rig.request(6000);
  REQUIRE(own.request != 0);
  rig.grant(kPeer, own, 6100);
  CHECK(rig.orders.extends.empty());
  std::vector<Problem> problems;
  rig.grants.add_problems(problems, at(6100));
  CHECK(mentions(in_words(problems.at(0)).what, "not extended by host 3"));
  rig.grant(kThird, own, 6200);
  CHECK(rig.orders.extends.at(0).stamp == at(6000));
}

TEST_CASE("a_dead_host_is_not_asked_for_a_grant") {
  GrantRig rig;
  rig.store_verdict(kThird);
  rig.grant(kPeer, rig.request(6000), 6100);
  CHECK(rig.orders.extends.at(0).unasked == std::vector{kThird});
}

TEST_CASE("from_level_4_on_a_host_with_the_volume_grants_and_names_its_grantee") {
  GrantRig rig;
  Beat asks = rig.next_beat(kPeer);
  asks.level = kFourthLevel;
  asks.request = 77;
  rig.grants.on_beat(asks, at(1000));
  CHECK(rig.grants.replies({}, at(1000)).at(0).granted == 77);
  const auto granting = rig.request(1100).outage;
  CHECK(granting.grantees == MemberSet{}.set(1));
  const auto later = rig.request(4000).outage;
  CHECK(later.grantees.none());
  CHECK(later.grantee_changes > granting.grantee_changes);
}

TEST_CASE("below_level_4_only_a_host_that_has_lost_the_volume_too_grants") {
  GrantRig rig;
  Beat asks = rig.next_beat(kPeer);
  asks.request = 77;
  rig.grants.on_beat(asks, at(1000));
  CHECK(rig.grants.replies({}, at(1000)).at(0).granted == 0);
  rig.grants.on_beat(asks, at(6000));
  CHECK(rig.grants.replies({}, at(6000)).at(0).granted == 77);
  CHECK(rig.grants.replies({}, at(6000)).at(1).granted == 0);
}

TEST_CASE("a_missed_lock_version_restarts_the_time_since_this_host_is_asked") {
  GrantRig rig;
  rig.grants.follow_directory(at(100));
  rig.store_lock(kPeer, 2);
  rig.grants.follow_directory(at(200));
  CHECK(rig.evidence.asked_since() == at(100));
  rig.store_lock(kPeer, 4);
  rig.grants.follow_directory(at(300));
  CHECK(rig.evidence.asked_since() == at(300));
  rig.store_lock(kPeer, 5, {kPeer, kThird});
  rig.grants.follow_directory(at(400));
  CHECK_FALSE(rig.evidence.asked_since());
}

}  // namespace wardom::core::sample
