#include "libha/core/guests/protection_handler.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

namespace {

struct ProtectionRig : GuestsRig {
  ProtectionHandler handler{board, table, guests, requests, starter};
};

}  // namespace

TEST_CASE_METHOD(ProtectionRig, "guest_of_another_host_is_protected_only_after_its_death",
                 "[protection_handler]") {
  stored[kThird].guests = {held_entry()};
  load();
  handler.on_protect({kRequest, held_entry()}, kPeer, turn);
  CHECK(take_reply().exit_code == 3);
  pronounce_dead(kThird);
  handler.on_protect({kRequest, held_entry()}, kPeer, turn);
  CHECK(orders.replies.empty());
  CHECK(requests.contains(kWeb));
}

TEST_CASE_METHOD(ProtectionRig, "backup_on_the_last_host_does_not_replace_the_record",
                 "[protection_handler]") {
  auto recorded = entry_in(GuestPhase::yielded);
  recorded.anew = Anew::anywhere;
  recorded.xml = R"(<domain><wardom:guest revision="2"/><today/></domain>)";
  load({recorded});
  auto offered = held_entry();
  offered.wanted = Wanted::stopped;
  const auto [xml, is_backup] = GENERATE(Catch::Generators::table<std::string, bool>({
      {R"(<domain><wardom:guest revision="1"/></domain>)", true},
      {R"(<domain><wardom:guest protected="yes"/></domain>)", true},
      {R"(<domain><wardom:guest revision="2"/><edited/></domain>)", false},
      {"<domain><own/></domain>", false},
  }));
  offered.xml = xml;
  handler.on_protect({kRequest, offered}, kPeer, turn);
  CHECK(requests.contains(kWeb) == !is_backup);
  if (!is_backup) return;
  const auto reply = take_reply();
  CHECK(reply.exit_code == 3);
  CHECK(mentions(reply.text, "older than its record"));
}

TEST_CASE_METHOD(ProtectionRig, "step_back_is_protected_before_its_record_is_stored",
                 "[protection_handler]") {
  auto recorded = entry_in(GuestPhase::yielded);
  recorded.anew = Anew::anywhere;
  recorded.xml = R"(<domain><wardom:guest revision="2"/><today/></domain>)";
  load({recorded});
  auto offered = held_entry();
  offered.wanted = Wanted::stopped;
  offered.xml = R"(<domain><wardom:guest revision="1"/></domain>)";
  table.change(kWeb)->xml = offered.xml;
  handler.on_protect({kRequest, offered}, kPeer, turn);
  CHECK(requests.contains(kWeb));
}

TEST_CASE_METHOD(ProtectionRig, "image_that_needs_no_waiver_on_its_host_is_shared",
                 "[protection_handler]") {
  const HostId disks_on = GENERATE(kSelf, kPeer);
  const bool waived = GENERATE(true, false);
  auto held = held_entry();
  held.xml = "<domain><source file='/srv/data'/></domain>";
  if (waived) held.waived = {"file:/srv/data"};
  const Protect again{kRequest, held};
  held.waived = {"file:/srv/data"};
  held.local_disks = {disks_on, Generation{1}, Generation{2}, {{"vdb", "/srv/data"}}};
  load({held});
  handler.on_protect(again, kPeer, turn);
  CHECK(entry().local_disks.host == (disks_on == kSelf && !waived ? kNoHost : disks_on));
}

TEST_CASE_METHOD(ProtectionRig, "needs_of_an_older_definition_are_not_recorded",
                 "[protection_handler]") {
  const bool edited = GENERATE(true, false);
  auto held = held_entry();
  held.xml = "<domain><disk/></domain>";
  held.needs = {"checked:1", "fenceable:ceph:1"};
  const Protect again{kRequest, held};
  if (edited) held.xml = "<domain><disk/><disk/></domain>";
  held.needs = {"checked:1"};
  load({held});
  handler.on_protect(again, kPeer, turn);
  CHECK(entry().needs == (edited ? held.needs : again.entry.needs));
}

TEST_CASE_METHOD(ProtectionRig, "unprotect_leaves_a_tombstone_and_replies_when_stored",
                 "[protection_handler]") {
  load_running();
  handler.on_unprotect({kRequest, kWeb}, true, turn);
  CHECK(is_tombstone(entry()));
  CHECK(entry().generation == Generation{4});
  handler.on_table_written(turn);
  CHECK(orders.replies.empty());
  write();
  handler.on_table_written(turn);
  CHECK(take_reply().ok);
}

TEST_CASE_METHOD(ProtectionRig, "entry_of_an_earlier_boot_is_unprotected_only_after_new_reads",
                 "[protection_handler]") {
  auto own = held_entry();
  own.holder = boot(4);
  load({own});
  pass(seconds{1});
  handler.on_unprotect({kRequest, kWeb}, true, turn);
  handler.tick(turn);
  CHECK(handler.awaits_reads());
  SECTION("it has gone elsewhere") {
    stored[kPeer].guests = {held_entry(1, 4)};
    read();
    handler.tick(turn);
  }
  SECTION("nothing can be read") {
    pass(handler.next_deadline() - now());
    handler.expire(turn);
  }
  CHECK_FALSE(take_reply().ok);
  CHECK_FALSE(is_tombstone(entry()));
}

TEST_CASE_METHOD(ProtectionRig, "definition_of_an_earlier_stay_does_not_replace_the_record",
                 "[protection_handler]") {
  auto newer = held_entry(1, 4);
  newer.xml = "<domain>newer</domain>";
  stored[kThird].guests = {newer};
  load({entry_in(GuestPhase::yielded)});
  pronounce_dead(kThird);
  auto offered = held_entry();
  offered.wanted = Wanted::stopped;
  handler.on_protect({kRequest, offered}, kPeer, turn);
  CHECK(mentions(take_reply().text, "has had it since"));
  CHECK_FALSE(requests.contains(kWeb));
}

TEST_CASE_METHOD(ProtectionRig, "mark_without_a_revision_does_not_replace_a_record_with_one",
                 "[protection_handler]") {
  auto newer = held_entry(1, 4);
  newer.xml = R"(<domain><wardom:guest revision="2"/><today/></domain>)";
  stored[kThird].guests = {newer};
  load();
  pronounce_dead(kThird);
  auto offered = held_entry();
  offered.wanted = Wanted::stopped;
  offered.xml = R"(<domain><wardom:guest protected="yes"/></domain>)";
  handler.on_protect({kRequest, offered}, kPeer, turn);
  CHECK(take_reply().exit_code == 3);
  CHECK_FALSE(requests.contains(kWeb));
}

}  // namespace wardom::core::sample
