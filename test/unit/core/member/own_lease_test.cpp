#include "libha/core/member/own_lease.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

namespace {

Rights released_rights() {
  auto rights = rights_until(1'000'000, LeaseState::released);
  rights.released = boot(5);
  return rights;
}

}  // namespace

TEST_CASE("the_right_to_act_ends_with_the_volume_and_the_loss_is_reported_once") {
  MemberRig rig;
  rig.join(10'000);
  CHECK(rig.lease.act_until() == at(10'000));
  rig.lease.on_lost({"no path"}, rig.turn(1));
  CHECK(rig.noted("no use of the state volume: no path"));
  CHECK(rig.lease.act_until() == Instant{});
  CHECK(rig.lease.volume_problem());
  rig.lease.on_lost({"no path"}, rig.turn(2));
  CHECK(rig.orders.notes.empty());
}

TEST_CASE("a_release_holds_for_its_incarnation_whatever_rights_follow") {
  MemberRig rig;
  rig.join();
  rig.lease.on_rights(released_rights(), rig.turn(1));
  rig.lease.on_rights(rights_until(50'000), rig.turn(2));
  CHECK(rig.lease.released());
  CHECK(rig.lease.act_until() == Instant{});
  CHECK_FALSE(rig.lease.why_no_change(true, at(3)).empty());
  rig.lease.on_ready(volume_ready(6));
  CHECK_FALSE(rig.lease.released());
  CHECK(rig.lease.act_until() == at(50'000));
}

TEST_CASE("a_released_host_relinquishes_only_l_late_after_its_writes_have_resumed") {
  MemberRig rig;
  rig.join();
  rig.lease.on_rights(released_rights(), rig.turn(0));
  CHECK_FALSE(rig.lease.may_relinquish(at(30'000)));
  for (std::int64_t ms = 30'000; ms <= 41'000; ms += 1000) {
    rig.lease.on_heartbeat({}, at(ms));
    rig.evidence.on_own_heartbeat(at(ms));
    CHECK(rig.lease.volume_may_be_old(at(ms)) == (ms < 37'000));  // T_F/3
    CHECK(rig.lease.may_relinquish(at(ms)) == (ms == 41'000));
  }
}

TEST_CASE("an_outdated_daemon_never_uses_the_volume_again") {
  MemberRig rig;
  CHECK(rig.lease.on_unsupported_level(Level{2}));
  CHECK_FALSE(rig.lease.on_unsupported_level(Level{2}));
  rig.lease.on_ready(volume_ready());
  CHECK_FALSE(rig.lease.ready());
  CHECK(rig.lease.incarnation() == boot(5));
}

TEST_CASE("the_lease_refuses_protected_guests_when_it_runs_out_or_after_a_kill") {
  MemberRig rig;
  rig.join(20'000);
  OwnLease::StartRequest request{"web", {true, true, {}}, true, std::nullopt};
  CHECK(rig.lease.may_start(request, at(19'999)).allowed);
  CHECK_FALSE(rig.lease.may_start(request, at(20'000)).allowed);
  request.killed = at(0);
  CHECK(mentions(rig.lease.may_start(request, at(5000)).reason, "try again in 6 s"));
  CHECK(rig.lease.may_start(request, at(11'000)).allowed);
  const OwnLease::StartRequest unprotected{"scratch", {true, false, {}}, false, std::nullopt};
  CHECK(rig.lease.may_start(unprotected, at(20'000)).allowed);
}

TEST_CASE("only_rights_that_prolong_a_running_lease_are_routine") {
  MemberRig rig;
  rig.join(10'000);
  CHECK(rig.lease.only_prolongs(rights_until(10'250), at(250)));
  CHECK_FALSE(rig.lease.only_prolongs(rights_until(9000), at(250)));
  CHECK_FALSE(rig.lease.only_prolongs(rights_until(10'250, LeaseState::ending), at(250)));
  CHECK_FALSE(rig.lease.only_prolongs(rights_until(20'000), at(10'000)));
}

}  // namespace wardom::core::sample
