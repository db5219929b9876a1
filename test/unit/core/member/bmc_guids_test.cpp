#include "libha/core/member/bmc_guids.hpp"

#include <catch2/catch.hpp>

#include "libha/core/base/second_level.hpp"
#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {
namespace {

Bits128 guid_with(std::uint8_t byte) {
  Bits128 guid;
  guid.bytes[1] = byte;
  return guid;
}

struct GuidRig : MemberRig {
  BmcGuids guids{settings, evidence};

  Beat announcing(HostId from, const Bits128& own_guid) {
    Beat next = next_beat(from);
    next.speaks.newest = kSecondLevel;
    next.config_digest = settings.config_digest;
    next.bmcs = {0b001, {}, false, kSelf, own_guid};
    return next;
  }
  Bits128 take(const Beat& next, std::int64_t ms, const MemberSet& polled = {}) {
    evidence.on_beat(next, at(ms));
    guids.on_beat(next, polled, at(ms));
    return evidence.identities().reported(kSelf);
  }
};

}  // namespace

TEST_CASE("an_announced_guid_counts_only_from_one_poller_with_the_same_file") {
  GuidRig rig;
  auto stranger = rig.announcing(kPeer, guid_with(1));
  ++stranger.config_digest;
  CHECK(rig.take(stranger, 0).is_zero());
  CHECK(rig.take(rig.announcing(kPeer, guid_with(1)), 0, 0b001).is_zero());
  CHECK(rig.take(rig.announcing(kPeer, guid_with(1)), 0) == guid_with(1));
  CHECK(rig.take(rig.announcing(kThird, guid_with(2)), 100) == guid_with(1));
  CHECK(rig.take(rig.announcing(kThird, guid_with(2)), 1000) == guid_with(2));
}

TEST_CASE("the_guids_of_open_sessions_are_announced_in_turn") {
  GuidRig rig;
  CHECK(rig.guids.to_announce(0) == kNoHost);
  rig.guids.on_identified({kPeer, guid_with(1)}, at(0));
  rig.guids.on_identified({kThird, guid_with(2)}, at(0));
  CHECK(rig.guids.to_announce(0) == kPeer);
  CHECK(rig.guids.to_announce(1) == kThird);
  rig.guids.on_released(kPeer);
  CHECK(rig.guids.to_announce(0) == kThird);
}

TEST_CASE("a_host_asks_its_own_bmc_briefly_while_a_peer_announces_no_guids") {
  GuidRig rig;
  rig.settings.bmc_names[kSelf] = "IPMI at 192.0.2.1:623";
  rig.take(rig.announcing(kPeer, guid_with(1)), 0);
  rig.guids.ask_own_bmc(rig.turn(0));
  CHECK(rig.orders.ask_power.empty());
  rig.hear(kThird, 0);
  rig.guids.ask_own_bmc(rig.turn(0));
  const auto ask = rig.orders.ask_power.at(0);
  CHECK(ask.host == kSelf);
  rig.guids.on_identified({kSelf, guid_with(1)}, at(10));
  rig.guids.on_power({ask.ticket, kSelf, Power::on, {}}, rig.turn(10));
  CHECK(rig.orders.release_bmcs == std::vector{kSelf});
  for (const std::int64_t ms : {599'000, 601'000}) {
    rig.hear(kThird, ms);
    rig.guids.ask_own_bmc(rig.turn(ms));
    CHECK(rig.orders.ask_power.empty() == (ms < 600'000));
  }
}

}  // namespace wardom::core::sample
