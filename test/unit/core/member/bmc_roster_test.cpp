#include "libha/core/member/bmc_roster.hpp"

#include <catch2/catch.hpp>

#include "libha/core/base/second_level.hpp"
#include "test/unit/core/core_samples.hpp"

namespace wardom::core::sample {
namespace {

// Host 1 of five. A set is written with host 1 as its lowest bit.
struct RosterRig {
  Evidence evidence{{HostId{1}, HostId{2}, HostId{3}, HostId{4}, HostId{5}}, kSelf, Timing{}};
  BmcRoster roster{evidence};
  LockView lock;
  std::vector<Beat> beats;  // of hosts 2 to 5
  BmcRoster::Standing standing{kSecondLevel};
  std::int64_t ms{0};

  explicit RosterRig(const MemberSet& ahead) {
    lock.owner = kPeer;
    lock.ahead = ahead;
    for (const HostId host : evidence.members())
      if (host != kSelf) beats.push_back(beat(host, Link::mgmt, 1));
    for (auto& one : beats) one.volume_ok = true;
  }
  MemberSet after(std::int64_t time_ms) {
    for (const auto until = ms + time_ms; ms < until; ms += 100) {
      for (auto& one : beats) {
        one.sequence = one.sequence.next();
        evidence.on_beat(one, at(ms));
      }
      roster.update(lock, standing, at(ms));
    }
    return roster.polled();
  }
};

}  // namespace

TEST_CASE("a_bmc_is_polled_by_the_first_two_other_hosts_of_the_line") {
  CHECK(RosterRig(0b00000).after(500) == 0b11110);
  CHECK(RosterRig(0b00010).after(500) == 0b11110);
  CHECK(RosterRig(0b00110).after(500) == 0b00110);
  CHECK(RosterRig(0b01110).after(500) == 0b00000);
}

TEST_CASE("a_new_poller_waits_for_a_free_session_and_the_first_one_not_for_ever") {
  RosterRig rig(0b00010);
  rig.beats[1].bmcs.sessions = rig.beats[2].bmcs.sessions = 0b10010;
  CHECK(rig.after(1000) == 0b01100);
  CHECK(rig.roster.waits());
  CHECK(rig.after(5000) == 0b01110);
  rig.beats[2].bmcs.sessions.reset();
  CHECK(rig.after(100) == 0b01110);
  CHECK(rig.after(300) == 0b11110);
}

TEST_CASE("a_later_candidate_polls_a_silent_owner_only_while_nobody_ahead_can") {
  RosterRig rig(0b01110);
  rig.lock.asks = true;
  CHECK(rig.after(500) == 0b00010);
  rig.beats[1].bmcs.sessions = 0b00010;
  CHECK(rig.after(100).none());
}

TEST_CASE("a_poller_without_the_volume_goes_on_only_while_nobody_has_it") {
  RosterRig rig(0b00010);
  REQUIRE(rig.after(500).any());
  rig.lock.ahead.reset();
  for (auto& one : rig.beats) one.volume_ok = false;
  CHECK(rig.after(60'000).any());
  SECTION("another host has it") { rig.beats[2].volume_ok = true; }
  SECTION("most hosts are not heard") { rig.beats.resize(1); }
  CHECK(rig.after(9000).any());
  CHECK(rig.after(2000).none());
}

TEST_CASE("the_second_poller_leaves_a_bmc_that_another_host_calls_crowded") {
  RosterRig rig(0b00010);
  REQUIRE(rig.after(500) == 0b11110);
  rig.beats[0].bmcs.crowded = 0b11111;
  CHECK(rig.after(100) == 0b11110);  // until the first has a session
  rig.beats[0].bmcs.sessions = 0b11101;
  CHECK(rig.after(100) == 0b00010);
}

TEST_CASE("a_poller_of_a_silent_owner_outlasts_a_change_of_the_line_for_a_while") {
  RosterRig rig(0b00010);
  REQUIRE(rig.after(500).test(1));
  rig.beats.erase(rig.beats.begin());
  rig.after(1000);
  rig.lock.ahead = MemberSet{0b11110};
  CHECK(rig.after(5000) == 0b00010);
  CHECK(rig.after(5000).none());
}

TEST_CASE("only_daemons_that_vanish_leave_sessions_behind") {
  const bool orderly = GENERATE(false, true);
  RosterRig rig(0b00010);
  for (const std::size_t i : {2U, 3U}) {
    rig.beats[i].bmcs.sessions = 0b00100;
    rig.beats[i].restarting = orderly;
  }
  rig.after(500);
  rig.beats.resize(2);
  CHECK(rig.after(1000).test(2) == orderly);
  CHECK(rig.roster.crowded().test(2) != orderly);
  CHECK(rig.after(60'000).test(2));
}

}  // namespace wardom::core::sample
