#include "libha/core/site/ward_replies.hpp"

#include <catch2/catch.hpp>

#include "libha/core/base/fourth_level.hpp"
#include "test/unit/core/core_samples.hpp"

namespace wardom::core::sample::ward_replies {
namespace {

constexpr std::uint64_t kDirectory = 77;

struct Guardian {
  Evidence evidence{domain()};
  Board board{evidence.members()};
  std::uint64_t sequence{0};

  Guardian() {
    evidence.set_own(boot(5));
    evidence.set_directory(evidence.members(), {1000, kDirectory});
    evidence.note_own_directory(kDirectory);
    evidence.set_asked_since(at(0));
    for (int round = 0; round < 2; ++round)
      for (const HostId host : evidence.members()) writes(host, kDirectory, {});
  }
  void writes(HostId host, std::uint64_t directory, std::vector<HostId> unasked) {
    auto seen = slot(host, ++sequence);
    seen.speaks = {kFirstLevel, kFourthLevel};
    auto& content = std::get<Slot>(seen.content);
    content.majority = {1000, directory, evidence.majority_terms().machines};
    content.unasked = std::move(unasked);
    evidence.on_slot(seen, at(0), at(1));
  }
  [[nodiscard]] GuardianReply reply(const std::vector<HostId>& dead) const {
    GuardianReply made;
    speak_for_domain(made, evidence, dead);
    return made;
  }
};

}  // namespace

TEST_CASE("a_request_counts_once_and_an_older_one_never") {
  RequestFilter filter;
  const auto is_new = [&](HostId from, std::uint64_t number, std::int64_t ms) {
    return filter.is_new(from, boot(number), at(ms));
  };
  CHECK(is_new(kPeer, 5, 100));
  CHECK_FALSE(is_new(kPeer, 5, 100));
  CHECK_FALSE(is_new(kPeer, 5, 50));
  CHECK(is_new(kThird, 5, 50));
  CHECK(is_new(kPeer, 6, 10));
  CHECK_FALSE(is_new(kPeer, 5, 200));
}

TEST_CASE("a_reply_leaves_out_only_what_the_own_slot_shows") {
  Guardian guardian;
  CHECK(guardian.reply({kPeer}).directory == kDirectory);
  CHECK(guardian.reply({kPeer}).unasked.empty());
  guardian.writes(kSelf, kDirectory, {kPeer, kThird});
  CHECK(guardian.reply({kPeer}).unasked == std::vector{kPeer});
  guardian.writes(kSelf, kDirectory + 1, {kPeer});
  CHECK(guardian.reply({kPeer}) == GuardianReply{});
}

TEST_CASE("a_host_that_a_living_member_leaves_out_times_no_ward") {
  Guardian guardian;
  CHECK(wards_must_ask(guardian.evidence, guardian.board));
  SECTION("as dead") { guardian.writes(kPeer, kDirectory, {kSelf}); }
  SECTION("by its directory") { guardian.writes(kPeer, kDirectory + 1, {}); }
  CHECK_FALSE(wards_must_ask(guardian.evidence, guardian.board));
  guardian.evidence.set_dead(kPeer, true, at(2));
  CHECK(wards_must_ask(guardian.evidence, guardian.board));
}

}  // namespace wardom::core::sample::ward_replies
