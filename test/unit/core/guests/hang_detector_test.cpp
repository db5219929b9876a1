#include "libha/core/guests/hang_detector.hpp"

#include "core/guests/guests_rig.hpp"
#include "libha/core/guests/failure_handler.hpp"

namespace wardom::core::sample {
namespace {

using Probed = GuestProbed::Result;
using std::chrono::minutes;

// Guests 1 and 2 are watched, and have answered for longer than the grace.
struct HangRig : GuestsRig {
  FailureHandler handler{board, capacity, table, guests, late_writes, stopper, idle, policy};
  std::uint64_t activity{1};

  explicit HangRig(Probed so_far = Probed::answers, Duration for_how_long = minutes{6}) {
    std::vector<GuestEntry> entries{held_entry(), held_entry(2)};
    for (auto& one : entries) one.hang.alive_when.sign = UpSign::agent;
    load(entries);
    see(Running::yes);
    see(Running::yes, Stopped::none, 2);
    probe(for_how_long, so_far);
  }

  void probe(Duration time, Probed first, Probed second = Probed::answers,
             std::uint64_t first_works = 0) {
    for (const auto end = now() + time; now() < end && !entry().parting;) {
      pass(seconds{10});
      turn.now.wall.ms += 10'000;
      read();
      activity += first_works;
      handler.on_probed({guest_id(1), entry().generation, first, activity}, turn.now);
      handler.on_probed({guest_id(2), entry().generation, second, 1}, turn.now);
      handler.tick(turn);
    }
  }
};

}  // namespace

TEST_CASE_METHOD(HangRig, "silent_and_idle_guest_is_restarted", "[hang_detector]") {
  probe(seconds{50}, Probed::silent);
  CHECK_FALSE(entry().parting);
  probe(seconds{30}, Probed::silent);
  CHECK(entry().parting);
  CHECK(entry().failures == 1);
  CHECK_FALSE(entry(2).parting);
}

TEST_CASE_METHOD(HangRig, "hung_guest_is_killed_only_while_the_reason_holds", "[hang_detector]") {
  probe(seconds{80}, Probed::silent);
  write();
  stopper.tick(std::nullopt, turn);
  stopper.on_done(finish(Act::shutdown, Running::yes), now());
  const std::string change = GENERATE("none", "answers", "works", "disarmed");
  CAPTURE(change);
  if (change == "works") ++activity;
  if (change == "disarmed") decision.disarmed = Disarmed{};
  handler.on_probed(
      {kWeb, entry().generation, change == "answers" ? Probed::answers : Probed::silent, activity},
      turn.now);
  pass(seconds{21});
  read();
  stopper.tick(std::nullopt, turn);
  CHECK(entry().parting == (change == "none"));
  CHECK(orders.acts.empty() == (change != "none"));
  // If it obeys its power button after all, it starts again.
  stopper.on_guest(seen_as(Running::no, Stopped::by_guest), turn);
  CHECK(entry().parting);
  CHECK(entry().anew != Anew::no);
}

TEST_CASE_METHOD(HangRig, "late_shutdown_outlasts_a_hold", "[hang_detector]") {
  probe(seconds{80}, Probed::silent);
  write();
  stopper.tick(std::nullopt, turn);
  stopper.on_life_sign(kWeb);
  pass(seconds{21});
  stopper.tick(std::nullopt, turn);
  const auto written = entry();
  REQUIRE_FALSE(written.parting);
  see(Running::no, Stopped::by_guest);
  stopper.on_guest(seen_as(Running::no, Stopped::by_guest), turn);
  pass(minutes{60});
  *table.change(kWeb) = written;  // as loading the table does
  const bool started_by_hand = GENERATE(false, true);
  if (started_by_hand) see(Running::yes);
  stopper.tick(std::nullopt, turn);
  CHECK(entry().parting == !started_by_hand);
}

TEST_CASE_METHOD(HangRig, "answer_to_an_earlier_rule_is_not_the_ports", "[hang_detector]") {
  table.change(kWeb)->hang.alive_when.sign = UpSign::port;
  if (GENERATE(false, true)) handler.tick(turn);
  probe(seconds{10}, Probed::answers);
  probe(minutes{10}, Probed::silent);
  CHECK_FALSE(entry().parting);
}

TEST_CASE("guest_whose_port_never_answered_is_not_restarted_for_its_agent", "[hang_detector]") {
  HangRig rig(Probed::lives);
  rig.probe(minutes{10}, Probed::silent);
  CHECK_FALSE(rig.entry().parting);
}

TEST_CASE_METHOD(HangRig, "silent_guest_that_works_does_not_hang", "[hang_detector]") {
  probe(minutes{10}, Probed::silent, Probed::answers, 1);
  CHECK_FALSE(entry().parting);
}

TEST_CASE_METHOD(HangRig, "a_job_or_a_gap_in_the_probes_begins_the_silence_anew",
                 "[hang_detector]") {
  const bool gap = GENERATE(false, true);
  for (int round = 0; round < 5; ++round) {
    probe(seconds{50}, Probed::silent);
    gap ? pass(minutes{2}) : probe(seconds{10}, Probed::excused);
  }
  CHECK_FALSE(entry().parting);
}

TEST_CASE("guest_that_never_answered_is_named_and_not_restarted", "[hang_detector]") {
  const HangRig rig(Probed::silent, minutes{20});
  CHECK_FALSE(rig.entry().parting);
  CHECK(mentions(problems_of(rig.handler).at(0).what, "has not answered"));
}

TEST_CASE_METHOD(HangRig, "guest_that_reboots_has_to_answer_anew", "[hang_detector]") {
  activity = 0;
  probe(minutes{20}, Probed::silent);
  CHECK_FALSE(entry().parting);
}

TEST_CASE("no_guest_hangs_within_the_grace", "[hang_detector]") {
  HangRig rig(Probed::answers, seconds{20});
  rig.probe(minutes{4}, Probed::silent);
  CHECK_FALSE(rig.entry().parting);
  rig.probe(minutes{2}, Probed::silent);
  CHECK(rig.entry().parting);
}

TEST_CASE_METHOD(HangRig, "guests_that_fall_silent_together_are_left", "[hang_detector]") {
  const bool on_another_host = GENERATE(false, true);
  if (on_another_host) stored[kPeer].silences = {WallTime{turn.now.wall.ms + 20'000}};
  probe(minutes{10}, Probed::silent, on_another_host ? Probed::answers : Probed::silent);
  CHECK_FALSE(entry().parting);
  CHECK_FALSE(entry(2).parting);
  CHECK(mentions(problems_of(handler).at(0).what, "at the same time"));
}

TEST_CASE_METHOD(HangRig, "hung_guest_is_left_when_disarmed_or_at_its_limit", "[hang_detector]") {
  if (GENERATE(false, true))
    decision.disarmed.emplace();
  else
    policy.restarts = 0;
  FailureHandler strict{board, capacity, table, guests, late_writes, stopper, idle, policy};
  for (int round = 0; round < 100; ++round) {
    pass(seconds{10});
    read();
    strict.on_probed({kWeb, entry().generation, round == 0 ? Probed::answers : Probed::silent, 1},
                     turn.now);
    strict.tick(turn);
  }
  CHECK_FALSE(entry().parting);
}

}  // namespace wardom::core::sample
