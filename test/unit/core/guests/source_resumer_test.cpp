#include "libha/core/guests/source_resumer.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {
namespace {

const HandOver kOffer{kPeer, Generation{4}};

struct LeftPausedRig : GuestsRig {
  SourceResumer resumer{board, table, guests, foreign, idle};

  LeftPausedRig() {
    load_running();
    auto seen = seen_as(Running::paused);
    seen.paused_by_libvirt = true;
    guests.on_guest(seen, now());
  }

  bool asks() {
    pass(seconds{1});
    resumer.tick(turn);
    return !orders.acts.empty();
  }
};

}  // namespace

TEST_CASE_METHOD(LeftPausedRig, "paused_source_is_resumed_until_it_runs", "[source_resumer]") {
  resumer.begin(kWeb, kOffer, now());
  REQUIRE(asks());
  auto locked = finish(Act::resume_source, Running::paused);
  CHECK_FALSE(asks());
  locked.paused_by_libvirt = true;
  resumer.on_done(locked, now());
  CHECK_THAT(problems_of(resumer).at(0).remedy, Catch::Contains("wait"));
  REQUIRE(asks());
  resumer.on_done(finish(Act::resume_source, Running::yes), now());
  CHECK_FALSE(asks());
  CHECK(resumer.next_deadline() == Instant::never());
}

TEST_CASE_METHOD(LeftPausedRig, "pause_by_another_job_is_only_named", "[source_resumer]") {
  if (GENERATE(false, true)) {
    resumer.begin(kWeb, kOffer, now());
    resumer.on_guest(seen_as(Running::yes));
  }
  CHECK_FALSE(asks());
  CHECK_THAT(problems_of(resumer).at(0).remedy, Catch::Contains("virsh resume"));
  see(Running::paused);  // by a person
  CHECK(problems_of(resumer).empty());
}

TEST_CASE_METHOD(LeftPausedRig, "source_is_resumed_so_that_it_can_shut_down", "[source_resumer]") {
  resumer.begin(kWeb, kOffer, now());
  table.change(kWeb)->hand_over = kOffer;
  table.change(kWeb)->parting = true;
  CHECK_FALSE(asks());
  table.change(kWeb)->hand_over.reset();
  CHECK(asks());
}

TEST_CASE_METHOD(LeftPausedRig, "source_stays_paused_if_the_guest_ran_there", "[source_resumer]") {
  auto& there = stored[kPeer].guests.emplace_back(held_entry(1, 4));
  there.phase = GuestPhase::claimed_incoming;
  there.up = false;
  read();
  resumer.begin(kWeb, kOffer, now());
  CHECK_FALSE(asks());
  there.phase = GuestPhase::refused;
  const bool ran = there.up = GENERATE(false, true);
  read();
  CHECK(asks() != ran);
  CHECK_THAT(problems_of(resumer).at(0).remedy, Catch::Contains(ran ? "stop --force" : "wait"));
}

TEST_CASE_METHOD(LeftPausedRig, "a_run_counts_before_it_is_refused", "[source_resumer]") {
  auto& there = stored[kPeer].guests.emplace_back(held_entry(1, 4));
  there.phase = GuestPhase::claimed_incoming;
  there.up = true;
  read();
  resumer.begin(kWeb, kOffer, now());
  CHECK_FALSE(asks());
  CHECK_THAT(problems_of(resumer).at(0).remedy, Catch::Contains("stop --force"));
}

}  // namespace wardom::core::sample
