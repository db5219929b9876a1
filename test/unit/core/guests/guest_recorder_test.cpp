#include "libha/core/guests/guest_recorder.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "only_an_intended_stop_is_recorded", "[guest_recorder]") {
  load_running();
  recorder.record_state(seen_as(Running::no, Stopped::failed), turn);
  CHECK(entry().wanted == Wanted::running);
  recorder.record_state(seen_as(Running::no, Stopped::by_admin), turn);
  CHECK(entry().wanted == Wanted::stopped);
  recorder.record_state(seen_as(Running::yes), turn);
  CHECK(entry().wanted == Wanted::running);
  table.change(kWeb)->parting = true;
  recorder.record_state(seen_as(Running::no, Stopped::by_admin), turn);
  CHECK(entry().wanted == Wanted::running);
}

TEST_CASE_METHOD(GuestsRig, "suspended_recorder_catches_up_after_the_decisions_are_read",
                 "[guest_recorder]") {
  load_running();
  pass(seconds{1});
  recorder.suspend(now());
  see(Running::no, Stopped::by_admin);
  recorder.record_state(*guests.find(kWeb), turn);
  CHECK(entry().wanted == Wanted::running);
  CHECK_FALSE(recorder.can_resume());
  read();
  REQUIRE(recorder.can_resume());
  recorder.resume(turn);
  CHECK(entry().wanted == Wanted::stopped);
}

TEST_CASE_METHOD(GuestsRig, "only_the_definition_of_a_held_guest_is_recorded", "[guest_recorder]") {
  load({held_entry(), entry_in(GuestPhase::claimed, 2)});
  recorder.record_definition({kWeb, "g1", "<new/>"}, turn);
  recorder.record_definition({kWeb, "g1", ""}, turn);
  recorder.record_definition({guest_id(2), "g2", "<stale/>"}, turn);
  CHECK(entry().xml == "<new/>");
  CHECK(entry(2).xml == "<domain/>");
}

TEST_CASE_METHOD(GuestsRig, "definition_is_unrecorded_until_it_is_stored", "[guest_recorder]") {
  load_running();
  recorder.record_definition({kWeb, "g1", "<new/>"}, turn);
  REQUIRE(recorder.unrecorded().size() == 1);
  CHECK(recorder.unrecorded()[0].definition.xml == "<new/>");
  write();
  CHECK(recorder.unrecorded().empty());
}

TEST_CASE_METHOD(GuestsRig, "unrecorded_definition_is_fenceable_only_if_its_revision_was_checked",
                 "[guest_recorder]") {
  const bool edited = GENERATE(true, false);
  auto own = held_entry();
  own.xml = "<domain><disk/></domain>";
  own.needs = {"checked:1", "fenceable:ceph:1"};
  load({own});
  const std::string marked = R"(<domain><metadata><wardom:guest generation="2"/></metadata>)";
  recorder.record_definition(
      {kWeb, "g1", marked + (edited ? "<disk/><disk/></domain>" : "<disk/></domain>")}, turn);
  REQUIRE(recorder.unrecorded().size() == 1);
  CHECK(recorder.unrecorded()[0].definition.needs ==
        (edited ? need::Needs{"checked:1"} : own.needs));
}

TEST_CASE_METHOD(GuestsRig, "late_audit_does_not_bring_back_a_cleared_need", "[guest_recorder]") {
  auto own = held_entry();
  own.needs = {"checked:1"};
  load({own});
  recorder.record_checked_needs(
      {kWeb, "g1", own.xml, 0, 0, {"checked:2", "state:/lost"}, {"checked:1", "state:/lost"}});
  CHECK(entry().needs == own.needs);
  recorder.record_checked_needs({kWeb, "g1", own.xml, 0, 0, {"checked:2"}, own.needs});
  CHECK(entry().needs == need::Needs{"checked:2"});
}

TEST_CASE_METHOD(GuestsRig, "edit_of_a_yielded_guest_is_newer_whatever_the_clock",
                 "[guest_recorder]") {
  auto yielded = entry_in(GuestPhase::yielded);
  yielded.anew = Anew::anywhere;
  yielded.defined_at = now() + std::chrono::hours{1};
  load({yielded});
  recorder.record_definition({kWeb, "g1", "<new/>"}, turn);
  CHECK(entry().xml == "<new/>");
  CHECK(recorder.unrecorded().size() == 1);
}

TEST_CASE_METHOD(GuestsRig, "after_a_boot_only_an_edit_replaces_the_record", "[guest_recorder]") {
  auto yielded = entry_in(GuestPhase::yielded);
  yielded.anew = Anew::anywhere;
  --yielded.holder.number;
  load({yielded});
  recorder.record_definition({kWeb, "g1", "<of-a-backup/>"}, turn);
  recorder.record_definition({kWeb, "g1", "<of-a-backup/>"}, turn);
  CHECK(entry().xml == "<domain/>");
  recorder.record_definition({kWeb, "g1", "<new/>"}, turn);
  CHECK(entry().xml == "<new/>");
}

TEST_CASE_METHOD(GuestsRig, "definition_outranks_what_an_earlier_daemon_announced",
                 "[guest_recorder]") {
  load_running();
  const auto announced_at = now() + std::chrono::hours{1};
  board.on_unrecorded(
      {kSelf, entry().holder.number, entry().generation, announced_at, {kWeb, "g1", "<undone/>"}});
  const std::string xml = GENERATE("<domain/>", "<new/>");
  recorder.record_definition({kWeb, "g1", xml}, turn);
  CHECK(entry().xml == xml);
  CHECK(entry().defined_at > announced_at);
}

TEST_CASE_METHOD(GuestsRig, "backup_is_stale_after_a_boot_in_a_migration", "[guest_recorder]") {
  auto sent = held_entry();
  --sent.holder.number;
  sent.hand_over = HandOver{kPeer, Generation{4}};
  sent.xml = R"(<domain><wardom:guest revision="2"/><today/></domain>)";
  load({sent});
  recorder.record_definition({kWeb, "g1", R"(<domain><wardom:guest revision="1"/></domain>)"},
                             turn);
  CHECK(recorder.is_copy_rejected(entry()));
  CHECK(entry().xml == sent.xml);
}

TEST_CASE_METHOD(GuestsRig, "copy_on_a_rebooted_destination_is_not_recorded", "[guest_recorder]") {
  auto source = held_entry();
  stored[kPeer].guests = {source};
  auto incoming = entry_in(GuestPhase::claimed_incoming);
  --incoming.holder.number;
  incoming.generation = source.generation.next();
  incoming.hand_over = HandOver{kPeer, source.generation};
  incoming.xml = "<old/>";
  load({incoming});
  recorder.record_definition({kWeb, "g1", "<old/>"}, turn);
  recorder.record_definition({kWeb, "g1", "<edited/>"}, turn);
  CHECK(entry().xml == incoming.xml);
}

TEST_CASE_METHOD(GuestsRig, "definition_outlasts_a_reload_of_the_table", "[guest_recorder]") {
  load_running();
  recorder.record_definition({kWeb, "g1", "<new/>"}, turn);
  load({held_entry()});
  REQUIRE(entry().xml == "<domain/>");
  recorder.resume(turn);
  CHECK(entry().xml == "<new/>");
}

}  // namespace wardom::core::sample
