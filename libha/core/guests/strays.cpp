// The target's part that ends what this host may not run, since a verdict names it or the guest is
// another host's, and removes the definition that is left of it.
#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {

bool Target::act_pending(GuestId guest, Instant now) const {
  const auto found = acted_.find(guest);
  return found != acted_.end() && now < found->second;
}

void Target::end_here(GuestId guest, const std::string& name, const std::string& why, Turn& turn) {
  if (!hypervisor_ok_ || act_pending(guest, turn.now.at)) return;
  acted_[guest] = turn.now.at + kActPause;
  GuestEntry named;
  named.guest = guest;
  named.name = name;
  order(Act::kill, named, turn);
  turn.note({Severity::error, "target", evidence_.self(), guest, {}, {},
             name + " is ended here: " + why});
}

void Target::clean_definition(GuestId guest, const GuestSeen& seen, const Claim& owner,
                              Turn& turn) {
  if (!seen.defined || !hypervisor_ok_ || kept_.contains(guest) || act_pending(guest, turn.now.at))
    return;
  // Until it has run there, what was saved of it here is its newest state.
  if (owner.entry->wanted != Wanted::running && !owner.entry->up) return;
  acted_[guest] = turn.now.at + kActPause;
  GuestEntry named;
  named.guest = guest;
  named.name = seen.name;
  order(Act::undefine, named, turn);
  turn.note({Severity::notice, "target", evidence_.self(), guest, {}, {},
             seen.name + ": stale definition removed, it belongs to " + host_text(owner.host) +
                 " (generation " + std::to_string(owner.entry->generation.value) + ")"});
}

// Something that watch_over() goes by has changed since it looked last.
bool Target::look_due(Instant now) {
  const bool same = looked_.board == board_.revision() && looked_.table == cell_.revision() &&
                    looked_.libvirt == libvirt_changes_ && now < looked_.again;
  looked_ = {board_.revision(), cell_.revision(), libvirt_changes_, Instant::never()};
  return !same;
}

// A tombstone keeps older records of its guest from coming back to life. Where no table has any, it
// may go; it does where room is scarce.
void Target::drop_tombstones() {
  const auto& own = cell_.wanted().guests;
  if (own.size() < kMaxGuestsPerHost / 4 * 3 || !cell_.settled() || !board_.unknown_cell().empty())
    return;
  const auto& guests = board_.guests();
  const auto alone = [&](const GuestEntry& entry) {
    const auto found = guests.find(entry.guest);
    return records_nothing(entry) && found != guests.end() && found->second.claims.size() == 1 &&
           found->second.standing.empty();
  };
  if (std::any_of(own.begin(), own.end(), alone)) std::erase_if(cell_.change().guests, alone);
}

// What may not run here is ended; what belongs elsewhere loses its definition here.
void Target::watch_over(Turn& turn) {
  const auto again = looked_.again;
  const bool weighs = unweighed_since_ && board_.words_read_since(*unweighed_since_);
  if (!look_due(turn.now.at) && !weighs) {
    looked_.again = again;
    return;
  }
  const bool verdict = board_.verdict_on(evidence_.self(), me_.incarnation) != nullptr;
  if (verdict && !condemned_)
    turn.note({Severity::error, "target", evidence_.self(), {}, {}, {},
               "this host's incarnation was declared dead: its guests are ended, reboot it"});
  condemned_ = verdict;
  if (weighs) weigh_wishes(turn);
  for (const auto& [guest, facts] : board_.guests())
    if (condemned_ || !works_.contains(guest)) watch_guest(guest, facts, turn);
  drop_tombstones();
  for (const auto& [guest, until] : acted_)
    if (until > turn.now.at) looked_.again = std::min(looked_.again, until);
}

void Target::watch_guest(GuestId guest, const GuestFacts& facts, Turn& turn) {
  const auto* newest = facts.newest();
  if (newest == nullptr) return;
  const auto* now = seen(guest);
  const auto* own = entry(guest);
  const bool mine_now = own != nullptr && mine(*own) && is_active(own->phase);
  const bool stopped = hypervisor_ok_ && (now == nullptr || now->running == Running::no);
  if (mine_now) kept_.erase(guest);
  if (mine_now && condemned_) {
    if (runs(now)) end_here(guest, own->name, "a verdict names this host's incarnation", turn);
    return;
  }
  const bool elsewhere = newest->host != evidence_.self() && is_active(newest->entry->phase);
  const bool holds = newest->entry->phase == GuestPhase::holding;
  if (mine_now) {
    // A higher generation that is only claimed is no reason yet: it holds only if nothing that was
    // read speaks against it, and the claim here does.
    if (!elsewhere || !holds || newest->entry->generation <= own->generation) return;
    if (runs(now))
      end_here(guest, own->name, "a higher generation belongs to " + host_text(newest->host), turn);
    else if (stopped)
      yield(*change_entry(guest), "a higher generation belongs to " + host_text(newest->host),
            turn);
    return;
  }
  if (!elsewhere) return;
  if (runs(now)) {
    end_here(guest, now->name, "it belongs to " + host_text(newest->host), turn);
    return;
  }
  // Without an owner that lives, what stands here may be the only trace: a refusal, a generation.
  if (!holds || board_.verdict_on(newest->host, newest->entry->holder) != nullptr) return;
  if (now != nullptr && now->running == Running::no) clean_definition(guest, *now, *newest, turn);
  // The own entry is history: the new owner's record is complete and newer. But while a definition
  // is left, or may be, it may be all that tells this domain of the guest: it may be another's.
  const bool left = !hypervisor_ok_ || (now != nullptr && now->defined);
  if (!left && own != nullptr && own->generation < newest->entry->generation)
    std::erase_if(cell_.change().guests, [&](const GuestEntry& e) { return e.guest == guest; });
}

}  // namespace wardom::core
