#include "libha/core/member/fence_exchange.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {
namespace {

// Host 3 is under a storage fence, and its slot was read once.
struct FenceExchangeRig : MemberRig {
  FenceExchange exchange{settings, evidence, board, lease, target};

  FenceExchangeRig() {
    join();
    Decision decision;
    auto& fence = decision.fences.emplace_back();
    fence.host = kThird;
    fence.boot = boot(5);
    store_decision(decision);
    read_slot(1, 0);
  }

  void read_slot(std::uint64_t sequence, std::int64_t ms) {
    evidence.on_slot(slot(kThird, sequence), at(ms), at(ms));
  }
  void read_same_slot_until(std::int64_t last_ms) {
    for (std::int64_t ms = 250; ms <= last_ms; ms += 250) read_slot(1, ms);
  }
  void reply_from_another_boot(std::int64_t ms) {
    std::vector<BeatWord> words(1);
    words[0].to = kThird;
    exchange.add_words(words, turn(ms));
    REQUIRE(words[0].fence.token != 0);
    Beat reply;
    reply.from = kThird;
    reply.word.fence_reply = {words[0].fence.token, 7, 7};
    exchange.on_beat(reply, turn(ms));
  }
  bool counts_reply() const { return evidence.of(kThird).successor.has_value(); }
};

}  // namespace

TEST_CASE("a_fence_reply_counts_only_while_the_slot_is_silent", "[member]") {
  FenceExchangeRig rig;
  rig.reply_from_another_boot(0);
  CHECK_FALSE(rig.counts_reply());
  rig.read_same_slot_until(10'000);
  rig.reply_from_another_boot(10'000);
  CHECK(rig.counts_reply());
  rig.read_slot(2, 10'250);
  CHECK_FALSE(rig.counts_reply());
}

TEST_CASE("a_fence_reply_may_be_a_clones_while_the_joined_boot_is_heard", "[member]") {
  FenceExchangeRig rig;
  rig.read_same_slot_until(10'000);
  rig.hear(kThird, 10'000);
  rig.reply_from_another_boot(10'000);
  CHECK_FALSE(rig.counts_reply());
}

}  // namespace wardom::core::sample
