#include "libha/core/detect/hang.hpp"

#include <catch2/catch.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "test/unit/core/core_samples.hpp"

namespace wardom::core::sample {

namespace {

constexpr unsigned long kHearsAll = 0b111;
constexpr unsigned long kMissesPeer = 0b101;

// Host 2 gives its last signs at 0 ms, and corosync keeps counting it.
struct HangRig {
  Evidence evidence;
  std::uint64_t sequence{2};
  std::int64_t now{0};
  unsigned long third_hears{kMissesPeer};  // 0: it is not heard itself
  bool heartbeats{true};

  explicit HangRig(std::optional<Duration> after = seconds{3},
                   const std::vector<HostId>& members = {kSelf, kPeer, kThird})
      : evidence(members, kSelf, timing(after)) {
    evidence.on_ring_members(members);
    evidence.on_quorum(true, members);
    evidence.on_slot(slot(kPeer, 1), at(0), at(0));
    evidence.on_slot(slot(kPeer, 2), at(0), at(0));
    evidence.on_beat(beat(kPeer, Link::mgmt, 1), at(0));
  }
  static Timing timing(std::optional<Duration> after) {
    Timing timing;
    timing.power_off_after = after;
    return timing;
  }
  void run_until(std::int64_t ms) {
    while (now < ms) {
      now += 100;
      if (heartbeats) evidence.on_own_heartbeat(at(now));
      evidence.on_tick(at(now));
      evidence.on_slot(slot(kPeer, 2), at(now), at(now));
      auto said = beat(kThird, Link::mgmt, ++sequence);
      said.sees_storage = third_hears;
      if (third_hears != 0) evidence.on_beat(said, at(now));
    }
  }
  std::string not_due() const { return why_not_due(evidence, kPeer, at(now)); }
  std::string no_consent() const { return why_no_consent(evidence, kPeer, at(now)); }
  // The wait ends with the step of 100 ms that ends then.
  bool due_at(std::int64_t ms) {
    run_until(ms - 100);
    const bool early = not_due().empty();
    run_until(ms);
    return !early && not_due().empty();
  }
};

}  // namespace

TEST_CASE("the_wait_allows_for_a_beat_interval_and_the_clock_error", "[hang]") {
  HangRig usual;
  CHECK_THAT(usual.not_due(), Catch::Contains("3s (timing.power_off_after)"));
  CHECK(usual.due_at(3200));
  CHECK(usual.no_consent().empty());
  CHECK(HangRig(std::nullopt).due_at(10'300));
  CHECK(HangRig(seconds{120}).due_at(121'400));
}

TEST_CASE("the_wait_counts_from_what_a_peer_heard_last", "[hang]") {
  HangRig rig;
  rig.third_hears = kHearsAll;
  rig.run_until(5300);
  rig.third_hears = kMissesPeer;
  CHECK(rig.due_at(8200));
}

TEST_CASE("an_own_stall_is_neither_silence_nor_an_outage", "[hang]") {
  HangRig rig;
  rig.run_until(1000);
  rig.now = 6000;
  rig.evidence.on_stall(at(6000), seconds{5});
  rig.evidence.on_tick(at(6000));
  CHECK(rig.due_at(7100));
  CHECK(rig.no_consent().empty());
}

TEST_CASE("nothing_is_due_while_the_volume_is_away_or_held", "[hang]") {
  HangRig rig;
  rig.run_until(4000);
  SECTION("away") {
    rig.heartbeats = false;
    rig.run_until(5000);
    CHECK_THAT(rig.not_due(), Catch::Contains("do not reach the state volume"));
  }
  SECTION("another keeper holds") {
    for (const std::uint64_t number : {1U, 2U}) {
      auto held = slot(kThird, number);
      std::get<Slot>(held.content).held = 1;
      rig.evidence.on_slot(held, at(4000), at(4000));
    }
    CHECK(rig.not_due() == "the state volume is held");
    rig.run_until(6000);  // that keeper was stopped
    CHECK(rig.not_due().empty());
  }
}

TEST_CASE("without_a_majority_only_corosync_consents", "[hang]") {
  HangRig rig;
  rig.run_until(1000);
  std::string expected = "only 1 of 3 hosts";
  SECTION("the statement is old") { rig.third_hears = 0; }
  SECTION("the peer hears it") { rig.third_hears = kHearsAll; }
  SECTION("the peer is deaf") { rig.third_hears = 0b100; }
  SECTION("the keeper was lost") {
    rig.evidence.on_volume_lost();
    expected = "not been heard since";
  }
  SECTION("heartbeats paused") {
    rig.heartbeats = false;
    rig.run_until(2000);
    rig.heartbeats = true;
    expected = "not been heard since";
  }
  SECTION("its wardomd was stopped") {
    auto last = beat(kPeer, Link::mgmt, 2);
    last.restarting = true;
    rig.evidence.on_beat(last, at(1000));
    expected = "stopped in order";
  }
  rig.run_until(5000);
  CHECK_THAT(rig.no_consent(), Catch::Contains(expected) && Catch::Contains("still counts it"));
  rig.evidence.on_quorum(true, {kSelf, kThird});
  CHECK(rig.no_consent().empty());
}

TEST_CASE("a_statement_from_before_the_silence_does_not_count", "[hang]") {
  HangRig rig;
  rig.run_until(400);
  CHECK_THAT(why_no_consent(rig.evidence, kPeer, at(500)), Catch::Contains("only 1 of 3"));
}

TEST_CASE("half_of_the_hosts_are_no_majority", "[hang]") {
  HangRig rig(std::nullopt, {kSelf, kPeer, kThird, HostId{4}});
  rig.run_until(4000);
  CHECK_THAT(rig.no_consent(), Catch::Contains("only 2 of 4"));
}

TEST_CASE("two_hosts_go_by_corosync_and_wait_like_others", "[hang]") {
  HangRig pair(std::nullopt, {kSelf, kPeer});
  CHECK(pair.due_at(10'300));
  CHECK(pair.no_consent() == "corosync still counts it as a member");
}

}  // namespace wardom::core::sample
