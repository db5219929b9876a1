#include "libha/core/member/down_guests.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_guest.hpp"
#include "libha/core/model/replicas.hpp"

namespace wardom::core {
namespace {

constexpr Duration kDownCheckInterval = std::chrono::seconds{1};

// nullptr if wardom.toml no longer names the host.
const HostView* find_host(const std::vector<HostView>& hosts, HostId host) {
  const auto found = std::ranges::find(hosts, host, &HostView::host);
  return found == hosts.end() ? nullptr : &*found;
}

bool has_booted_since(const HostView* host, const Incarnation& boot) {
  return host != nullptr && host->incarnation.number > boot.number;
}

// A refusal on another host is newer than the guest's record, and does not replace it.
const Claim& with_refused_start(const Board& board, const GuestFacts& facts, const Claim& newest) {
  const auto& record = *newest.entry;
  const bool died_in_stop = record.wanted == Wanted::stopped && holder_is_dead(board, newest);
  if ((is_active(record.phase) && !died_in_stop) || record.manager != Manager::pacemaker ||
      record.xml.empty() || record.failures > 0)
    return newest;
  const auto found = std::ranges::find_if(facts.claims, [&](const Claim& claim) {
    return has_failed_under_pacemaker(*claim.entry) && claim.entry->phase == GuestPhase::refused &&
           claim.entry->generation > recorded_by(record);
  });
  return found == facts.claims.end() ? newest : *found;
}

// Its disks may have stalled for long before that, and the problem about them has ended with its
// QEMU.
bool restarts_elsewhere(const Board& board, GuestId guest) {
  const auto& entry = *board.guests().at(guest).newest()->entry;
  return entry.anew == Anew::elsewhere && entry.failures > 0;
}

// It was down in another domain for as long as this one waited for proof.
bool is_being_taken_over(const Board& board, GuestId guest) {
  const auto* leading = board.leading_decision();
  if (board.guests().at(guest).newest()->entry->hand_over) return false;  // it migrates
  return leading != nullptr && std::ranges::any_of(leading->takeovers, [&](const Takeover& one) {
           return std::ranges::any_of(one.guests, [&](const TakenGuest& taken) {
             return taken.guest == guest && !taken.here;
           });
         });
}

// Only its host had named it until then. Its start follows at once, unless it is on DRBD.
bool was_yielded_after_failure(const Board& board, const DownGuest& one) {
  const auto& entry = *board.guests().at(one.guest).record()->entry;
  return (is_replicated(entry) || one.kind == DownGuest::Kind::unplaced) &&
         entry.phase == GuestPhase::yielded && entry.failures > 0 && !entry.hand_over;
}

// That refusal has replaced the record of the boot that lost the guest.
bool was_refused_in_recovery(const Board& board, GuestId guest) {
  const auto& entry = *board.guests().at(guest).newest()->entry;
  return entry.phase == GuestPhase::refused && !entry.recovery.is_zero();
}

// A host whose lease ends kills its guests long before it can yield them. It is proved dead first,
// and joins anew afterwards.
bool has_outlasted_its_holder(const Board& board, const DownGuest& guest,
                              const std::vector<HostView>& hosts) {
  const auto* host = find_host(hosts, guest.host);
  // A host that wardom.toml no longer names shows neither.
  if (guest.kind == DownGuest::Kind::unplaced &&
      (host == nullptr || board.verdict_on(guest.host, guest.boot) != nullptr))
    return true;
  return has_booted_since(host, guest.boot);
}

// A new boot is proof at once, so the guest may be lost and claimed between two checks.
bool starts_after_holders_reboot(const Board& board, const DownGuest& guest,
                                 const std::vector<HostView>& hosts) {
  const auto& record = *board.guests().at(guest.guest).record();
  const auto& entry = *record.entry;
  if (guest.kind != DownGuest::Kind::starting || !is_active(entry.phase) ||
      entry.wanted != Wanted::running)
    return false;
  // A claim on the same host has replaced the record of the boot that lost the guest.
  const auto* verdict = board.verdicts().find(record.host);
  if (verdict != nullptr && !entry.recovery.is_zero() && entry.recovery == verdict->recovery)
    return true;
  return has_booted_since(find_host(hosts, record.host), entry.holder);
}

// In post-copy the source's record stands for a guest that runs on the target.
bool has_lost_its_target(const Board& board, const GuestEntry& entry,
                         const std::vector<HostView>& hosts) {
  if (entry.wanted != Wanted::running || entry.phase != GuestPhase::holding || !entry.hand_over ||
      entry.hand_over->post_copy == PostCopy::no)
    return false;
  const auto& offer = *entry.hand_over;
  const auto* claim = find_claim(board, entry.guest, offer.other, offer.generation);
  if (claim != nullptr && holder_is_dead(board, *claim)) return true;
  const auto* target = find_host(hosts, offer.other);
  return target != nullptr &&
         (gives_no_sign_of_guests(target->judged.state) ||
          (claim != nullptr && has_booted_since(target, claim->entry->holder)));
}

bool was_down_before(const Board& board, const DownGuest& one, const std::vector<HostView>& hosts) {
  return one.kind == DownGuest::Kind::halted || restarts_elsewhere(board, one.guest) ||
         was_yielded_after_failure(board, one) || is_being_taken_over(board, one.guest) ||
         was_refused_in_recovery(board, one.guest) || has_outlasted_its_holder(board, one, hosts) ||
         starts_after_holders_reboot(board, one, hosts);
}

}  // namespace

bool gives_no_sign_of_guests(HostState state) {
  return state == HostState::suspect || state == HostState::unknown || state == HostState::dead ||
         state == HostState::left;
}

// An earlier release may have left a count from the time when Wardom managed the guest.
bool has_failed_under_pacemaker(const GuestEntry& entry) {
  return entry.manager == Manager::pacemaker && entry.failures > 0 &&
         (!entry.recovery.is_zero() || entry.phase == GuestPhase::refused);
}

// `host`: nullptr if wardom.toml no longer names the claim's host.
std::optional<DownGuest::Kind> DownGuests::kind_of(const Claim& newest,
                                                   const HostView* host) const {
  using Kind = DownGuest::Kind;
  const auto& entry = *newest.entry;
  if (entry.xml.empty()) return std::nullopt;
  const bool active = is_active(entry.phase);
  const bool has_failed = has_failed_under_pacemaker(entry);
  if (entry.wanted != Wanted::running)
    return has_failed ? std::optional(Kind::failed) : std::nullopt;
  if (!active) return Kind::unplaced;
  if (holder_is_dead(board_, newest) || has_booted_since(host, entry.holder)) return Kind::lost;
  if (host != nullptr && gives_no_sign_of_guests(host->judged.state)) return Kind::silent;
  if (has_failed) return Kind::failed;
  if (entry.phase != GuestPhase::holding) return Kind::starting;
  if (entry.parting) return Kind::stopping;
  if (newest.host != self_ || !target_.hypervisor_ok()) return std::nullopt;
  const auto* seen = target_.seen(entry.guest);
  if (goes_on(seen) || (seen != nullptr && seen->running == Running::unknown)) return std::nullopt;
  return Kind::off_here;
}

std::vector<DownGuest> DownGuests::all(const std::vector<HostView>& hosts) const {
  std::map<HostId, const HostView*> by_id;
  for (const auto& host : hosts) by_id[host.host] = &host;
  std::vector<DownGuest> guests;
  for (const auto& [guest, facts] : board_.guests()) {
    const auto* newest = facts.newest();
    if (newest == nullptr) continue;
    newest = &with_refused_start(board_, facts, *newest);
    auto kind = kind_of(*newest, by_id[newest->host]);
    if (!kind && has_lost_its_target(board_, *newest->entry, hosts)) kind = DownGuest::Kind::halted;
    if (kind)
      guests.push_back({guest, newest->entry->name, *kind, newest->host, newest->entry->holder,
                        newest->entry->manager});
  }
  return guests;
}

void DownGuests::check(const std::vector<HostView>& hosts, Instant now) {
  next_check_ = now + kDownCheckInterval;
  auto before = std::exchange(since_, {});
  for (const auto& one : all(hosts)) {
    const auto first = was_down_before(board_, one, hosts) ? now - kNormalTransition : now;
    since_[one.guest] = std::min(first, before.try_emplace(one.guest, now).first->second);
  }
}

std::vector<DownGuest> DownGuests::list(const std::vector<HostView>& hosts, bool reads_volume,
                                        Instant now) const {
  using Kind = DownGuest::Kind;
  auto guests = all(hosts);
  std::erase_if(guests, [&](const DownGuest& one) {
    if (!reads_volume && one.kind != Kind::silent && one.kind != Kind::off_here) return true;
    if (one.kind == Kind::silent || one.kind == Kind::lost || one.kind == Kind::failed ||
        was_down_before(board_, one, hosts))
      return false;
    const auto since = since_.find(one.guest);
    return since == since_.end() || now - since->second < kNormalTransition;
  });
  std::ranges::sort(guests, {}, &DownGuest::name);
  return guests;
}

}  // namespace wardom::core
