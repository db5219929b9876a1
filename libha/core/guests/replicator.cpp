#include "libha/core/guests/replicator.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/model/replicas.hpp"

namespace wardom::core {
namespace {

constexpr Duration kPromotionTimeout = std::chrono::seconds{60};
// DRBD notices a dead link within its ping-int and ping-timeout, at most 120 s and 30 s.
constexpr Duration kDeadLinkNoticedWithin = std::chrono::seconds{150};
constexpr Duration kLookIsRecentFor = std::chrono::seconds{3};
// The recorded end of a resync is corrected once it is off by this much, and by a fifth.
constexpr std::int64_t kResyncToleranceMs = 10'000;
constexpr const char* kNeedsUpgrade = "DRBD needs format level 4; upgrade all hosts of the domain";

bool has_resource(const GuestEntry& guest, const std::string& resource) {
  return std::ranges::contains(resources_of(guest), resource);
}

bool is_recorded(const GuestEntry& own, const std::string& resource) {
  return std::ranges::contains(own.replicas.resources, resource);
}

bool is_primary_with_data(const ResourceState& one) {
  return one.primary && one.disk == ReplicaDisk::up_to_date;
}

bool has_replica_on(const GuestEntry& guest, HostId host) {
  return !guest.xml.empty() && is_replicated(guest) &&
         std::ranges::contains(replica_hosts(guest), host);
}

// kNoHost: the other host has been removed from the domain.
HostId replica_peer(const GuestEntry& guest, HostId self) {
  auto hosts = replica_hosts(guest);
  std::erase(hosts, self);
  return hosts.size() == 1 ? hosts.front() : kNoHost;
}

}  // namespace

std::string why_resource_is_shared(const Board& board, const GuestEntry& guest) {
  const auto hosts = replica_hosts(guest);
  for (const auto& resource : resources_of(guest))
    for (const auto& [id, facts] : board.guests()) {
      const auto* record = facts.record();
      if (id == guest.guest || record == nullptr || !has_resource(*record->entry, resource))
        continue;
      if (std::ranges::any_of(hosts, [&](HostId on) { return has_replica_on(*record->entry, on); }))
        return "DRBD resource " + resource + " is also used by " + record->entry->name +
               "; give each guest its own resources";
    }
  return {};
}

void Replicator::on_table_reset() {
  admitted_.clear();
  unused_from_.clear();
  noted_table_.reset();
  lease_ended_ = false;
  for (auto& fence : fences_) fence.revision.reset();
}

void Replicator::on_lease_ended() {
  on_table_reset();
  lease_ended_ = true;
}

// ---- the record ---------------------------------------------------------------------------------

void Replicator::tick(Turn& turn) {
  release_ended(turn.now.at);
  note_unused();
  for (const auto& own : table_.entries())
    if (board_.level() >= kFourthLevel && table_.holds(own) &&
        (is_replicated(own) || !own.replicas.resources.empty()))
      admit(own, turn.now.at).owns = true;
  for (auto& [guest, admitted] : admitted_) follow(guest, admitted, turn);
  std::erase_if(fences_, [&](Fence& fence) { return advance(fence, turn); });
}

void Replicator::release_ended(Instant now) {
  std::erase_if(admitted_, [&](const auto& one) {
    const auto* own = table_.find(one.first);
    if (own == nullptr) return true;
    if (find_admitted(*own) != nullptr) return false;
    for (const auto& resource : resources_of(*own))
      released_[resource] = {is_tombstone(*own) ? ResourceRole::unchanged : ResourceRole::secondary,
                             now};
    return true;
  });
  std::erase_if(released_, [&](const auto& one) {
    const auto& [resource, released] = one;
    const auto state = seen_.resources.find(resource);
    return seen_.issued >= released.since &&
           (state == seen_.resources.end() ||
            (!state->second.two_primaries &&
             (!state->second.primary || released.role == ResourceRole::unchanged)));
  });
}

void Replicator::note_unused() {
  const auto revision = table_.revision();
  for (auto& [resource, from] : unused_from_) from = from.value_or(revision);
  // A use may have ended between the loading of the table and this tick.
  if (const auto& read = board_.table(table_.self());
      std::exchange(noted_table_, read.sequence) != read.sequence)
    for (const auto& entry : read.record.guests)
      for (const auto& resource : resources_of(entry)) unused_from_.try_emplace(resource, revision);
  for (const auto& own : table_.entries())
    for (const auto& resource : resources_of(own)) {
      auto& from = unused_from_.try_emplace(resource, revision).first->second;
      if (!is_tombstone(own)) from.reset();
    }
}

// Until the volume has the end of a resource's use, its record may still call the peer current.
bool Replicator::may_be_on_record(const std::string& resource) const {
  const auto found = unused_from_.find(resource);
  return found != unused_from_.end() &&
         table_.acknowledged() < found->second.value_or(table_.revision());
}

Replicator::Admitted& Replicator::admit(const GuestEntry& own, Instant now) {
  if (find_admitted(own) == nullptr) admitted_[own.guest] = {own.generation, now};
  for (const auto& resource : resources_of(own)) released_.erase(resource);
  if (const auto& newest = board_.replicas_of(own); newest != own.replicas)
    table_.change(own.guest)->replicas = newest;
  return admitted_.at(own.guest);
}

const Replicator::Admitted* Replicator::find_admitted(const GuestEntry& own) const {
  const auto found = admitted_.find(own.guest);
  const bool stands = found != admitted_.end() && found->second.generation == own.generation &&
                      table_.owns(own) && !table_.declared_dead();
  return stands ? &found->second : nullptr;
}

void Replicator::take_over(GuestId guest, Instant now) {
  if (const auto* own = table_.find(guest); own != nullptr && is_replicated(*own))
    admit(*own, now).owns = true;
}

void Replicator::follow(GuestId guest, Admitted& admitted, Turn& turn) {
  const auto& own = *table_.find(guest);
  if (!admitted.owns) return;
  if (!is_replicated(own) && !own.replicas.resources.empty())
    return record_replicas(*table_.change(guest), {});
  const HostId peer = replica_peer(own, table_.self());
  if (!has_replica_on(own, table_.self())) return;
  const auto states = states_of(own, admitted.since);
  if (states.empty()) {
    // Without a record it would stay down for good, if this host died before the next look.
    const auto earlier = states_of(own, admitted.since - kLookIsRecentFor);
    if (!table_.holds(own) || !own.replicas.resources.empty() || earlier.empty() ||
        !std::ranges::all_of(earlier, is_primary_with_data))
      return;
    if (!std::ranges::all_of(earlier, is_in_sync)) note_copies(own, {table_.self()}, turn);
    return record_replicas(*table_.change(guest),
                           {{}, resources_of(own), {table_.self()}, turn.now.wall});
  }
  const auto recorded = hosts_with_data(own);
  admitted.trusts_sync = admitted.trusts_sync || recorded.empty() ||
                         !lacks_current_copy(own, table_.self()) ||
                         std::ranges::none_of(states, is_in_sync) ||
                         seen_.issued >= admitted.since + kDeadLinkNoticedWithin;
  const bool may_add = admitted.trusts_sync && is_after_handlers(own);
  const auto resources = resources_of(own);
  std::vector<std::string> known;
  for (std::size_t i = 0; i < states.size(); ++i)
    if (may_add && shows_current_copy(states[i])) known.push_back(resources[i]);
  record(guest, judge_replicas(states, recorded, table_.self(), peer, may_add), known, turn);
  record_resync(guest, states, turn.now.wall);
}

void Replicator::record(GuestId guest, std::vector<HostId> current,
                        const std::vector<std::string>& known, Turn& turn) {
  const auto& own = *table_.find(guest);
  auto resources = resources_of(own);
  std::erase_if(resources, [&](const std::string& one) {
    return !is_recorded(own, one) && !std::ranges::contains(known, one);
  });
  const bool changes = current != hosts_with_data(own);
  if (!changes && (current.empty() || resources == own.replicas.resources)) return;
  if (changes) note_copies(own, current, turn);
  const auto since = changes ? turn.now.wall : own.replicas.since;
  record_replicas(*table_.change(guest), {{}, std::move(resources), std::move(current), since});
  admitted_.at(guest).recorded_by = table_.revision();
}

void Replicator::note_copies(const GuestEntry& own, const std::vector<HostId>& current,
                             Turn& turn) const {
  const bool whole = current.size() == kReplicaHosts;
  turn.note({whole ? Severity::notice : Severity::warning, "drbd", table_.self(), own.guest,
             RecoveryId{}, Step::none,
             own.name + (whole             ? ": both copies of its disks are current"
                         : current.empty() ? ": no host has current copies of all its disks"
                                           : ": the only current copy of its disks is on " +
                                                 hosts_text(current))});
}

void Replicator::record_resync(GuestId guest, const std::vector<ResourceState>& states,
                               WallTime now) {
  const auto& recorded = table_.find(guest)->replicas;
  const bool resyncs = std::ranges::any_of(states, &ResourceState::resyncs);
  std::optional<Duration> left;
  for (const auto& one : states) left = std::max(left, one.resync_left);
  const WallTime ends{left ? now.ms + whole_ms(*left) : 0};
  const auto tolerance = std::max(kResyncToleranceMs, (ends.ms - now.ms) / 5);
  if (resyncs == recorded.resyncs && std::abs(ends.ms - recorded.resync_ends.ms) < tolerance)
    return;
  auto changed = recorded;
  changed.resyncs = resyncs;
  changed.resync_ends = ends;
  record_replicas(*table_.change(guest), std::move(changed));
}

std::vector<ResourceState> Replicator::states_of(const GuestEntry& own, Instant since) const {
  std::vector<ResourceState> states;
  for (const auto& resource : resources_of(own)) {
    const auto found = seen_.resources.find(resource);
    if (found == seen_.resources.end() || seen_.issued < since) return {};
    states.push_back(found->second);
  }
  return states;
}

// An earlier look may show a connection that has ended since.
bool Replicator::is_after_handlers(const GuestEntry& own) const {
  return std::ranges::all_of(resources_of(own), [&](const std::string& resource) {
    const auto asked = handler_at_.find(resource);
    const auto is_open = [&](const Fence& fence) { return fence.request.resource == resource; };
    return asked == handler_at_.end() ||
           (seen_.issued > asked->second && std::ranges::none_of(fences_, is_open));
  });
}

// ---- the fence handler --------------------------------------------------------------------------

void Replicator::on_fence(const FencePeer& request, Turn& turn) {
  handler_at_[request.resource] = turn.now.at;
  fences_.push_back({request, turn.now.at + kFenceTimeout});
}

void Replicator::expire(Turn& turn) {
  std::erase_if(fences_, [&](const Fence& fence) {
    if (turn.now.at < fence.deadline) return false;
    reject_request(fence.request.request, kNotYet,
                   "the state volume has not recorded that only this host's copy is current", turn);
    return true;
  });
}

// true: it is answered.
bool Replicator::advance(Fence& fence, Turn& turn) {
  const auto answer = [&](int exit_code, std::string text) {
    turn.orders.replies.push_back(
        {fence.request.request, exit_code == kDone, exit_code, std::move(text)});
    return true;
  };
  const auto& request = fence.request;
  auto users = local_guests();
  std::erase_if(users,
                [&](const GuestEntry* one) { return !has_resource(*one, request.resource); });
  if (users.empty()) {
    if (!board_.unknown_cell().empty()) return false;
    if (const auto released = released_.find(request.resource);
        released != released_.end() && released->second.role == ResourceRole::secondary)
      return answer(kRefused, "its guest has left this host");
    if (may_be_on_record(request.resource)) return false;
    if (!request.promotes) return answer(kDone, "no protected guest uses it");
    return answer(kRefused,
                  "no protected guest uses it, so Wardom does not know whether this copy is "
                  "current; if it is, promote it with --force");
  }
  std::vector<GuestId> guests;
  for (const auto* user : users) {
    if (const auto no = why_not_fenced(*user, request); !no.empty()) return answer(kRefused, no);
    if (board_.level() < kFourthLevel && board_.replicas_of(*user) == Replicas{}) continue;
    if (const auto* admitted = find_admitted(*user); admitted == nullptr || !admitted->owns)
      return false;
    guests.push_back(user->guest);
  }
  const auto revision_before = table_.revision();
  for (const GuestId guest : guests) record(guest, {table_.self()}, {request.resource}, turn);
  if (!fence.revision || table_.revision() != revision_before) fence.revision = table_.revision();
  if (table_.acknowledged() < *fence.revision) return false;
  if (std::ranges::any_of(guests, [&](GuestId one) { return awaits_target(*table_.find(one)); }) &&
      turn.now.at < fence.deadline - kFenceTimeout / 2)
    return false;
  return answer(kDone, "only this host's copy is current");
}

std::string Replicator::why_not_fenced(const GuestEntry& user, const FencePeer& request) const {
  const auto* own = table_.find(user.guest);
  if (own == nullptr || !table_.owns(*own)) return user.name + " is not assigned to this host";
  if (board_.level() < kFourthLevel && request.promotes) return kNeedsUpgrade;
  const auto* admitted = find_admitted(*own);
  if (admitted == nullptr || !admitted->owns) return {};
  if (auto no = why_no_current_copy(*own, table_.self()); !no.empty()) return own->name + ": " + no;
  if (request.promotes && !is_recorded(*own, request.resource))
    return "it is new to " + own->name + ", and has been neither connected nor primary since";
  return {};
}

// A guest that waits for its disks converges at once. If its migration ended before the target has
// given up, its memory would be on one host and its data on the other.
bool Replicator::awaits_target(const GuestEntry& own) const {
  if (!table_.holds(own) || !own.hand_over) return false;
  const auto* there =
      find_claim(board_, own.guest, own.hand_over->other, own.hand_over->generation);
  return there != nullptr && is_active(there->entry->phase) && !holder_is_dead(board_, *there);
}

// ---- roles --------------------------------------------------------------------------------------

Replicator::Promotion Replicator::promote(GuestId guest, bool accepts_old_copy, Turn& turn) {
  const auto* own = table_.find(guest);
  if (own == nullptr || !is_replicated(*own)) return {true};
  if (board_.level() < kFourthLevel) return {false, kNeedsUpgrade};
  auto& admitted = admit(*own, turn.now.at);
  admitted.owns = own->phase != GuestPhase::claimed_incoming;
  if (!admitted.promote_by) {
    // Both hosts would stay primary.
    if (auto no = admitted.owns ? "" : why_resource_is_shared(board_, *own); !no.empty())
      return {false, std::move(no)};
    admitted.promote_by = turn.now.at + kPromotionTimeout;
  }
  if (accepts_old_copy && !admitted.forces) {
    for (const auto& resource : resources_of(*own))
      if (const auto state = seen_.resources.find(resource);
          state == seen_.resources.end() || state->second.disk == ReplicaDisk::unusable)
        return {false, "this host has no complete copy of DRBD resource " + resource +
                           "; see `drbdadm status` there"};
    if (lacks_current_copy(*own, table_.self()))
      turn.note({Severity::warning, "drbd", table_.self(), guest, RecoveryId{}, Step::none,
                 own->name + ": a person has accepted the older copy of its disks on this host"});
    record(guest, {table_.self()}, resources_of(*own), turn);
    admitted.forces = true;
  }
  return progress(*own, admitted, turn.now.at);
}

bool Replicator::is_promoting(GuestId guest, Instant now) const {
  const auto* own = table_.find(guest);
  const auto* admitted = own == nullptr ? nullptr : find_admitted(*own);
  if (admitted == nullptr || !admitted->promote_by) return false;
  const auto promotion = progress(*own, *admitted, now);
  return !promotion.done && promotion.refusal.empty();
}

// DRBD calls no handler for a peer that it has outdated earlier, so the record is checked here too.
Replicator::Promotion Replicator::progress(const GuestEntry& own, const Admitted& admitted,
                                           Instant now) const {
  if (auto no = why_no_current_copy(own, table_.self()); !no.empty()) return {false, std::move(no)};
  if (!admitted.owns && !is_offered(own)) return {false, "its migration was given up"};
  const auto states = states_of(own, admitted.since);
  const bool record_fits = has_only_copy(own, table_.self()) || !admitted.owns ||
                           std::ranges::all_of(states, is_in_sync);
  if (!states.empty() && std::ranges::all_of(states, &ResourceState::primary) && record_fits &&
      table_.acknowledged() >= admitted.recorded_by)
    return {true};
  const auto is_behind = [&](const ResourceState& one) {
    return one.disk == ReplicaDisk::outdated && !admitted.forces;
  };
  if (std::ranges::any_of(states, is_behind))
    return {false, "DRBD calls this host's copy of its disks outdated"};
  if (now < admitted.promote_by) return {};
  const auto why = why_not_primary(own);
  return {false, why.empty() ? "wardom-drbd does not report on this host" : why};
}

bool Replicator::is_offered(const GuestEntry& incoming) const {
  const auto& way = incoming.hand_over;
  const auto* source =
      way ? find_claim(board_, incoming.guest, way->other, way->generation) : nullptr;
  return source != nullptr && is_handed_to(*source->entry, table_.self(), incoming.generation) &&
         !holder_is_dead(board_, *source);
}

std::string Replicator::why_not_primary(const GuestEntry& own) const {
  for (const auto& resource : resources_of(own))
    if (const auto found = seen_.resources.find(resource);
        found != seen_.resources.end() && !found->second.primary)
      return "DRBD resource " + resource + " is not primary on this host" +
             (found->second.error.empty() ? "" : ": " + found->second.error);
  return {};
}

std::string Replicator::objection(const GuestEntry& own) const {
  if (own.phase == GuestPhase::claimed_incoming) return {};
  const auto no = why_no_current_copy(own, table_.self());
  return no.empty() ? why_not_primary(own) : no;
}

// Asked for in each turn, so the board is searched only after a change.
const std::vector<GuestId>& Replicator::recorded_here() const {
  if (std::exchange(searched_revision_, board_.revision()) == board_.revision())
    return recorded_here_;
  recorded_here_.clear();
  for (const auto& [guest, facts] : board_.guests())
    if (const auto* record = facts.record();
        record != nullptr && has_replica_on(*record->entry, table_.self()))
      recorded_here_.push_back(guest);
  return recorded_here_;
}

std::vector<const GuestEntry*> Replicator::local_guests() const {
  std::vector<const GuestEntry*> guests;
  for (const auto& own : table_.entries())
    if (table_.owns(own) && has_replica_on(own, table_.self())) guests.push_back(&own);
  for (const GuestId guest : recorded_here()) {
    const auto* record = board_.guests().at(guest).record();
    // The own table may be newer than what was read of it. So a tie with an own tombstone goes to
    // another host's entry, as in GuestFacts::record(), but not to this host's.
    const auto* own = table_.find(guest);
    const auto outranks_own = [&] {
      return record->host == table_.self() ? had_by(*record->entry) > had_by(*own)
                                           : had_by(*record->entry) >= had_by(*own);
    };
    if (own == nullptr || (!table_.owns(*own) && (!is_tombstone(*own) || outranks_own())))
      guests.push_back(record->entry);
  }
  return guests;
}

ResourceOrders Replicator::orders(Instant now) const {
  ResourceOrders orders;
  if (!table_.loaded() && !lease_ended_) return orders;
  for (const auto* guest : local_guests())
    for (const auto& resource : resources_of(*guest))
      orders.try_emplace(resource, order_for(*guest, now));
  for (const auto& [resource, released] : released_)
    orders.try_emplace(resource, ResourceOrder{.role = released.role});
  return orders;
}

ResourceOrder Replicator::order_for(const GuestEntry& guest, Instant now) const {
  // A peer without the volume may be frozen. DRBD 8.4 would acknowledge its writes in flight as it
  // meets this host's new boot, before it calls that outdated.
  const auto* peer = evidence_.find(replica_peer(guest, table_.self()));
  ResourceOrder order{.up = peer == nullptr || !peer->heard(now, evidence_.timing()) ||
                            !peer->beats.newest->lacks_volume() ||
                            current_hosts(guest, board_.replicas_of(guest)) ==
                                std::vector{table_.self()}};
  const auto* own = table_.find(guest.guest);
  if (lease_ended_ || table_.declared_dead() || own == nullptr || !table_.owns(*own)) {
    order.role = ResourceRole::secondary;
    return order;
  }
  if (own->hand_over)
    order.two_primaries =
        !lacks_current_copy(*own, table_.holds(*own) ? own->hand_over->other : table_.self());
  const auto* admitted = find_admitted(*own);
  if (admitted == nullptr || lacks_current_copy(*own, table_.self())) return order;
  if (!admitted->forces || table_.holds(*own))
    order.role = ResourceRole::primary;
  else if (table_.acknowledged() >= admitted->recorded_by)
    order.role = ResourceRole::forced_primary;
  return order;
}

// Its other waits may end a little late, with the next full tick.
Instant Replicator::next_deadline() const {
  auto next = Instant::never();
  for (const auto& fence : fences_) next = std::min(next, fence.deadline);
  return next;
}

}  // namespace wardom::core
