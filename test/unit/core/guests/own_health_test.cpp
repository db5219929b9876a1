#include "libha/core/guests/own_health.hpp"

#include <chrono>

#include "core/guests/health_rig.hpp"

namespace wardom::core::sample {

TEST_CASE("nothing_is_recorded_with_mode_off_or_without_a_collector", "[own_health]") {
  HealthRig off(HealthMode::off);
  off.stored[kSelf].health = HealthRecord{};
  off.start();
  off.report({HealthRig::failure()});
  CHECK_FALSE(off.stored[kSelf].health);
  CHECK_FALSE(off.health.clear("root", off.turn));

  HealthRig silent(HealthMode::advise);
  silent.start();
  silent.health.on_report({}, silent.turn);
  silent.follow_after(std::chrono::hours{1});
  CHECK(silent.table.revision() == 0);
}

TEST_CASE_METHOD(HealthRig, "each_step_up_and_the_recovery_are_told_once", "[own_health]") {
  start();
  for (const auto state : {HealthState::watch, HealthState::evacuating, HealthState::watch})
    report({failure(state)});
  health.on_report({}, turn);
  report({failure()});
  const auto revision = table.revision();
  report({failure()});
  CHECK(table.revision() == revision);
  CHECK(told(Event::host_ill) == 2);
  report({});
  report({});
  CHECK(told(Event::host_healthy) == 1);
}

TEST_CASE_METHOD(HealthRig, "a_new_daemon_waits_a_while_for_its_first_report", "[own_health]") {
  stored[kSelf].health = {HealthMode::act,
                          true,
                          HealthState::evacuating,
                          {{Component::fan, HealthState::evacuating},
                           {Component::memory, HealthState::quarantined, true}}};
  start({held_entry()});
  rule(kSelf, HealthState::evacuating);
  CHECK(recorded().causes.size() == 2);
  CHECK(recorded().evacuation.phase == EvacuationPhase::none);
  follow_after(seconds{40});
  CHECK_FALSE(recorded().reporting);
  CHECK(recorded().causes.at(0).component == Component::memory);
}

TEST_CASE_METHOD(HealthRig, "clear_ends_a_latch_though_an_old_report_follows", "[own_health]") {
  start();
  auto severe = failure();
  severe.latched = true;
  report({severe});
  CHECK(health.clear("root", turn));
  report({severe});
  CHECK(recorded().causes.empty());
  CHECK(recorded().cleared > WallTime{});
}

TEST_CASE_METHOD(HealthRig, "probation_follows_a_failure_and_is_counted_down", "[own_health]") {
  stored[kSelf].health = HealthRecord{};
  auto& verdict = decision.verdicts.emplace_back();
  verdict.host = kSelf;
  verdict.incarnation = boot(4);
  verdict.proof = Proof::lease_expired;
  bool failed = false;
  SECTION("a lost lease") { failed = true; }
  SECTION("a shutdown") { stored[kSelf].health->probation.stopped = 4; }
  SECTION("maintenance") { stored[kSelf].maintenance = Maintenance{}; }
  SECTION("a reboot without guests") { verdict.proof = Proof::rebooted; }
  SECTION("from before health was kept") { stored[kSelf].health.reset(); }
  start();
  const auto hours_left = [&] {
    return std::chrono::ceil<std::chrono::hours>(recorded().probation.left).count();
  };
  CHECK(hours_left() == (failed ? 24 : 0));
  follow_after(std::chrono::hours{23});
  CHECK(hours_left() == (failed ? 1 : 0));
  follow_after(std::chrono::hours{1});
  CHECK(hours_left() == 0);
}

TEST_CASE_METHOD(HealthRig, "the_table_is_not_written_for_health_in_a_recovery", "[own_health]") {
  start();
  decision.assignments = {assigned(Cause::verdict, kPeer, kThird)};
  read();
  report({failure()});
  CHECK(recorded().causes.empty());
  follow_after(seconds{30});
  CHECK(recorded().causes.size() == 1);
}

TEST_CASE_METHOD(HealthRig, "after_a_clear_the_host_is_unknown_until_a_newer_report",
                 "[own_health]") {
  start();
  auto severe = failure();
  severe.latched = true;
  report({severe});
  CHECK(mentions(health.clear("root", turn).value(), "is cleared of its latched findings (power)"));
  CHECK(mentions(health.clear("root", turn).value(), "had no latched finding"));
  report({});
  CHECK_FALSE(recorded().reporting);
  HostHealth newer{HealthState::healthy};
  newer.cleared = recorded().cleared;
  health.on_report(newer, turn);
  follow();
  CHECK(recorded().reporting);
}

TEST_CASE("an_evacuation_outlasts_mode_off", "[own_health]") {
  HealthRig off(HealthMode::off);
  off.stored[kSelf].health.emplace().evacuation = {EvacuationPhase::leaving, WallTime{1}};
  off.start();
  CHECK(off.recorded().mode == HealthMode::off);

  HealthRig acting;
  acting.stored[kSelf].health = off.recorded();
  acting.start();
  acting.report({});
  acting.follow_after(seconds{90});
  CHECK(acting.recorded().evacuation == HealthEvacuation{EvacuationPhase::returning, WallTime{1}});
}

}  // namespace wardom::core::sample
