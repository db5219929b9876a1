#include "libha/core/guests/replicator.hpp"

#include <algorithm>
#include <vector>

#include "core/guests/guests_rig.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/model/replicas.hpp"

namespace wardom::core::sample {

namespace {

using Hosts = std::vector<HostId>;

GuestEntry on_drbd(GuestPhase phase, Hosts current) {
  auto entry = entry_in(phase);
  entry.needs = {"drbd:r0", "replica:1", "replica:2"};
  if (!current.empty()) entry.replicas = {{Generation{3}, 1}, {"r0"}, std::move(current)};
  return entry;
}

ResourceState in_sync(bool primary) {
  return {primary, true, true, false, ReplicaDisk::up_to_date, ReplicaDisk::up_to_date};
}
ResourceState alone(bool primary, ReplicaDisk disk = ReplicaDisk::up_to_date) {
  return {.primary = primary, .disk = disk};
}

struct DrbdRig : GuestsRig {
  DrbdRig() { decision.level = kFourthLevel; }

  void hold(Hosts current) {
    load({on_drbd(GuestPhase::holding, std::move(current))});
    replicator.tick(turn);
  }
  // Host 2 has yielded it, and the claim here has passed its check.
  void claim(Hosts current) {
    stored[kPeer].guests = {on_drbd(GuestPhase::yielded, std::move(current))};
    decision.assignments = {assigned(Cause::yielded)};
    load();
    starter.tick(turn);
    check_claims();
  }
  void look(const ResourceState& state) {
    turn.now.at = turn.now.at + std::chrono::milliseconds{10};
    replicator.on_seen({now(), {{"r0", state}}});
    replicator.tick(turn);
  }
  void call_handler(bool promotes = false) {
    replicator.on_fence({kRequest, "r0", promotes}, turn);
    replicator.tick(turn);
  }
  void unprotect() {
    auto& tombstone = *table.change(kWeb);
    mark_yielded(tombstone, "unprotected", {});
    tombstone.xml.clear();
  }
  void write_and_tick() {
    write();
    replicator.tick(turn);
  }
  [[nodiscard]] ResourceRole role() const { return replicator.orders(now()).at("r0").role; }
  [[nodiscard]] Hosts current() const { return entry().replicas.current; }
};

}  // namespace

TEST_CASE_METHOD(DrbdRig, "handler_returns_only_after_its_record_is_stored", "[replicator]") {
  hold({kSelf, kPeer});
  call_handler();
  CHECK(orders.replies.empty());
  write_and_tick();
  CHECK(stored[kSelf].guests.front().replicas.current == Hosts{kSelf});
  CHECK(take_reply().ok);
}

TEST_CASE_METHOD(DrbdRig, "handler_waits_for_a_wider_record_that_is_on_its_way", "[replicator]") {
  hold({kSelf});
  look(in_sync(true));
  table.flush(turn);
  call_handler();
  CHECK(orders.replies.empty());
  REQUIRE(table.on_written(store_table(), turn));
  replicator.tick(turn);
  CHECK(orders.replies.empty());
  write_and_tick();
  CHECK(take_reply().ok);
}

TEST_CASE_METHOD(DrbdRig, "look_from_before_a_handler_names_no_more_hosts", "[replicator]") {
  hold({kSelf, kPeer});
  look(in_sync(true));
  const auto before_handler = now();
  call_handler();
  write_and_tick();
  replicator.on_seen({before_handler, {{"r0", in_sync(true)}}});
  replicator.tick(turn);
  CHECK(current() == Hosts{kSelf});
  look(in_sync(true));
  CHECK(current() == Hosts{kSelf, kPeer});
}

TEST_CASE_METHOD(DrbdRig, "handler_is_refused_on_any_host_but_the_owner", "[replicator]") {
  stored[kPeer].guests = {on_drbd(GuestPhase::holding, {kSelf, kPeer})};
  load();
  call_handler(GENERATE(false, true));
  CHECK(take_reply().exit_code == kRefused);
  CHECK(role() == ResourceRole::secondary);
}

TEST_CASE_METHOD(DrbdRig, "unprotected_resource_goes_on_but_is_not_promoted", "[replicator]") {
  load();
  const bool promotes = GENERATE(false, true);
  call_handler(promotes);
  CHECK(take_reply().ok == !promotes);
  CHECK(replicator.orders(now()).empty());
}

TEST_CASE_METHOD(DrbdRig, "handler_waits_until_the_end_of_protection_is_stored", "[replicator]") {
  hold({kSelf, kPeer});
  unprotect();
  table.change(kWeb)->needs.emplace_back("drbd:r1");  // which the board has not read yet
  replicator.on_fence({kRequest, GENERATE("r0", "r1"), false}, turn);
  replicator.tick(turn);
  CHECK(orders.replies.empty());
  write_and_tick();
  CHECK(take_reply().ok);
}

TEST_CASE_METHOD(DrbdRig, "handler_waits_for_no_change_after_the_tombstone", "[replicator]") {
  hold({kSelf, kPeer});
  unprotect();
  write_and_tick();
  table.change();
  call_handler();
  CHECK(take_reply().ok);
}

TEST_CASE_METHOD(DrbdRig, "handler_waits_until_a_removed_disk_is_stored", "[replicator]") {
  hold({kSelf, kPeer});
  table.change(kWeb)->needs.emplace_back("drbd:r1");  // which the board never reads
  replicator.tick(turn);
  table.change(kWeb)->needs.pop_back();
  replicator.on_fence({kRequest, "r1", false}, turn);
  replicator.tick(turn);
  CHECK(orders.replies.empty());
  write_and_tick();
  CHECK(take_reply().ok);
}

TEST_CASE_METHOD(DrbdRig, "own_tombstone_wins_a_tie_only_with_an_own_entry", "[replicator]") {
  const HostId holder = GENERATE(kSelf, kPeer);
  if (holder == kPeer) stored[kPeer].guests = {on_drbd(GuestPhase::holding, {kSelf, kPeer})};
  load({on_drbd(holder == kSelf ? GuestPhase::holding : GuestPhase::assigned, {})});
  unprotect();
  CHECK(replicator.orders(now()).contains("r0") == (holder == kPeer));
}

TEST_CASE_METHOD(DrbdRig, "former_host_is_demoted_although_the_guest_is_unprotected",
                 "[replicator]") {
  hold({kSelf, kPeer});
  mark_yielded(*table.change(kWeb), "sent", {});
  auto tombstone = on_drbd(GuestPhase::yielded, {});
  tombstone.generation = Generation{5};
  tombstone.xml.clear();
  stored[kPeer].guests = {tombstone};
  write_and_tick();
  call_handler();
  CHECK(take_reply().exit_code == kRefused);
  CHECK(role() == ResourceRole::secondary);
  look(alone(false));
  CHECK(replicator.orders(now()).empty());
}

TEST_CASE_METHOD(DrbdRig, "stale_host_does_not_trust_an_unnoticed_dead_link", "[replicator]") {
  hold({kPeer});
  look(in_sync(false));
  CHECK(current() == Hosts{kPeer});
  CHECK(role() == ResourceRole::unchanged);
  CHECK(mentions(replicator.objection(entry()), "no current copy"));
  look(alone(GENERATE(false, true)));
  CHECK(current() == Hosts{kPeer});
  look(in_sync(false));
  CHECK(current() == Hosts{kSelf, kPeer});
}

TEST_CASE_METHOD(DrbdRig, "earlier_look_names_only_a_primary_in_the_first_record", "[replicator]") {
  const bool primary = GENERATE(false, true);
  replicator.on_seen({now() - std::chrono::seconds{1}, {{"r0", in_sync(primary)}}});
  hold({});
  CHECK(current() == (primary ? Hosts{kSelf} : Hosts{}));
}

TEST_CASE_METHOD(DrbdRig, "first_record_warns_only_of_a_peer_that_is_behind", "[replicator]") {
  const bool behind = GENERATE(false, true);
  replicator.on_seen(
      {now() - std::chrono::seconds{1}, {{"r0", behind ? alone(true) : in_sync(true)}}});
  hold({});
  CHECK(std::ranges::count(orders.notes, Severity::warning, &Note::severity) == (behind ? 1 : 0));
}

TEST_CASE_METHOD(DrbdRig, "first_record_needs_a_connection_or_a_primary", "[replicator]") {
  hold({});
  look(alone(false));
  CHECK(current().empty());
  look(alone(true));
  CHECK(current() == Hosts{kSelf});
}

TEST_CASE_METHOD(DrbdRig, "misconfigured_resource_has_one_current_copy", "[replicator]") {
  hold({kSelf, kPeer});
  auto state = in_sync(true);
  state.misconfigured = true;
  look(state);
  CHECK(current() == Hosts{kSelf});
}

TEST_CASE_METHOD(DrbdRig, "start_waits_for_the_promotion_and_its_record", "[replicator]") {
  claim({kSelf, kPeer});
  CHECK(role() == ResourceRole::primary);
  look(alone(true));
  starter.tick(turn);
  read();
  starter.tick(turn);
  CHECK(orders.list_starts.empty());
  check_claims();
  CHECK(orders.list_starts.size() == 1);
  CHECK(stored[kSelf].guests.front().replicas.current == Hosts{kSelf});
}

TEST_CASE_METHOD(DrbdRig, "assignment_to_an_old_copy_is_refused", "[replicator]") {
  claim({kPeer});
  CHECK(entry().phase == GuestPhase::refused);
  CHECK(role() == ResourceRole::secondary);
}

TEST_CASE_METHOD(DrbdRig, "record_in_a_dead_hosts_claim_counts", "[replicator]") {
  auto claimed = on_drbd(GuestPhase::claimed, {kPeer});
  claimed.generation = claimed.replicas.version.generation = Generation{4};
  stored[kPeer].guests = {claimed};
  load({on_drbd(GuestPhase::yielded, {kSelf, kPeer})});
  CHECK(capacity.seeker(entry(), entry()).current_on == Hosts{kPeer});
}

TEST_CASE_METHOD(DrbdRig, "old_copy_is_forced_only_once_that_is_recorded", "[replicator]") {
  load({on_drbd(GuestPhase::claimed, {kPeer})});
  look(alone(false, ReplicaDisk::unusable));
  CHECK(mentions(replicator.promote(kWeb, true, turn).refusal, "no complete copy"));
  look(alone(false, ReplicaDisk::outdated));
  CHECK(replicator.promote(kWeb, true, turn).refusal.empty());
  CHECK(role() == ResourceRole::unchanged);
  write();
  CHECK(role() == ResourceRole::forced_primary);
}

TEST_CASE_METHOD(DrbdRig, "handler_records_for_each_guest_on_its_resource", "[replicator]") {
  auto second = on_drbd(GuestPhase::holding, {kSelf, kPeer});
  second.guest = guest_id(2);
  second.name = "db";
  load({on_drbd(GuestPhase::holding, {kSelf, kPeer}), second});
  CHECK(mentions(why_resource_is_shared(board, entry()), "also used by db"));
  call_handler();
  write_and_tick();
  CHECK(take_reply().ok);
  for (const auto& one : stored[kSelf].guests) CHECK(one.replicas.current == Hosts{kSelf});
}

TEST_CASE_METHOD(DrbdRig, "removed_host_leaves_the_record", "[replicator]") {
  hold({kSelf, kPeer});
  std::erase(table.change(kWeb)->needs, "replica:2");
  look(in_sync(true));
  CHECK(current() == Hosts{kSelf});
  CHECK(role() == ResourceRole::primary);
}

TEST_CASE_METHOD(DrbdRig, "new_resource_keeps_the_record_and_joins_it_once_seen", "[replicator]") {
  hold({kSelf, kPeer});
  table.change(kWeb)->needs.emplace_back("drbd:r1");
  CHECK_FALSE(lacks_current_copy(entry(), kPeer));
  replicator.on_fence({kRequest, "r1", true}, turn);
  replicator.tick(turn);
  CHECK(take_reply().exit_code == kRefused);
  replicator.on_fence({kRequest, "r1", false}, turn);
  replicator.tick(turn);
  write_and_tick();
  CHECK(take_reply().ok);
  CHECK(entry().replicas.resources == std::vector<std::string>{"r0", "r1"});
  CHECK(current() == Hosts{kSelf});
}

TEST_CASE_METHOD(DrbdRig, "guest_without_a_record_goes_on_below_level_4", "[replicator]") {
  decision.level = kThirdLevel;
  hold({});
  const bool promotes = GENERATE(false, true);
  call_handler(promotes);
  CHECK(take_reply().ok == !promotes);
  CHECK(entry().replicas == Replicas{});
}

TEST_CASE("each_resource_of_a_guest_must_be_current", "[replicator]") {
  const Hosts both{kSelf, kPeer};
  auto diskless = in_sync(true);
  diskless.disk = ReplicaDisk::unusable;
  const auto judge = [&](const std::vector<ResourceState>& states, const Hosts& recorded) {
    return judge_replicas(states, recorded, kSelf, kPeer, true);
  };
  CHECK(judge({in_sync(true), alone(true)}, both) == Hosts{kSelf});
  CHECK(judge({in_sync(true), diskless}, both) == Hosts{kPeer});
  CHECK(judge({alone(true), diskless}, both).empty());
  CHECK(judge({in_sync(false), alone(false)}, {kSelf}) == Hosts{kSelf});
}

}  // namespace wardom::core::sample
