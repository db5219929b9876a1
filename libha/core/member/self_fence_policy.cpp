#include "libha/core/member/self_fence_policy.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/core/model/no_lease.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {
namespace {

// Not by a store that its table has listed as missing before: placement knows of that one.
bool has_storage_fault(const Beat& beat, const Board& board) {
  const auto& missing = board.table(beat.from).record.missing;
  return beat.lacks_volume() ||
         (beat.outage.disks_wait && std::ranges::none_of(missing, need::is_storage));
}

bool places_any(const std::vector<Seeker>& seekers, const std::vector<Candidate>& hosts,
                const PlacementPolicy& policy) {
  return std::ranges::any_of(place(seekers, hosts, policy),
                             [](const Place& one) { return one.target != kNoHost; });
}

}  // namespace

void SelfFencePolicy::tick(bool held, Instant now) {
  if (target_.loaded()) recalled_.clear();
  // Storage that returns for a moment has not ended the outage.
  if (now - late_at_ > settings_.timing.feed_window) common_ = false;
  Reason reason = Reason::not_alone;
  // Below that level a host with the volume grants nothing.
  if (lease_.heartbeats_late(now) && lease_.level() >= kFourthLevel) {
    late_at_ = now;
    common_ = common_ || outage_is_common(now) || !knows_its_guests();
    reason = weigh(held, now);
  }
  if (!lease_.heartbeats_late(now)) disks_outlasted_ = false;
  if (reason == Reason::disks_work && now >= lease_.act_until() + settings_.timing.feed_window / 2)
    disks_outlasted_ = true;
  if (std::exchange(reason_, reason) != reason) reason_since_ = now;
  guest_disks_ = weigh_for_guardian(held, now);
}

// A guardian takes over neither Pacemaker's guests nor those of a disarmed domain.
GuestDisks SelfFencePolicy::weigh_for_guardian(bool held, Instant now) const {
  if (settings_.guard.guardian == DomainId{} || held || !lease_.heartbeats_late(now) ||
      board_.decision(board_.newest_decision().host).record.disarmed)
    return GuestDisks::work;
  auto disks = GuestDisks::no_guest;
  if (!knows_its_guests()) {
    for (const auto& one : lease_.joined().listed) {
      if (works_here(one.guest, now)) return GuestDisks::work;
      if (has_lost_disks(one.guest, now)) disks = GuestDisks::lost;
    }
    return disks;
  }
  for (const auto* entry : own_guests()) {
    if (works_here(entry->guest, now)) return GuestDisks::work;
    if (entry->manager == Manager::wardom && is_to_run(*entry, now) &&
        has_lost_disks(entry->guest, now))
      disks = GuestDisks::lost;
  }
  return disks;
}

// nullptr: it is not heard.
const Beat* SelfFencePolicy::beat_of(HostId peer, Instant now) const {
  const auto& member = evidence_.of(peer);
  const auto& newest = member.beats.newest;
  return newest && member.heard(now, settings_.timing) ? &*newest : nullptr;
}

bool SelfFencePolicy::outage_is_common(Instant now) const {
  std::size_t heard = 1;
  std::size_t struck = 1;
  for (const HostId host : evidence_.members())
    if (const auto* beat = beat_of(host, now)) {
      ++heard;
      if (has_storage_fault(*beat, board_)) ++struck;
    }
  return struck > 1 && 2 * struck > heard;
}

SelfFencePolicy::Reason SelfFencePolicy::weigh(bool held, Instant now) const {
  const bool alone = std::ranges::any_of(evidence_.members(), [&](HostId host) {
    const auto* beat = beat_of(host, now);
    return beat != nullptr && beat->volume_ok && !beat->lacks_volume();
  });
  if (!alone) return Reason::not_alone;
  if (held) return Reason::held;
  if (!knows_its_guests()) return weigh_blindly(now);
  std::vector<const GuestEntry*> down;
  for (const auto* entry : own_guests()) {
    if (works_here(entry->guest, now) || has_left_by_post_copy(entry->guest, now))
      return Reason::disks_work;
    // One that arrives keeps its memory if this host lives: its source aborts, or it waits here.
    if (entry->phase == GuestPhase::claimed_incoming && !has_lost_disks(entry->guest, now))
      continue;
    if (is_to_run(*entry, now)) down.push_back(entry);
  }
  if (!down.empty()) {
    // The reset also ends unprotected guests, which a mere crash of another guest is not worth.
    if (std::ranges::none_of(down, [&](auto* one) { return has_lost_disks(one->guest, now); }) &&
        std::ranges::any_of(target_.all_seen(),
                            [&](auto& one) { return works_here(one.first, now); }))
      return Reason::disks_work;
    return another_takes(down, now) ? Reason::restart_helps : Reason::no_taker;
  }
  const auto& slot = evidence_.of(settings_.self).disk.slot;
  const bool idle =
      slot && says(*slot, NoLease::idle) && board_.lock().value.owner.host != settings_.self;
  return idle ? Reason::idle : Reason::no_guest;
}

// Not if this daemon has started in the outage. The table outlasts a restart of the keeper.
bool SelfFencePolicy::knows_its_guests() const {
  return target_.loaded() || !board_.table(settings_.self).record.guests.empty();
}

const HostTable& SelfFencePolicy::recalled(HostId host) const {
  static const HostTable kUnknown;
  return recalled_.contains(host) ? recalled_.at(host) : kUnknown;
}

// The board is empty then, so this goes by beats and by the keeper's copies.
SelfFencePolicy::Reason SelfFencePolicy::weigh_blindly(Instant now) const {
  const auto& own = recalled(settings_.self).guests;
  std::vector<Seeker> seekers;
  for (const auto& one : lease_.joined().listed) {
    if (!runs(target_.seen(one.guest))) continue;
    const auto entry = std::ranges::find(own, one.guest, &GuestEntry::guest);
    const bool probed = entry != own.end();
    if (probed ? !has_lost_disks(one.guest, now)
               : evidence_.fresh_on(Link::storage, now).count() > 1)
      return Reason::disks_work;
    seekers.push_back(probed ? capacity_.seeker(*entry, *entry) : Seeker{});
  }
  if (seekers.empty()) return Reason::disks_work;
  std::vector<Candidate> hosts;
  const auto& placing = capacity_.settings();
  for (const HostId host : evidence_.members()) {
    const auto* beat = beat_of(host, now);
    if (beat == nullptr || !beat->volume_ok || !beat->hypervisor_ok || beat->outage.takes_none ||
        has_storage_fault(*beat, board_))
      continue;
    auto& candidate = hosts.emplace_back();
    candidate.host = host;
    candidate.load = beat->load;
    if (placing.labels.contains(host)) candidate.labels = placing.labels.at(host);
    candidate.offers = recalled(host).offers;
    candidate.missing = recalled(host).missing;
    for (const auto& entry : recalled(host).guests) {
      candidate.held_mib += need_mib(entry.memory_kib);
      std::ranges::copy(entry.rules.apart, std::back_inserter(candidate.apart));
    }
  }
  return places_any(seekers, hosts, placing.policy) ? Reason::restart_helps : Reason::no_taker;
}

// Also those that it has given up without being able to record that.
std::vector<const GuestEntry*> SelfFencePolicy::own_guests() const {
  std::vector<const GuestEntry*> guests;
  std::set<GuestId> listed;
  for (const auto* table : {&target_.table(), &board_.table(settings_.self).record})
    for (const auto& entry : table->guests)
      if (entry.holder == lease_.incarnation() && is_active(entry.phase) &&
          listed.insert(entry.guest).second)
        guests.push_back(&entry);
  return guests;
}

bool SelfFencePolicy::is_recorded_running(GuestId guest) const {
  const auto& stored = board_.table(settings_.self).record.guests;
  const auto record = std::ranges::find(stored, guest, &GuestEntry::guest);
  return record != stored.end() && record->wanted == Wanted::running;
}

// Pacemaker also stops a guest in order to start it elsewhere, as it does when the disks fail.
bool SelfFencePolicy::is_to_run(const GuestEntry& entry, Instant now) const {
  return entry.wanted == Wanted::running || target_.is_wanted_elsewhere(entry.guest) ||
         (entry.manager == Manager::pacemaker && is_recorded_running(entry.guest) &&
          has_lost_disks(entry.guest, now));
}

// Disks that cannot be probed count as lost if more than the volume has gone: other guests' disks,
// or the storage network. Else one such guest would keep all from restarting after a pulled cable.
bool SelfFencePolicy::has_lost_disks(GuestId guest, Instant now) const {
  const auto& disks = target_.disks();
  const auto* seen = target_.seen(guest);
  if (disks.guests.contains(guest) || (seen != nullptr && seen->running == Running::io_error))
    return true;
  return disks.unwatched.contains(guest) &&
         (!disks.guests.empty() || evidence_.fresh_on(Link::storage, now).count() < 2);
}

// It runs at its destination, which would end it if this host died before its yield is recorded.
bool SelfFencePolicy::has_left_by_post_copy(GuestId guest, Instant now) const {
  return std::ranges::any_of(target_.table().guests, [&](const GuestEntry& entry) {
    return entry.guest == guest && entry.phase == GuestPhase::yielded && entry.hand_over &&
           entry.hand_over->done && entry.hand_over->post_copy != PostCopy::no &&
           evidence_.has(entry.hand_over->other) && beat_of(entry.hand_over->other, now) != nullptr;
  });
}

// A guest that is paused for a migration goes on only by a record on the volume.
bool SelfFencePolicy::works_here(GuestId guest, Instant now) const {
  if (has_lost_disks(guest, now)) return false;
  const auto* seen = target_.seen(guest);
  if (seen == nullptr) return !target_.hypervisor_ok();
  if (seen->running == Running::yes || seen->running == Running::unknown || seen->in_post_copy)
    return true;
  return seen->running == Running::paused && !seen->paused_by_libvirt &&
         std::ranges::none_of(target_.table().guests, [&](const GuestEntry& entry) {
           return entry.guest == guest && entry.phase == GuestPhase::claimed_incoming;
         });
}

// One is enough: those without a place do not work here either.
bool SelfFencePolicy::another_takes(const std::vector<const GuestEntry*>& guests,
                                    Instant now) const {
  auto hosts = capacity_.candidates(now);
  std::erase_if(hosts, [&](const Candidate& one) {
    const auto* beat = beat_of(one.host, now);
    return beat == nullptr || beat->outage.takes_none || has_storage_fault(*beat, board_);
  });
  auto groups = capacity_.groups();
  groups.lose({settings_.self});
  std::vector<Seeker> seekers;
  seekers.reserve(guests.size());
  for (const auto* entry : guests)
    groups.introduce(seekers.emplace_back(capacity_.seeker(*entry, *entry)),
                     capacity_.settings().labels);
  return places_any(seekers, hosts, capacity_.settings().policy);
}

// After an outage in common, TCP and NFS bring the hosts back minutes apart. Disks that have
// outlasted the volume are on another path, and their stall has its usual time.
std::optional<Instant> SelfFencePolicy::gives_up_at() const {
  if (reason_ != Reason::restart_helps && reason_ != Reason::idle) return std::nullopt;
  const auto to_return = std::max(settings_.majority_timeout, settings_.timing.feed_window);
  const auto stall = disks_outlasted_ ? settings_.guests.failures.stall_after : Duration{};
  return reason_since_ + std::max(common_ ? to_return : Duration{}, stall);
}

// Each grant restarts the others' wait for this host's lease. So a host that alone loses the volume
// first gives the probes of its guests' disks until T_F/2, which leaves T_F/4 for the grants.
bool SelfFencePolicy::asks(Instant now) const {
  if (lease_.storage_fenced()) return false;
  if (const auto end = gives_up_at()) return now < *end;
  return reason_ == Reason::not_alone || common_ || now >= lease_.act_until();
}

std::optional<Problem> SelfFencePolicy::problem(Instant now) const {
  const auto& rights = lease_.rights();
  if (reason_ == Reason::not_alone || rights.lease != LeaseState::held) return std::nullopt;
  const auto window = settings_.timing.feed_window;
  Problem problem{"host-lacks-volume"_problem,
                  about(settings_.self),
                  {{"lasted", whole_ms(now - (rights.act_until - window / 2)) / 1000},
                   {"held", Flag{reason_ == Reason::held}},
                   {"disks_work", Flag{reason_ == Reason::disks_work}},
                   {"no_taker", Flag{reason_ == Reason::no_taker}},
                   {"gives_up", Flag{reason_ == Reason::restart_helps}}}};
  if (const auto end = gives_up_at(); end && reason_ == Reason::restart_helps) {
    const auto last_grant = now < *end ? *end : rights.feed_until - window;
    const auto left = std::max(last_grant + self_fence_after(window) - now, Duration{});
    problem.arguments.emplace_back("gives_up_in", whole_ms(left) / 1000);
  }
  return problem;
}

void SelfFencePolicy::add_guest_problems(std::vector<Problem>& list, Instant now) const {
  if (reason_ == Reason::not_alone || now < lease_.act_until()) return;
  for (const auto* entry : own_guests()) {
    if (works_here(entry->guest, now) || has_lost_disks(entry->guest, now) ||
        has_left_by_post_copy(entry->guest, now))
      continue;
    if (is_to_run(*entry, now))
      list.push_back({"guest-awaits-volume"_problem, about_guest(entry->name)});
    else if (is_recorded_running(entry->guest))
      list.push_back({"guest-awaits-volume/stopped"_problem, about_guest(entry->name)});
  }
}

}  // namespace wardom::core
