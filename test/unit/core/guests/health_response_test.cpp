#include "libha/core/guests/health_response.hpp"

#include <chrono>
#include <cstdint>
#include <vector>

#include "core/guests/health_rig.hpp"

namespace wardom::core::sample {
namespace {

struct EvacuatingRig : HealthRig {
  EvacuatingRig() {
    auto pacemakers = held_entry(2);
    pacemakers.manager = Manager::pacemaker;
    start({held_entry(1), pacemakers});
    report({failure()});
    rule(kSelf, HealthState::evacuating);
  }
  void evacuate() {
    hear_peer();
    evacuator.tick(turn);
    queue.tick(turn);
    for (const auto& failed : queue.take_failed_evacuations())
      evacuator.on_migration_failed(failed, now());
    if (!table.settled()) write();
  }
};

}  // namespace

TEST_CASE_METHOD(EvacuatingRig, "only_wardoms_guests_leave_and_in_no_window", "[health_response]") {
  evacuate();
  const auto queued = queue.view(now());
  REQUIRE(queued.size() == 1);
  CHECK(queued[0].spec.cause == MigrationCause::health);
  CHECK_FALSE(queued[0].spec.in_window);
  CHECK(orders.asks.size() == 1);
}

TEST_CASE_METHOD(EvacuatingRig, "no_migration_begins_in_a_recovery", "[health_response]") {
  evacuate();
  decision.health.pause = HealthPause::recovery;
  decision.assignments = {assigned(Cause::migrate, kSelf, kPeer)};
  read();
  evacuate();
  CHECK_FALSE(entry().hand_over);
  CHECK(mentions(queue.view(now()).at(0).waits_for, "recovery"));
  decision.health.pause = HealthPause::none;
  read();
  evacuate();
  CHECK(entry().hand_over);
  CHECK(entry().home == Home{kSelf, recorded().evacuation.since});
}

TEST_CASE_METHOD(EvacuatingRig, "a_silent_collector_withdraws_what_waits", "[health_response]") {
  evacuate();
  health.on_report({}, turn);
  follow();
  evacuate();
  CHECK_FALSE(queue.contains(kWeb));
  CHECK_FALSE(orders.migration_events.back().withdrawn.empty());
  CHECK(problems_of(evacuator).empty());
}

TEST_CASE_METHOD(EvacuatingRig, "a_guest_that_cannot_leave_live_stays_and_is_named",
                 "[health_response]") {
  SECTION("its migrations fail") {
    for (int i = 0; i < 5; ++i) evacuator.on_migration_failed({kWeb, "libvirt: no", 1}, now());
    write();
  }
  SECTION("it is paused") { see(Running::paused); }
  SECTION("the other host is being emptied") { rule(kPeer, HealthState::evacuating); }
  SECTION("the other host is as ill") {
    decision.health.hosts.push_back({kPeer, HealthState::evacuating, HealthState::quarantined});
    read();
  }
  evacuate();
  CHECK_FALSE(entry().parting);
  CHECK(orders.asks.empty());
  const auto problems = problems_of(evacuator);
  REQUIRE(problems.size() == 1);
  CHECK(mentions(problems[0].what, "which is unhealthy, and stays"));
  CHECK(mentions(problems[0].remedy, "--restart"));
}

TEST_CASE_METHOD(EvacuatingRig, "guests_are_called_home_only_by_a_host_that_stays_healthy",
                 "[health_response]") {
  stored[kPeer].guests.emplace_back(held_entry(3)).home = {kSelf, recorded().evacuation.since};
  health.on_report({}, turn);
  rule(kSelf, HealthState::healthy);
  follow_after(std::chrono::hours{1});
  CHECK(recorded().evacuation.phase == EvacuationPhase::away);
  report({});
  follow_after(seconds{80});
  CHECK(recorded().evacuation.phase == EvacuationPhase::away);
  follow_after(seconds{10});
  CHECK(recorded().evacuation.phase == EvacuationPhase::returning);
  stored[kPeer].guests.clear();
  read();
  follow();
  CHECK(recorded().evacuation.phase == EvacuationPhase::none);
}

TEST_CASE_METHOD(HealthRig, "going_home_after_an_illness_waits_for_a_window", "[health_response]") {
  auto away = held_entry();
  away.home = {kPeer, WallTime{1}};
  stored[kPeer].health.emplace().evacuation = {EvacuationPhase::returning, WallTime{1}};
  start({away});
  hear_peer();
  evacuator.tick(turn);
  CHECK(queue.view(now()).at(0).to == kPeer);
  CHECK(queue.view(now()).at(0).spec.in_window);
  rule(kPeer, HealthState::watch);
  CHECK_FALSE(evacuation_move(table, entry()));
}

TEST_CASE_METHOD(HealthRig, "a_host_sheds_a_few_guests_and_no_visitor", "[health_response]") {
  std::vector<GuestEntry> entries;
  std::vector<GuestLoad> loads;
  for (std::uint8_t number = 1; number <= 6; ++number) {
    entries.push_back(held_entry(number));
    loads.push_back({guest_id(number), "", 8, number});
  }
  entries.back().home = {kPeer, WallTime{1}};
  stored[kPeer].health.emplace().evacuation = {EvacuationPhase::away, WallTime{1}};
  start(entries);
  report({failure(HealthState::quarantined)}, loads);
  rule(kSelf, HealthState::quarantined, true);
  std::vector<int> chosen;
  for (int round = 0; round < 8; ++round) {
    chosen.push_back(recorded().evacuation.shedding.bytes[0]);
    follow_after(seconds{200});
  }
  CHECK(chosen == std::vector{5, 5, 4, 4, 3, 3, 3, 3});
}

TEST_CASE_METHOD(HealthRig, "only_pacemaker_may_send_a_guest_to_a_host_that_is_being_emptied",
                 "[health_response]") {
  start({held_entry()});
  const bool queued_before = GENERATE(false, true);
  if (queued_before) queue.on_request({kRequest, kWeb, kPeer, seconds{60}}, turn);
  rule(kPeer, HealthState::evacuating);
  if (!queued_before) queue.on_request({kRequest, kWeb, kPeer, seconds{60}}, turn);
  queue.tick(turn);
  CHECK(mentions(take_reply().text, "host 2 is being evacuated"));
  queue.on_request({kRequest, kWeb, kPeer, seconds{60}, {MigrationCause::pacemaker}}, turn);
  queue.tick(turn);
  CHECK(queue.contains(kWeb));
}

TEST_CASE_METHOD(EvacuatingRig, "the_pause_doubles_with_each_failed_migration",
                 "[health_response]") {
  for (const int pause : {10, 20, 40, 80, 160, 320, 640, 1280, 2560, 3600, 3600}) {
    const auto failed_at = now();
    evacuator.on_migration_failed({kWeb, "it does not converge", 1}, now());
    if (!table.settled()) write();
    CHECK(evacuator.next_deadline() == failed_at + seconds{pause});
  }
}

TEST_CASE_METHOD(EvacuatingRig, "the_remedy_fits_the_obstacle", "[health_response]") {
  const auto remedy = [&](const FailedEvacuation& failed) {
    evacuator.on_migration_failed(failed, now());
    write();
    return problems_of(evacuator).at(0).remedy;
  };
  CHECK(remedy({.guest = kWeb, .why = "memory", .no_target = true}).starts_with("make room"));
  CHECK(remedy({kWeb, "libvirt: no", 1}).starts_with("fix that"));
  CHECK(mentions(remedy({kWeb, "it was cancelled", 1, true}),
                 "10 min after the cancel, or at once by `wardomctl guest migrate"));
}

TEST_CASE_METHOD(HealthRig, "a_guest_that_failed_to_go_home_flees_at_once_and_keeps_its_home",
                 "[health_response]") {
  auto away = held_entry();
  away.home = {kPeer, WallTime{1}};
  stored[kPeer].health.emplace().evacuation = {EvacuationPhase::returning, WallTime{1}};
  start({away});
  evacuator.on_migration_failed({kWeb, "it does not converge", 9}, now());
  report({failure()});
  rule(kSelf, HealthState::evacuating);
  hear_peer();
  evacuator.tick(turn);
  CHECK(queue.contains(kWeb));
  record_home(board, table, away);
  CHECK(away.home.host == kPeer);
}

}  // namespace wardom::core::sample
