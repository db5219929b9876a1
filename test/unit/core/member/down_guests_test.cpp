#include "libha/core/member/down_guests.hpp"

#include <catch2/catch.hpp>
#include <vector>

#include "core/decider_samples.hpp"
#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {
namespace {

// Host 3 is proved dead by its new boot, which claims a guest.
struct RebootedHostRig : MemberRig {
  DownGuests down{board, target, kSelf};
  std::vector<HostView> hosts{1};
  Verdict verdict = verdict_on(kThird, Proof::rebooted);

  RebootedHostRig() {
    hosts[0].host = kThird;
    hosts[0].incarnation = boot(6);
    hosts[0].judged.state = HostState::alive;
    Decision decision;
    decision.verdicts.push_back(verdict);
    store_lock(kPeer);
    store_decision(decision);
  }

  void claim(const RecoveryId& recovery) {
    HostTable table;
    auto& entry = table.guests.emplace_back();
    entry.generation = Generation{2};
    entry.phase = GuestPhase::claimed;
    entry.wanted = Wanted::running;
    entry.holder = boot(6);
    entry.xml = "<domain/>";
    entry.recovery = recovery;
    store(Region::table, kThird, table);
    down.check(hosts, at(100'000));
  }
};

}  // namespace

TEST_CASE_METHOD(RebootedHostRig, "a_restart_on_the_rebooted_host_is_named_at_once",
                 "[down_guests]") {
  claim(verdict.recovery);
  CHECK(down.list(hosts, true, at(100'000)).size() == 1);
}

TEST_CASE_METHOD(RebootedHostRig, "another_start_there_is_named_only_when_slow", "[down_guests]") {
  claim({});
  CHECK(down.list(hosts, true, at(100'000)).empty());
  CHECK(down.list(hosts, true, at(100'000) + kNormalTransition).size() == 1);
}

}  // namespace wardom::core::sample
