#include "libha/core/guests/migration_queue.hpp"

#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/guests/guests_rig.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/migration/windows.hpp"

namespace wardom::core::sample {
namespace {

using EventKind = MigrationEvent::Kind;

// Guests 1 to 4 run here, each with its number as priority. The test plays the decider, the target
// and libvirt.
struct QueueRig : GuestsRig {
  std::uint64_t generation{3};

  explicit QueueRig(const MigrationPolicy& migration = {}) : GuestsRig(migration) {
    load({held_entry(1), held_entry(2), held_entry(3), held_entry(4)});
    for (std::uint8_t number = 1; number <= 4; ++number) {
      see(Running::yes, Stopped::none, number);
      table.change(guest_id(number))->priority = number;
    }
    write();
  }

  void request(std::uint8_t number, HostId to, MigrationSpec spec = {},
               std::vector<HostId> others = {}, Duration timeout = seconds{600}) {
    queue.on_request({kRequest, guest_id(number), to, timeout, std::move(spec), std::move(others)},
                     turn);
  }
  void hand_on(const Migrator::Outcome& outcome) {
    if (outcome) queue.on_outcome(*outcome, turn);
  }
  void tick() {
    orders.asks.clear();
    queue.expire(turn);
    for (const GuestId guest : migrator.guests()) hand_on(migrator.advance(guest, turn));
    queue.tick(turn);
    if (!table.settled()) write();
  }
  // Grants the only request that is made next, and has the target get ready.
  GuestAct send() {
    tick();
    if (orders.asks.empty()) {
      pass(seconds{7});
      tick();
    }
    REQUIRE(orders.asks.size() == 1);
    const HostId to = orders.asks.front().to;
    decision.assignments = {assigned(Cause::migrate, kSelf, to)};
    decision.assignments.front().generation = Generation{++generation};
    read();
    tick();
    auto& incoming = (stored[to].guests = {held_entry(1, generation)}).front();
    incoming.phase = GuestPhase::claimed_incoming;
    incoming.hand_over = HandOver{kSelf, Generation{3}, true, entry().hand_over.value().post_copy};
    read();
    tick();
    REQUIRE(orders.acts.size() == 1);
    return orders.acts.front();
  }
  void fail_job(void (*how)(ActDone&) = nullptr) {
    auto done = finish(Act::migrate, Running::yes);
    done.ok = false;
    done.error = "broken";
    if (how != nullptr) how(done);
    hand_on(migrator.on_done(done, turn));
    decision.assignments.clear();
    stored[kPeer].guests.clear();
    stored[kThird].guests.clear();
    write();
  }
  std::vector<EventKind> events() const {
    std::vector<EventKind> kinds;
    kinds.reserve(orders.migration_events.size());
    for (const auto& event : orders.migration_events) kinds.push_back(event.kind);
    return kinds;
  }
  std::vector<int> asked_guests() const {
    std::vector<int> numbers;
    numbers.reserve(orders.asks.size());
    for (const auto& ask : orders.asks) numbers.push_back(ask.guest.bytes[0]);
    return numbers;
  }
  // Host 3 sends so many guests to host 2.
  void occupy_peer(std::uint8_t jobs) {
    for (std::uint8_t job = 0; job < jobs; ++job)
      decision.assignments.push_back(
          assigned(Cause::migrate, kThird, kPeer, static_cast<std::uint8_t>(100 + job)));
    read();
  }
};

}  // namespace

TEST_CASE_METHOD(QueueRig, "a_request_is_answered_once_the_target_holds_the_guest", "[queue]") {
  request(1, kPeer);
  const auto spec = send().migration;
  CHECK(spec.link == Link::storage);
  CHECK(spec.max_pause == MigrationPolicy{}.max_pause);
  CHECK(spec.allow_post_copy == false);
  hand_on(migrator.on_done(finish(Act::migrate, Running::no), turn));
  tick();
  CHECK(orders.replies.empty());
  stored[kPeer].guests[0].phase = GuestPhase::holding;
  read();
  tick();
  CHECK(take_reply().ok);
  CHECK(events() == std::vector{EventKind::queued, EventKind::began, EventKind::done});
  CHECK(queue.next_deadline() == Instant::never());
}

TEST_CASE_METHOD(QueueRig, "guests_beyond_the_budget_wait_by_priority", "[queue]") {
  hear_peer();
  for (const std::uint8_t number : std::vector<std::uint8_t>{2, 1, 4, 3}) request(number, kPeer);
  tick();
  CHECK(asked_guests() == std::vector{3, 4});
  const auto view = queue.view(now());
  REQUIRE(view.size() == 4);
  CHECK(view[3].name == "g1");
  CHECK(view[3].place == 4);
  CHECK(mentions(view[3].waits_for, "migration.max = 2"));
  CHECK(queue.next_deadline() > now());
}

TEST_CASE_METHOD(QueueRig, "a_busy_target_does_not_block_other_guests", "[queue]") {
  occupy_peer(2);
  for (const std::uint8_t number : std::vector<std::uint8_t>{2, 3, 4}) request(number, kPeer);
  request(1, kThird);
  tick();
  CHECK(asked_guests() == std::vector{1, 4});
  CHECK(mentions(queue.view(now()).front().waits_for, "host 2 (migration.max_incoming"));
}

TEST_CASE_METHOD(QueueRig, "a_silent_target_does_not_block_other_guests", "[queue]") {
  hear_peer();
  request(4, kThird);
  request(3, kThird);
  request(1, kPeer);
  tick();
  CHECK(asked_guests() == std::vector{1, 3, 4});
}

TEST_CASE_METHOD(QueueRig, "the_timeout_covers_the_wait", "[queue]") {
  occupy_peer(2);
  request(1, kPeer, {}, {}, seconds{30});
  tick();
  pass(seconds{29});
  tick();
  CHECK(orders.replies.empty());
  pass(seconds{1});
  tick();
  CHECK(mentions(take_reply().text, "waited for the budget of host 2"));
}

TEST_CASE_METHOD(QueueRig, "a_queued_guest_stays_supervised_and_gives_way", "[queue]") {
  request(1, kPeer);
  tick();
  CHECK(idle.is_supervised(entry()));
  SECTION("stop") { stopper.begin(kWeb, {"test"}); }
  SECTION("crash") { see(Running::crashed); }
  SECTION("unprotect") { mark_yielded(*table.change(kWeb), "no longer protected", {}); }
  tick();
  CHECK_FALSE(take_reply().ok);
  CHECK(events() == std::vector{EventKind::queued, EventKind::failed});
}

TEST_CASE_METHOD(QueueRig, "a_failure_is_retried_within_limits_on_other_targets", "[queue]") {
  request(1, kPeer, {}, {kThird});
  for (const HostId to : {kPeer, kThird, kThird}) {
    REQUIRE(orders.replies.empty());
    CHECK(send().to == to);
    fail_job();
    tick();
    CHECK(orders.asks.empty());  // it pauses
  }
  CHECK(take_reply().text == "libvirt: broken (3 attempts)");
  CHECK(std::ranges::count(events(), EventKind::retrying) == 2);
}

TEST_CASE_METHOD(QueueRig, "some_failures_are_not_retried", "[queue]") {
  request(1, kPeer, {}, {}, seconds{20});
  send();
  SECTION("lost") {
    fail_job([](ActDone& done) { done.running = Running::no; });
  }
  SECTION("refused") {
    fail_job([](ActDone& done) { done.would_repeat = true; });
  }
  SECTION("not converging") {
    fail_job([](ActDone& done) { done.not_converging = true; });
  }
  SECTION("no time left") {
    pass(seconds{19});
    fail_job();
  }
  SECTION("cancelled") {
    queue.on_cancel({Ticket{1}, kWeb, "root"}, turn);
    CHECK(take_reply().ok);
    fail_job();
  }
  CHECK_FALSE(take_reply().ok);
  CHECK_FALSE(queue.contains(kWeb));
}

TEST_CASE_METHOD(QueueRig, "a_retry_does_not_wait_for_a_target_that_is_gone", "[queue]") {
  request(1, kPeer);
  send();
  fail_job();
  for (int second = 0; second < 15; ++second) {
    pass(seconds{1});
    tick();
  }
  CHECK(mentions(take_reply().text, "libvirt: broken; before the next attempt: the decider gave"));
}

TEST_CASE_METHOD(QueueRig, "post_copy_follows_where_it_is_allowed_at_level_2", "[queue]") {
  const bool risen = GENERATE(false, true);
  if (risen) queue.set_level(kSecondLevel);
  MigrationSpec spec;
  spec.allow_post_copy = true;
  request(1, kPeer, spec);
  CHECK(send().migration.allow_post_copy == risen);
  fail_job([](ActDone& done) { done.not_converging = true; });
  if (risen)
    CHECK(send().migration.method == MigrationMethod::post_copy);
  else
    CHECK_FALSE(take_reply().ok);
}

TEST_CASE_METHOD(QueueRig, "a_waiting_request_is_cancelled_at_once", "[queue]") {
  request(1, kPeer);
  request(1, kThird);
  CHECK(mentions(take_reply().text, "wardomctl migration cancel g1"));
  queue.on_cancel({Ticket{1}, kWeb, "root"}, turn);
  REQUIRE(orders.replies.size() == 2);
  CHECK(orders.replies[0].ok);
  CHECK(orders.replies[1].text == "it was cancelled by root");
}

TEST_CASE("the_rate_changes_as_jobs_come_and_go", "[queue]") {
  MigrationPolicy migration;
  migration.link_rate_mib = 100;
  QueueRig rig(migration);
  rig.request(1, kPeer);
  CHECK(rig.send().migration.rate_mib == 80);
  rig.occupy_peer(1);
  rig.tick();
  rig.decision.assignments.pop_back();
  rig.read();
  rig.tick();
  REQUIRE(rig.orders.migration_limits.size() == 2);
  CHECK(rig.orders.migration_limits[0].rate_mib == 40);
  CHECK(rig.orders.migration_limits[1].rate_mib == 80);
}

TEST_CASE("only_what_is_not_urgent_waits_for_a_window", "[queue]") {
  MigrationPolicy migration;
  migration.windows = {parse_time_window("02:00-03:00").value()};
  QueueRig rig(migration);
  MigrationSpec later;
  later.in_window = true;
  rig.request(1, kPeer, later);
  CHECK(mentions(rig.take_reply().text, "opens in 120m, after this request"));
  rig.request(1, kPeer, later, {}, std::chrono::hours{3});
  rig.request(2, kPeer);
  rig.tick();
  CHECK(rig.asked_guests() == std::vector{2});
  rig.queue.set_clock({std::chrono::hours{2}});
  rig.pass(seconds{1});
  rig.tick();
  CHECK(rig.asked_guests() == std::vector{1, 2});
}

TEST_CASE_METHOD(QueueRig, "waiting_for_a_backup_uses_up_no_attempt", "[migration_queue]") {
  request(1, kPeer);
  for (int look = 0; look < 6; ++look) {
    send();
    fail_job([](ActDone& done) { done.busy = true; });
    CHECK(events().back() == EventKind::queued);
    pass(seconds{60});
  }
  CHECK(queue.contains(kWeb));
}

}  // namespace wardom::core::sample
