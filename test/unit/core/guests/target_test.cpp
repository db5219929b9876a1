#include "libha/core/guests/target.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

namespace {

struct TargetRig : GuestsWorld {
  Target target{evidence, board, capacity, {}};

  std::vector<ActDone> descriptions;  // answers that libvirt has not given yet

  void begin(std::vector<GuestEntry> entries, const GuestSeen& seen) {
    begin_undescribed(std::move(entries), seen);
    describe();
  }
  void describe() {
    for (const auto& done : std::exchange(descriptions, {})) target.on_done(done, turn);
  }
  void begin_undescribed(std::vector<GuestEntry> entries, const GuestSeen& seen) {
    stored[kSelf].guests = std::move(entries);
    target.on_ready(ready, now());
    target.on_hypervisor_up({{seen}}, turn);
    read();
    tick();
    std::erase_if(orders.acts, [&](const GuestAct& order) {
      if (order.act != Act::describe) return false;
      descriptions.push_back(
          {order.ticket, order.act, order.guest, true, true, seen.running, Stopped::none, ""});
      return true;
    });
  }
  void tick() { target.tick(true, std::nullopt, turn); }
};

}  // namespace

TEST_CASE_METHOD(TargetRig, "requests_time_out_without_the_volume", "[target]") {
  target.on_stop_guest({kRequest, kWeb, "g1", {}, seconds{5}}, turn);
  pass(target.next_deadline() - now());
  target.tick(false, std::nullopt, turn);
  CHECK_FALSE(take_reply().ok);
}

TEST_CASE_METHOD(TargetRig, "verdict_is_seen_before_any_assignment_is_taken", "[target]") {
  begin({held_entry(2)}, seen_as(Running::yes, Stopped::none, 2));
  stored[kPeer].guests = {entry_in(GuestPhase::yielded)};
  decision.assignments = {assigned(Cause::yielded)};
  pronounce_dead(kSelf);
  tick();
  CHECK_FALSE(target.knows(kWeb));
  CHECK(finish(Act::kill, Running::no).guest == guest_id(2));
}

TEST_CASE_METHOD(TargetRig, "shutdown_takes_a_crashed_guest_before_its_failure_response",
                 "[target]") {
  begin({held_entry()}, seen_as(Running::yes));
  target.on_machine_stops(false);
  target.on_guest(seen_as(Running::no, Stopped::failed), turn);
  tick();
  const auto& own = orders.tables.at(0).table.guests.at(0);
  CHECK(own.anew == Anew::elsewhere);
  CHECK(own.failures == 0);
  CHECK(target.hands_over());
}

TEST_CASE_METHOD(TargetRig, "guest_lost_in_a_migration_is_killed_and_yielded", "[target]") {
  auto own = held_entry();
  own.hand_over = HandOver{kPeer, Generation{4}};
  begin({own}, seen_as(Running::no));
  target.on_done(finish(Act::abort_migration, Running::no), turn);
  tick();
  target.on_done(finish(Act::kill, Running::no), turn);
  pass(milliseconds{250});
  tick();
  CHECK(target.table().guests.at(0).phase == GuestPhase::yielded);
  CHECK_FALSE(target.table().guests.at(0).hand_over);
}

TEST_CASE_METHOD(TargetRig, "guest_is_not_yielded_before_its_definition_is_read", "[target]") {
  auto own = held_entry();
  own.hand_over = HandOver{kPeer, Generation{4}};
  begin_undescribed({own}, seen_as(Running::no));
  target.on_done(finish(Act::abort_migration, Running::no), turn);
  tick();
  target.on_done(finish(Act::kill, Running::no), turn);
  pass(milliseconds{250});
  tick();
  CHECK(target.table().guests.at(0).phase == GuestPhase::holding);
  CHECK(target.next_deadline() > now());
  target.on_definition({kWeb, "g1", "<domain>after a snapshot</domain>"}, turn);
  describe();
  tick();
  pass(milliseconds{250});
  tick();
  CHECK(target.table().guests.at(0).phase == GuestPhase::yielded);
  CHECK(target.table().guests.at(0).xml == "<domain>after a snapshot</domain>");
}

TEST_CASE_METHOD(TargetRig, "guest_stays_fenceable_until_more_than_its_mark_changes", "[target]") {
  const std::string mark = R"(<metadata><wardom:guest generation="2"/></metadata>)";
  auto own = held_entry();
  own.xml = "<domain><disk/></domain>";
  own.needs = {"checked:1", "fenceable:ceph:1"};
  begin({own}, seen_as(Running::yes));

  const auto marked = "<domain>" + mark + "<disk/></domain>";
  target.on_definition({kWeb, "g1", marked}, turn);
  REQUIRE(target.table().guests.at(0).xml == marked);
  CHECK(target.table().guests.at(0).needs == own.needs);

  target.on_definition({kWeb, "g1", "<domain>" + mark + "<disk/><disk/></domain>"}, turn);
  CHECK(target.table().guests.at(0).needs == need::Needs{"checked:1"});
  target.on_definition({kWeb, "g1", "<domain><disk/><disk/></domain>"}, turn);
  CHECK(target.table().guests.at(0).needs == need::Needs{"checked:1"});
}

TEST_CASE_METHOD(TargetRig, "no_deadline_stays_in_the_past_while_nothing_can_be_done", "[target]") {
  auto own = held_entry();
  own.hand_over = HandOver{kPeer, Generation{4}};
  begin({own}, seen_as(Running::yes));
  pass(seconds{1});
  ready.epoch = ready.epoch.next();
  target.on_ready(ready, now());  // the table has to be read again
  pass(seconds{1});
  const bool volume_ok = GENERATE(false, true);
  target.tick(volume_ok, std::nullopt, turn);
  CHECK(target.next_deadline() > now());
}

TEST_CASE_METHOD(TargetRig, "release_fails_open_requests_and_gives_all_up", "[target]") {
  begin({held_entry()}, seen_as(Running::yes));
  target.on_migrate_guest({kRequest, kWeb, kPeer, seconds{60}}, turn);
  target.give_all_up(true, turn);
  CHECK(mentions(take_reply().text, "lease has ended"));
  CHECK_FALSE(target.gave_all_up());
  target.on_written(store_table(), turn);
  CHECK(target.gave_all_up());
}

TEST_CASE_METHOD(TargetRig, "operator_stop_aborts_a_migration", "[target]") {
  const auto settle = [&] {
    for (int round = 0; round < 3; ++round) {
      if (!orders.tables.empty()) target.on_written(store_table(), turn);
      read();
      tick();
    }
  };
  begin({held_entry()}, seen_as(Running::yes));
  hear_peer();
  target.on_migrate_guest({Ticket{8000}, kWeb, kPeer, seconds{600}, {}}, turn);
  settle();
  decision.assignments = {assigned(Cause::migrate, kSelf, kPeer)};
  auto incoming = held_entry(1, 4);
  incoming.phase = GuestPhase::claimed_incoming;
  incoming.hand_over = HandOver{kSelf, Generation{3}, true};
  settle();
  stored[kPeer].guests = {incoming};
  settle();
  auto sent = finish(Act::migrate, Running::yes);

  target.on_guest_command({kRequest, kWeb, GuestVerb::stop, seconds{60}, seconds{30}, "root"},
                          turn);
  tick();
  target.on_done(finish(Act::abort_migration, Running::yes), turn);
  sent.ok = false;
  target.on_done(sent, turn);
  CHECK(mentions(take_reply().text, "it is being stopped by root"));
  settle();
  CHECK(finish(Act::shutdown, Running::yes).guest == kWeb);
  CHECK(stored[kSelf].guests.front().wanted == Wanted::stopped);
}

}  // namespace wardom::core::sample
