#include "libha/core/guests/starter.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "guest_starts_after_claim_later_reads_and_listing", "[starter]") {
  load();
  claim_yielded_guest();
  CHECK(entry().phase == GuestPhase::claimed);
  read();
  starter.tick(turn);
  CHECK(orders.list_starts.empty());  // the claim is not stored
  write();
  pass(milliseconds{1});
  starter.tick(turn);
  starter.tick(turn);
  CHECK(orders.list_starts.empty());  // nothing was read since
  read();
  starter.tick(turn);
  CHECK(orders.acts.empty());
  starter.on_start_listed(grant_listing(), turn);
  starter.on_start_done(finish(Act::start, Running::yes), turn);
  CHECK(entry().phase == GuestPhase::holding);
  CHECK(starter.empty());
}

TEST_CASE_METHOD(GuestsRig, "rival_claim_ends_in_a_refusal_without_a_start", "[starter]") {
  load();
  claim_yielded_guest();
  stored[kThird].guests = {entry_in(GuestPhase::claimed)};
  check_claims();
  CHECK(entry().phase == GuestPhase::refused);
  CHECK(orders.list_starts.empty());
  CHECK(orders.acts.empty());
}

TEST_CASE_METHOD(GuestsRig, "claim_waits_for_the_definition_that_the_decider_knew", "[starter]") {
  stored[kPeer].guests = {entry_in(GuestPhase::yielded)};
  const auto& record = stored[kPeer].guests[0];
  UnrecordedDefinition told{kPeer, record.holder.number, record.generation, at(60),
                            GuestDefinition{kWeb, "g1", "<older/>"}};
  decision.assignments = {assigned(Cause::yielded)};
  decision.assignments[0].announced = {kWeb, kPeer, told.boot, told.generation, at(70)};
  load();
  starter.tick(turn);
  CHECK(table.find(kWeb) == nullptr);
  board.on_unrecorded(told);
  starter.tick(turn);
  CHECK(table.find(kWeb) == nullptr);
  told.defined_at = at(70);
  told.definition.xml = "<newest/>";
  board.on_unrecorded(told);
  starter.tick(turn);
  check_claims();
  CHECK(entry().xml == "<newest/>");
}

TEST_CASE_METHOD(GuestsRig, "pacemakers_xml_must_follow_the_announced_definition", "[starter]") {
  const bool follows = GENERATE(false, true);
  stored[kPeer].guests = {entry_in(GuestPhase::yielded)};
  const auto& record = stored[kPeer].guests[0];
  decision.assignments = {assigned(Cause::start)};
  load();
  board.on_unrecorded(
      {kPeer, record.holder.number, record.generation, at(60), {kWeb, "g1", "<new/>"}});
  requests.add_start({kRequest, record, std::chrono::minutes{1}, follows ? "<new/>" : record.xml},
                     now());
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  check_claims();
  CHECK(orders.list_starts.empty() == !follows);
  if (!follows) CHECK(mentions(take_reply().text, "a newer definition"));
}

TEST_CASE_METHOD(GuestsRig, "guests_start_by_priority_one_at_a_time", "[starter]") {
  stored[kPeer].guests = {entry_in(GuestPhase::yielded), entry_in(GuestPhase::yielded, 2)};
  stored[kPeer].guests[1].priority = 5;
  decision.assignments = {assigned(Cause::yielded), assigned(Cause::yielded, kPeer, kSelf, 2)};
  load();
  starter.tick(turn);
  check_claims();
  starter.tick(turn);
  CHECK(grant_listing().guest == guest_id(2));
}

TEST_CASE_METHOD(GuestsRig, "overdue_start_is_refused_only_after_a_kill_and_a_drain", "[starter]") {
  load();
  claim_yielded_guest();
  check_claims();
  starter.on_start_listed(grant_listing(), turn);
  finish(Act::start, Running::unknown);  // the answer never comes
  pass(starter.next_deadline() - now());
  starter.tick(turn);
  starter.on_cancel_done(finish(Act::kill, Running::no), turn);
  CHECK(starter.tick(turn).empty());
  CHECK(starter.is_draining(kWeb));
  CHECK(entry().phase == GuestPhase::claimed);
  pass(milliseconds{250});
  CHECK(starter.tick(turn) == std::vector{kWeb});
  CHECK(entry().phase == GuestPhase::refused);
}

TEST_CASE_METHOD(GuestsRig, "guest_that_comes_up_after_its_kill_is_killed_again", "[starter]") {
  load();
  claim_yielded_guest();
  check_claims();
  starter.on_start_listed(grant_listing(), turn);
  finish(Act::start, Running::unknown);
  starter.cancel(kWeb, "Pacemaker has it stopped", turn);
  starter.on_cancel_done(finish(Act::kill, Running::no), turn);
  see(Running::yes);
  CHECK_FALSE(starter.is_draining(kWeb));
  pass(milliseconds{250});
  CHECK(starter.tick(turn).empty());
  CHECK(entry().phase == GuestPhase::claimed);
  starter.on_cancel_done(finish(Act::kill, Running::no), turn);
  pass(milliseconds{250});
  CHECK(starter.tick(turn) == std::vector{kWeb});
}

TEST_CASE_METHOD(GuestsRig, "inherited_claim_is_never_started", "[starter]") {
  load({entry_in(GuestPhase::claimed), entry_in(GuestPhase::claimed, 2)});
  see(Running::yes);
  starter.tick(turn);
  CHECK(entry().phase == GuestPhase::holding);
  CHECK(entry(2).phase == GuestPhase::refused);
  CHECK(finish(Act::mark, Running::yes).guest == kWeb);
}

TEST_CASE_METHOD(GuestsRig, "incoming_guest_is_resumed_only_after_its_source_has_yielded",
                 "[starter]") {
  auto& source = stored[kPeer].guests.emplace_back(held_entry());
  source.hand_over = HandOver{kSelf, Generation{4}};
  source.up = true;
  source.up_when.sign = UpSign::agent;
  decision.assignments = {assigned(Cause::migrate)};
  load();
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  check_claims();
  CHECK_FALSE(starter.may_arrive(kWeb, "g1").allowed);
  write();
  CHECK(starter.may_arrive(kWeb, "g1").allowed);
  starter.on_hook({kWeb, HookOp::migrate}, now());
  CHECK_FALSE(starter.may_arrive(kWeb, "g1").allowed);
  CHECK(starter.expects_hook(kWeb, HookOp::prepare, now()));
  see(Running::paused);
  starter.tick(turn);
  CHECK(orders.list_starts.empty());
  source.phase = GuestPhase::yielded;
  source.hand_over->done = true;
  read();
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  starter.on_start_done(finish(Act::resume, Running::yes), turn);
  CHECK(entry().phase == GuestPhase::holding);
  CHECK(entry().up);
}

// The hook has allowed a guest's migration to this host.
struct IncomingRig : GuestsRig {
  IncomingRig() {
    stored[kPeer].guests.emplace_back(held_entry()).hand_over = HandOver{kSelf, Generation{4}};
    decision.assignments = {assigned(Cause::migrate)};
    load();
    starter.tick(turn);
    starter.on_start_listed(grant_listing(), turn);
    check_claims();
    write();
    starter.on_hook({kWeb, HookOp::migrate}, now());
  }
};

TEST_CASE_METHOD(IncomingRig, "cancelled_arrival_is_a_problem_until_libvirt_ends_it", "[starter]") {
  const auto is_named = [&] {
    starter.tick(turn);
    std::vector<Problem> problems;
    starter.add_problems(problems, now());
    return std::ranges::count(problems, "migration-stuck/arrival"_problem, &Problem::id) == 1;
  };
  starter.cancel(kWeb, "its source is dead", turn);
  CHECK_FALSE(is_named());
  pass(std::chrono::seconds{20});
  CHECK(is_named());
  starter.on_cancel_done(finish(Act::kill, Running::no), turn);
  CHECK_FALSE(is_named());
}

TEST_CASE_METHOD(IncomingRig, "incoming_guest_may_take_any_time_between_prepare_and_start",
                 "[starter]") {
  for (const auto op : {HookOp::prepare, HookOp::start})
    CHECK_FALSE(starter.expects_hook(kWeb, op, now() + kPrepareHookTimeout));
  starter.on_hook({kWeb, HookOp::prepare}, now());
  const auto later = now() + std::chrono::minutes{2};
  CHECK(starter.expects_hook(kWeb, HookOp::start, later));
  // A person's start would come through one of these.
  for (const auto op : {HookOp::prepare, HookOp::restore}) {
    CHECK_FALSE(starter.expects_hook(kWeb, op, now()));
    CHECK_FALSE(starter.expects_hook(kWeb, op, later));
  }
  starter.on_hook({kWeb, HookOp::start}, later);
  CHECK_FALSE(starter.expects_hook(kWeb, HookOp::start, later));
}

TEST_CASE_METHOD(GuestsRig, "arrived_guest_outlasts_a_libvirtd_that_ends_in_its_resume",
                 "[starter]") {
  auto& source = stored[kPeer].guests.emplace_back(held_entry());
  source.hand_over = HandOver{kSelf, Generation{4}};
  decision.assignments = {assigned(Cause::migrate)};
  load();
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  check_claims();
  write();
  see(Running::paused);
  source.phase = GuestPhase::yielded;
  source.hand_over->done = true;
  read();
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  auto failed = finish(Act::resume, Running::unknown);
  failed.ok = false;
  starter.on_start_done(failed, turn);
  guests.on_disconnected("libvirtd closed the connection", turn);
  read();
  starter.tick(turn);
  guests.on_connected();
  see(Running::paused);
  starter.tick(turn);
  read();
  starter.tick(turn);
  REQUIRE(orders.acts.empty());
  starter.on_start_listed(grant_listing(), turn);
  starter.on_start_done(finish(Act::resume, Running::yes), turn);
  CHECK(entry().phase == GuestPhase::holding);
}

TEST_CASE_METHOD(GuestsRig, "refused_arrival_records_whether_its_copy_has_run", "[starter]") {
  auto& source = stored[kPeer].guests.emplace_back(held_entry());
  source.hand_over = HandOver{kSelf, Generation{4}};
  source.up = true;
  decision.assignments = {assigned(Cause::migrate)};
  load();
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  check_claims();
  write();
  see(Running::paused);
  starter.cancel(kWeb, "its source has given it up", turn);
  CHECK_FALSE(entry().up);
  const bool resumed = GENERATE(false, true);
  if (resumed) see(Running::yes);  // by a person, before the kill
  starter.tick(turn);
  starter.on_cancel_done(finish(Act::kill, Running::no), turn);
  pass(milliseconds{250});
  starter.tick(turn);
  CHECK(entry().phase == GuestPhase::refused);
  CHECK(entry().up == resumed);
}

TEST_CASE_METHOD(GuestsRig, "a_shutdown_refuses_post_copy_until_its_qemu_is_here", "[starter]") {
  stored[kPeer].guests.emplace_back(held_entry()).hand_over =
      HandOver{kSelf, Generation{4}, false, PostCopy::committed};
  decision.assignments = {assigned(Cause::migrate)};
  load();
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  check_claims();
  starter.tick(turn);
  write();
  REQUIRE(starter.may_arrive(kWeb, "g1").allowed);
  const bool has_qemu = GENERATE(false, true);
  const bool is_pacemakers = GENERATE(false, true);
  if (has_qemu) see(Running::paused);
  if (is_pacemakers) table.change(kWeb)->manager = Manager::pacemaker;
  starter.on_machine_stops();
  starter.tick(turn);
  const bool is_spared = std::ranges::count(orders.acts, Act::kill, &GuestAct::act) == 0;
  CHECK(is_spared == (has_qemu || is_pacemakers));
}

TEST_CASE_METHOD(DaemonRig, "first_claim_of_a_dead_daemon_is_confirmed_by_the_next", "[starter]") {
  auto claim = held_entry();
  claim.phase = GuestPhase::claimed;
  load({claim});
  see(Running::yes);
  starter.on_owners({kWeb, claim.generation, "unreadable", true}, turn);
  starter.tick(turn);
  REQUIRE(starter.unconfirmed().size() == 1);
  const std::string objection = GENERATE("", "another domain has it");
  starter.on_owners({kWeb, claim.generation, objection}, turn);
  starter.tick(turn);
  CHECK(entry().phase == (objection.empty() ? GuestPhase::holding : GuestPhase::refused));
  CHECK(entry().xml.empty() != objection.empty());
}

TEST_CASE_METHOD(DaemonRig, "recovery_asks_no_other_domain", "[starter]") {
  load();
  claim_yielded_guest();
  check_claims();
  CHECK(grant_listing().guest == kWeb);
}

}  // namespace wardom::core::sample
