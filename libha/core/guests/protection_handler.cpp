#include "libha/core/guests/protection_handler.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/disk_record.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/guests/replicator.hpp"
#include "libha/core/model/replicas.hpp"

namespace wardom::core {

void ProtectionHandler::on_protect(const Protect& protect, HostId decider, Turn& turn) {
  const auto reject = [&](int exit_code, std::string why) {
    reject_request(protect.request, exit_code, std::move(why), turn);
  };
  const GuestId guest = protect.entry.guest;
  const auto& name = protect.entry.name;
  if (!table_.loaded())
    return reject(1, "the state volume is not read yet; see `wardomctl status`");
  if (table_.declared_dead())
    return reject(3, "this host's incarnation was declared dead; reboot it");
  if (open_copy(table_.content(), guest) != nullptr)
    return reject(3, name + " is protected in another domain, and migrates here from there");
  if (table_.me().stays_up && protect.entry.wanted == Wanted::running &&
      !guests_.runs_with_known_process(guest))
    return reject(1, name +
                         " is being started, or its process is not known; where "
                         "watchdog.stay_up is on it is protected when it runs: try again");
  if (is_replicated(protect.entry) && board_.level() < kFourthLevel)
    return reject(3, name + " is on DRBD, which needs format level 4; upgrade all hosts first");
  if (const auto no = why_resource_is_shared(board_, protect.entry); !no.empty())
    return reject(3, name + " is not protected: " + no);
  if (decider == kNoHost)
    return reject(1, "no host owns the domain lock now, so nobody decides; see `wardomctl status`");
  if (!board_.in_directory(table_.self()))
    return reject(1,
                  "this host is a member, and may be given no guest before all hosts have the "
                  "same wardom.toml; `wardomctl status` on " +
                      host_text(decider) + " says what that waits for");
  if (const auto* facts = find_guest_facts(board_, guest);
      facts != nullptr && facts->record() != nullptr)
    if (auto no = why_not_protected_here(protect.entry, *facts->record()->entry, table_.self());
        !no.empty())
      return reject(3, std::move(no));
  if (const auto* own = table_.find(guest); own != nullptr && table_.owns(*own))
    return update_protection(protect);
  if (const auto* facts = find_guest_facts(board_, guest))
    for (const auto& claim : facts->claims)
      if (is_active(claim.entry->phase) && !holder_is_dead(board_, claim) &&
          !(claim.host == table_.self() && table_.is_mine(*claim.entry)))
        return reject(3, name + " is protected and belongs to " + host_text(claim.host) +
                             " (incarnation " + to_text(claim.entry->holder) + ")");
  if (const HostId newer = host_of_newer_record(protect.entry); newer != kNoHost) {
    const auto definition = "its definition on " + host_text(table_.self());
    const auto why = newer == table_.self()
                         ? definition + " is older than its record, perhaps from a backup"
                         : host_text(newer) + " has had it since " + definition + " was used";
    return reject(3, name + " is protected already, and " + why +
                         "; `wardomctl guest start` and `guest set` go by the newer one");
  }
  if (table_.entries().size() >= kMaxGuestsPerHost)
    return reject(1, "this host's table is full: " + std::to_string(kMaxGuestsPerHost) + " guests");
  if (const auto* earlier = requests_.find(guest);
      earlier != nullptr && earlier->ticket != Ticket{})
    return reject(1, name + " is being protected already; wait for the answer");
  requests_.add_protect(protect.request, protect.entry, turn);
}

// The host whose record would be replaced by a backup, or by what is left of an earlier stay here,
// or kNoHost.
HostId ProtectionHandler::host_of_newer_record(const GuestEntry& offered) const {
  const auto* own = table_.find(offered.guest);
  const auto* record = find_record(board_, offered.guest);
  if (offered.wanted == Wanted::running || record == nullptr) return kNoHost;
  const auto& newer = *record->entry;
  if (newer.manager != Manager::wardom || newer.xml.empty()) return kNoHost;
  const auto copy = revision_of(offered.xml);
  // The own table has an edit before the board does.
  if (record->host == table_.self())
    return copy.is_older_than(revision_of(own != nullptr ? own->xml : newer.xml)) ? record->host
                                                                                  : kNoHost;
  const auto recorded = revision_of(newer.xml);
  if (copy.own == recorded.own || copy.marked == recorded.own) return kNoHost;
  // Without a revision to go by, only this host's entry tells it from a person's own file.
  const bool stale =
      !copy.marked.empty() || copy.is_older_than(recorded) ||
      (own != nullptr && had_by(*own) != Generation{} && had_by(newer) > had_by(*own));
  return stale ? record->host : kNoHost;
}

void ProtectionHandler::update_protection(const Protect& protect) {
  auto& own = *table_.change(protect.entry.guest);
  copy_policy(own, protect.entry);
  own.waived = protect.entry.waived;
  // The request's needs hold only for the definition that it checked.
  if (have_same_revision(own.xml, protect.entry.xml)) own.needs = protect.entry.needs;
  if (own.local_disks.host == table_.self() && table_.holds(own) && !own.hand_over &&
      own.xml == protect.entry.xml)
    forget_shared_images(own);
  // What Pacemaker wanted of the guest ends with its management.
  if (std::exchange(own.manager, Manager::wardom) == Manager::pacemaker)
    own.wanted = protect.entry.wanted;
  unwritten_.push_back({protect.request, table_.revision()});
}

// A guest that this incarnation does not hold may be another host's by now, without any beat having
// announced that. So all cells are read first.
void ProtectionHandler::on_unprotect(const Unprotect& unprotect, bool has_decider, Turn& turn) {
  const auto* own = table_.loaded() ? table_.find(unprotect.guest) : nullptr;
  if (own == nullptr || table_.holds(*own) || table_.declared_dead())
    return end_protection(unprotect, turn);
  if (may_be_taken_over(*own, has_decider))
    return reject_request(unprotect.request, 1,
                          "the guardian of this domain may have taken it over; try again when "
                          "this host hears a decider (`wardomctl status`)",
                          turn);
  unread_.push_back({unprotect, turn.now.at});
  board_.want_all();
}

// Only a decider finds out what the guardian did while all hosts were dead.
bool ProtectionHandler::may_be_taken_over(const GuestEntry& own, bool has_decider) const {
  const auto& said = board_.decision(board_.newest_decision().host).record;
  if (said.guardian == DomainId{} || table_.is_mine(own) || own.wanted != Wanted::running)
    return false;
  return !has_decider || board_.leading_decision() == nullptr || said.looks_back;
}

void ProtectionHandler::expire(Turn& turn) {
  std::erase_if(unread_, [&](const Unread& one) {
    if (turn.now.at < one.since + kProtectTimeout) return false;
    reject_request(one.request.request, 1,
                   "it may be another host's by now, and not all of the state "
                   "volume can be read; `wardomctl volume check` says more",
                   turn);
    return true;
  });
}

void ProtectionHandler::tick(Turn& turn) {
  std::erase_if(unread_, [&](const Unread& one) {
    if (!board_.read_since(one.since)) return false;
    const bool known = board_.unknown_cell().empty();
    if (known)
      end_protection(one.request, turn);
    else
      board_.want_all();
    return known;
  });
}

// The entry stays as a tombstone, so that no older record of the guest comes back to life.
void ProtectionHandler::end_protection(const Unprotect& unprotect, Turn& turn) {
  const auto reject = [&](int exit_code, std::string why) {
    reject_request(unprotect.request, exit_code, std::move(why), turn);
  };
  const GuestId guest = unprotect.guest;
  if (table_.declared_dead())
    return reject(3, "this host's incarnation was declared dead; reboot it");
  const auto* own = table_.loaded() ? table_.find(guest) : nullptr;
  // Stopped by Pacemaker, whose resource may be gone.
  const bool only_recorded = own != nullptr && !is_active(own->phase) && !never_held(*own) &&
                             !own->xml.empty() && own->manager == Manager::pacemaker;
  // The entry of an earlier boot or of a stop may be outdated. A tombstone in its place would end
  // the protection of a guest that runs elsewhere.
  const bool outdated =
      own != nullptr && (only_recorded || !table_.is_mine(*own)) && has_gone_elsewhere(guest);
  const bool known = own != nullptr && (is_active(own->phase) || only_recorded) && !outdated;
  if (!known || (starter_.contains(guest) && !starter_.awaits_image_lock(guest)))
    return reject(1,
                  "not protected on this host; `wardomctl guest list` names its "
                  "owner, run the command there");
  if (own->manager == Manager::pacemaker && !only_recorded)
    return reject(3, own->name +
                         " is managed by Pacemaker: delete its resource; or "
                         "`wardomctl guest protect` it first, and Wardom "
                         "manages it");
  if (table_.holds(*own) && own->hand_over)
    return reject(1, own->name + " is being handed over live to " +
                         host_text(own->hand_over->other) +
                         "; wait until it has arrived, or stays");
  if (const auto* open = requests_.find(guest); open != nullptr && !open->start)
    requests_.fail(guest, 1, "unprotected meanwhile", turn);
  starter_.forget(guest);
  auto& changed = *table_.change(guest);
  if (!only_recorded) order_act(Act::unmark, changed, turn);
  if (const auto* facts = find_guest_facts(board_, guest))
    changed.generation = std::max(changed.generation, facts->top);
  changed.generation = changed.generation.next();
  mark_yielded(changed, "no longer protected", turn.now.wall);
  changed.wanted = Wanted::stopped;
  changed.xml.clear();
  // Nobody follows its resources from now on.
  changed.replicas = board_.replicas_of(changed);
  if (changed.replicas != Replicas{}) record_replicas(changed, {});
  unwritten_.push_back({unprotect.request, table_.revision()});
}

// Another live host has the guest, or another host is assigned it.
bool ProtectionHandler::has_gone_elsewhere(GuestId guest) const {
  const auto* facts = find_guest_facts(board_, guest);
  if (facts == nullptr) return false;
  const Claim* newest = facts->newest();
  const bool held = newest != nullptr && newest->host != table_.self() &&
                    is_active(newest->entry->phase) && !holder_is_dead(board_, *newest);
  return held || std::ranges::any_of(facts->standing, [&](const Standing& one) {
           return one.assignment->target != table_.self();
         });
}

void ProtectionHandler::on_table_written(Turn& turn) {
  std::erase_if(unwritten_, [&](const Unwritten& one) {
    if (table_.acknowledged() < one.revision) return false;
    turn.orders.replies.push_back({one.request, true, 0, ""});
    return true;
  });
}

void ProtectionHandler::fail_unwritten(const std::string& why, Turn& turn) {
  for (const auto& one : unwritten_) reject_request(one.request, 1, why, turn);
  unwritten_.clear();
}

void ProtectionHandler::on_lease_ended(Turn& turn) {
  for (const auto& one : unwritten_) reject_for_ended_lease(one.request, turn);
  for (const auto& one : unread_) reject_for_ended_lease(one.request.request, turn);
  unwritten_.clear();
  unread_.clear();
}

Instant ProtectionHandler::next_deadline() const {
  auto next = Instant::never();
  for (const auto& one : unread_) next = std::min(next, one.since + kProtectTimeout);
  return next;
}

}  // namespace wardom::core
