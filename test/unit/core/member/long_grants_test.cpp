#include "libha/core/member/long_grants.hpp"

#include <catch2/catch.hpp>

#include "libha/core/detect/majority.hpp"

namespace wardom::core::long_grant_cases {

constexpr HostId kAsker{1};
constexpr HostId kGiver{2};

constexpr Instant second(int number) { return {std::chrono::seconds{number}}; }

// The asker has taken a long grant at second 2.
struct Pair {
  MemberSettings settings;
  Evidence evidence{{kAsker, kGiver}, kAsker, {}};
  LongGrants grants{settings, evidence};
  Beat beat;

  Pair() {
    settings.self = kAsker;
    settings.members = evidence.members();
    settings.ride_out = true;
    evidence.set_directory(settings.members, {0, pair_digest(kAsker, kGiver)});
    grants.start(second(0));
    beat.from = kGiver;
    beat.incarnation.number = beat.run = 1;
    hear(1);
    grants.take(kGiver, second(2));
  }
  void hear(int at) {
    beat.sequence = beat.sequence.next();
    evidence.on_beat(beat, second(at));
    grants.on_beat(beat, second(at));
  }
};

TEST_CASE_METHOD(Pair, "a_long_grant_ends_early_also_for_the_next_daemon", "[long_grants]") {
  hear(3);
  REQUIRE(grants.lasts_until() == second(2) + settings.boot_timeout);
  SECTION("its giver has the volume") { beat.volume_ok = true; }
  SECTION("another machine may have taken its id") { beat.incarnation.number = beat.run = 2; }
  SECTION("its BMC has lied") { beat.lying_bmc = {kGiver, 1}; }
  hear(4);
  grants.take(kGiver, second(2));
  CHECK_FALSE(grants.lasts_until());
  BootJournal journal;
  grants.write(journal);
  CHECK(journal.long_grant_from == kNoHost);
}

}  // namespace wardom::core::long_grant_cases
