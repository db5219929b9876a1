#include "libha/core/guests/starter.hpp"

#include "core/guests/guests_rig.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/core/model/unrecorded.hpp"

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

TEST_CASE_METHOD(GuestsRig, "called_off_start_waits_for_its_store_if_it_may_have_run",
                 "[starter]") {
  load();
  claim_yielded_guest();
  check_claims();
  starter.on_start_listed(grant_listing(), turn);
  finish(Act::start, Running::unknown);  // libvirt never answers
  guests.on_disks({{{kWeb, {"filer", seconds{5}, DiskWait::Writes::queued}}}});
  starter.cancel(kWeb, "Pacemaker has it stopped", turn);
  const auto kill = finish(Act::kill, Running::no);
  const auto abort = [&](Stopped stopped) {
    pass(starter.next_deadline() - now());
    starter.tick(turn);
    auto done = finish(Act::abort_start, Running::no);
    done.stopped = stopped;
    starter.on_cancel_done(done, turn);
  };
  const auto is_refused_in_time = [&] {
    for (const auto end = now() + 3 * ready.late_writes; now() < end; pass(seconds{1}))
      starter.tick(turn);
    return entry().phase == GuestPhase::refused;
  };

  bool waits = true;
  SECTION("libvirt kills it") { starter.on_cancel_done(kill, turn); }
  SECTION("the abort kills it") { abort(Stopped::by_admin); }
  SECTION("it was seen to run") {
    starter.on_guest(seen_as(Running::yes, Stopped::none, 1));
    abort(Stopped::none);
  }
  SECTION("libvirt has only prepared it") {
    starter.on_hook({kWeb, HookOp::prepare}, now());
    waits = GENERATE(false, true);
    if (waits) starter.on_hook({kWeb, HookOp::start}, now());
    starter.on_cancel_done(kill, turn);
  }
  SECTION("no QEMU was spawned") {
    abort(Stopped::none);
    waits = false;
  }
  CHECK(starter.ended_guests().contains(kWeb) == waits);
  CHECK(is_refused_in_time() != waits);
  CHECK(std::ranges::any_of(problems_of(starter, now()), [](const auto& problem) {
          return problem.id == "guest-write-pending";
        }) == waits);
  guests.on_disks({});
  CHECK(is_refused_in_time());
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

TEST_CASE_METHOD(GuestsRig, "claim_waits_for_announcements_that_beats_show", "[starter]") {
  stored[kPeer].guests = {entry_in(GuestPhase::yielded)};
  const auto& record = stored[kPeer].guests[0];
  UnrecordedDefinition told{kPeer, record.holder.number, record.generation, at(70),
                            GuestDefinition{kWeb, "g1", "<newest/>"}};
  const auto tick_after_beat = [&] {
    sequence = sequence.next();
    auto heard = beat(kThird, Link::mgmt, sequence.value);
    heard.announcements = digest_of({stamp_of(told)});
    evidence.on_beat(heard, now());
    starter.tick(turn);
  };
  decision.assignments = {assigned(GENERATE(Cause::yielded, Cause::protect))};
  load();
  if (GENERATE(false, true))
    board.on_unrecorded({kPeer, told.boot, told.generation, at(60), {kWeb, "g1", "<older/>"}});
  tick_after_beat();
  REQUIRE(table.find(kWeb) == nullptr);
  CHECK(starter.next_deadline() == now() + kAnnouncementTimeout);

  const auto warnings = [&] {
    return std::ranges::count(orders.notes, Severity::warning, &Note::severity);
  };
  SECTION("they arrive") {
    board.on_unrecorded(told);
    tick_after_beat();
    CHECK(warnings() == 0);
    if (decision.assignments[0].cause == Cause::yielded) CHECK(entry().xml == "<newest/>");
  }
  SECTION("they do not, and neither a withdrawal nor a change renews the wait") {
    pass(kAnnouncementTimeout / 2);
    decision.assignments[0].generation = Generation{5};
    told.defined_at = at(80);
    read();
    tick_after_beat();
    CHECK(table.find(kWeb) == nullptr);
    pass(kAnnouncementTimeout / 2);
    tick_after_beat();
    CHECK(warnings() == 1);
  }
  CHECK(table.find(kWeb) != nullptr);
  CHECK(starter.next_deadline() == Instant::never());
}

TEST_CASE_METHOD(GuestsRig, "host_whose_records_lag_holds_no_claim_up", "[starter]") {
  auto& record = stored[kPeer].guests.emplace_back(held_entry());
  const UnrecordedDefinition told{kPeer, 5, record.generation, at(70), {kWeb, "g1", "<new/>"}};
  load();
  board.on_unrecorded(told);
  auto heard = beat(kThird, Link::mgmt, 1);
  heard.announcements = digest_of({stamp_of(told)});
  evidence.on_beat(heard, now());
  starter.tick(turn);
  record.defined_at = told.defined_at;
  read();
  starter.tick(turn);
  REQUIRE(board.unrecorded_stamps().empty());
  CHECK(starter.next_deadline() == Instant::never());
}

TEST_CASE_METHOD(GuestsRig, "start_that_another_has_won_is_held_once_a_user_pauses", "[starter]") {
  load();
  claim_yielded_guest();
  check_claims();
  starter.on_start_listed(grant_listing(), turn);
  auto lost = finish(Act::start, Running::paused);
  lost.ok = false;
  starter.on_start_done(lost, turn);
  auto paused = seen_as(Running::paused);
  paused.paused_by_user = GENERATE(false, true);
  guests.on_guest(paused, now());
  pass(kActRetryPause);
  starter.tick(turn);
  CHECK((entry().phase == GuestPhase::holding) == paused.paused_by_user);
}

TEST_CASE_METHOD(GuestsRig, "pacemakers_xml_must_follow_the_newest_definition", "[starter]") {
  const bool follows = GENERATE(false, true);
  const auto record = entry_in(GuestPhase::yielded);
  stored[kPeer].guests = {record};
  decision.assignments = {assigned(Cause::start)};
  if (GENERATE(false, true))
    stored[kPeer].guests[0].xml = "<new/>";
  else
    board.on_unrecorded(
        {kPeer, record.holder.number, record.generation, at(60), {kWeb, "g1", "<new/>"}});
  load();
  requests.add_start({kRequest, record, std::chrono::minutes{1}, follows ? "<new/>" : record.xml},
                     now());
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  check_claims();
  CHECK(orders.list_starts.empty() == !follows);
  if (!follows) CHECK(take_reply().exit_code == kNotYet);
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
  explicit IncomingRig(PostCopy post_copy = PostCopy::no) {
    stored[kPeer].guests.emplace_back(held_entry()).hand_over =
        HandOver{kSelf, Generation{4}, false, post_copy};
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

GuestSeen seen_paused_by_user() {
  auto seen = seen_as(Running::paused);
  seen.paused_by_user = true;
  return seen;
}

bool cancellation_waits_for_stores(GuestsRig& rig) {
  rig.starter.cancel(kWeb, "its source has given it up", rig.turn);
  rig.starter.tick(rig.turn);
  rig.starter.on_cancel_done(rig.finish(Act::kill, Running::no), rig.turn);
  return rig.starter.ended_guests().contains(kWeb);
}

TEST_CASE_METHOD(IncomingRig, "cancelled_arrival_waits_for_its_store_only_if_it_has_run",
                 "[starter]") {
  const bool has_run = GENERATE(false, true);
  if (has_run) starter.on_guest(seen_as(Running::yes));
  starter.on_guest(seen_paused_by_user());
  CHECK(cancellation_waits_for_stores(*this) == has_run);
}

TEST_CASE("post_copy_arrival_that_a_user_has_paused_has_run", "[starter]") {
  IncomingRig rig{PostCopy::committed};
  rig.starter.on_guest(seen_paused_by_user());
  CHECK(cancellation_waits_for_stores(rig));
}

TEST_CASE_METHOD(GuestsRig, "inherited_paused_arrival_has_run_only_by_post_copy", "[starter]") {
  const auto post_copy = GENERATE(PostCopy::no, PostCopy::committed);
  stored[kPeer].guests.emplace_back(held_entry()).hand_over =
      HandOver{kSelf, Generation{4}, false, post_copy};
  auto incoming = held_entry(1, 4);
  incoming.phase = GuestPhase::claimed_incoming;
  incoming.hand_over = HandOver{kPeer, Generation{3}, true, post_copy};
  load({incoming});
  guests.on_guest(seen_paused_by_user(), now());
  starter.tick(turn);
  CHECK(cancellation_waits_for_stores(*this) == (post_copy != PostCopy::no));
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
