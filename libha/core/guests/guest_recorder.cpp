#include "libha/core/guests/guest_recorder.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/core/model/unrecorded.hpp"

namespace wardom::core {
namespace {

// By post-copy. The destination records the switch only some time after it.
bool may_have_switched(const Board& board, const GuestEntry& own) {
  const auto* facts = find_guest_facts(board, own.guest);
  if (!own.hand_over || own.hand_over->post_copy == PostCopy::no || facts == nullptr) return false;
  return std::ranges::any_of(facts->claims, [&](const Claim& claim) {
    const auto& there = *claim.entry;
    return there.generation == own.hand_over->generation && there.hand_over &&
           there.hand_over->done;
  });
}

// The entry whose definition libvirt has here: of a held guest, or of one that was yielded to start
// anew, as by the shutdown of the domain, and has been nobody's since.
const GuestEntry* find_defined(const Board& board, const OwnTable& table, GuestId guest) {
  const auto* own = table.find(guest);
  if (own == nullptr || table.holds(*own)) return own;
  const auto* newest = find_newest_claim(board, guest);
  const bool parked = newest != nullptr && newest->host == table.self() &&
                      own->phase == GuestPhase::yielded && own->anew != Anew::no &&
                      !own->xml.empty();
  return parked ? own : nullptr;
}

}  // namespace

// A stop by the guest itself or by its administrator is intended. A crash is not, nor is the
// shutdown of a guest whose policy restarts it. A guest that this host is stopping is only to stop
// here, and so are all guests once a verdict names this host. One that somebody migrated away by
// hand runs where Wardom does not see it, and must be started nowhere else. Who destroys what
// post-copy has left here ends a guest that runs elsewhere, which is a loss.
void GuestRecorder::record_state(const GuestSeen& seen, Turn& turn) {
  const auto* own = table_.find_held(seen.guest);
  if (own == nullptr || own->parting || table_.declared_dead() || suspended()) return;
  Wanted wanted = own->wanted;
  if (seen.running == Running::yes || seen.running == Running::paused) wanted = Wanted::running;
  const bool stays_off = response_to(Failure::shutdown, *own, policy_) == FailureResponse::leave;
  const bool taken_away = seen.stopped == Stopped::migrated && !own->hand_over;
  const bool destroyed = seen.stopped == Stopped::by_admin && !may_have_switched(board_, *own);
  const bool intended = (seen.stopped == Stopped::by_guest && stays_off) || taken_away ||
                        destroyed || seen.stopped == Stopped::saved;
  if (seen.running == Running::no && intended) wanted = Wanted::stopped;
  if (wanted == own->wanted) return;
  auto* changed = table_.change(seen.guest);
  changed->wanted = wanted;
  const char* text = wanted == Wanted::running ? " is wanted running again"
                     : taken_away ? " was migrated away, and not by Wardom: it is started nowhere"
                                  : " was shut down on purpose; it stays off";
  turn.note({Severity::notice, "libvirt", table_.self(), seen.guest, RecoveryId{}, Step::none,
             changed->name + text, WallTime{},
             wanted == Wanted::stopped ? Event::guest_shut_down : Event::none});
}

GuestRecorder::Reported& GuestRecorder::note_report(const GuestDefinition& definition) {
  const auto hash = std::hash<std::string>{}(definition.xml);
  auto& reported = reported_.try_emplace(definition.guest, Reported{hash}).first->second;
  if (hash != reported.first_hash) reported.edited = true;
  return reported;
}

// This daemon's, or one that an earlier daemon or boot announced and never stored.
const UnrecordedDefinition* GuestRecorder::last_change(const GuestEntry& own) const {
  const auto* told = board_.announced(own.guest);
  if (told != nullptr && !is_newer_than(*told, table_.self(), own)) told = nullptr;
  const auto last = changes_.find(own.guest);
  if (last == changes_.end()) return told;
  return told != nullptr && told->defined_at > last->second.defined_at ? told : &last->second;
}

void GuestRecorder::record_definition(const GuestDefinition& definition, Turn& turn) {
  // Only the holder's definition counts: while a claim is open, libvirt may still have a stale one
  // from an earlier stay of the guest.
  const auto* own = find_defined(board_, table_, definition.guest);
  const auto warn = [&](const char* text) {
    turn.note({Severity::warning, "libvirt", table_.self(), definition.guest, RecoveryId{},
               Step::none, own->name + text});
  };
  auto& reported = note_report(definition);
  if (own == nullptr) {
    if (definition.xml.empty()) reported_.erase(definition.guest);
    return;
  }
  if (definition.xml.empty())
    return warn(" has lost its definition here; the recorded one is kept");
  std::erase_if(changes_, [&](const auto& one) {
    return find_defined(board_, table_, one.first) == nullptr;
  });
  const auto* last = last_change(*own);
  const bool is_last = last != nullptr && last->definition.xml == definition.xml;
  if (own->xml == definition.xml && (last == nullptr || is_last)) return;
  // Since an earlier boot the host may have been restored from a backup.
  if (own->holder != table_.me().incarnation && !reported.edited && !is_last) {
    if (!std::exchange(reported.rejected, true))
      warn(
          " has another definition here than when this host last ran wardomd, perhaps from a "
          "backup; its next start replaces it. To keep it, change it once more with `virsh edit`");
    return;
  }
  // That boot's clock may have run further.
  auto defined_at = std::max(turn.now.at, own->defined_at + Duration{1});
  if (last != nullptr) defined_at = std::max(defined_at, last->defined_at + Duration{1});
  const auto& change = changes_[own->guest] = {table_.self(), own->holder.number, own->generation,
                                               defined_at, definition};
  if (!table_.loaded()) return;
  write_definition(change);
  turn.note({Severity::info, "libvirt", table_.self(), definition.guest, RecoveryId{}, Step::none,
             own->name + ": changed definition recorded"});
}

void GuestRecorder::write_definition(const UnrecordedDefinition& change) {
  const auto& definition = change.definition;
  auto* changed = table_.change(definition.guest);
  auto needs = need::carry_over(changed->needs, definition.needs, definition.guest);
  copy_definition(*changed, definition);
  changed->needs = std::move(needs);
  changed->defined_at = change.defined_at;
}

std::vector<UnrecordedDefinition> GuestRecorder::unrecorded() const {
  std::vector<UnrecordedDefinition> list;
  if (table_.settled()) return list;
  for (const auto& stored : board_.table(table_.self()).record.guests) {
    const auto change = changes_.find(stored.guest);
    const auto* own =
        change == changes_.end() ? nullptr : find_defined(board_, table_, stored.guest);
    if (own == nullptr || !is_newer_than(change->second, table_.self(), stored)) continue;
    auto& told = list.emplace_back(change->second);
    told.definition.needs = need::carry_over(own->needs, told.definition.needs, own->guest);
  }
  return list;
}

bool GuestRecorder::has_rejected_definition(GuestId guest) const {
  const auto found = reported_.find(guest);
  return found != reported_.end() && found->second.rejected && !found->second.edited;
}

void GuestRecorder::record_checked_needs(const GuestDefinition& definition) {
  const auto* own = find_defined(board_, table_, definition.guest);
  if (own != nullptr && own->xml == definition.xml)
    table_.change(definition.guest)->needs = definition.needs;
}

void GuestRecorder::record_up(const GuestUp& up) {
  const auto* own = table_.loaded() ? table_.find_held(up.guest) : nullptr;
  if (own != nullptr && !own->up && own->generation == up.generation)
    table_.change(up.guest)->up = true;
}

bool GuestRecorder::awaits_definition(GuestId guest) const {
  return guests_.responsive() && (reads_all_ || unread_.contains(guest));
}

void GuestRecorder::tick(Turn& turn) {
  if (!guests_.connected()) return;
  if (std::exchange(reads_all_, false))
    for (const auto& own : table_.entries()) read_definition(own.guest);
  std::erase_if(
      unread_, [&](const auto& one) { return find_defined(board_, table_, one.first) == nullptr; });
  if (turn.now.at < next_read_) return;
  for (auto& [guest, asked] : unread_)
    if (!asked) asked = order_act(Act::describe, *table_.find(guest), turn).ticket;
}

// The definition itself has come just before.
void GuestRecorder::on_described(const ActDone& done, Instant now) {
  const auto found = unread_.find(done.guest);
  if (found == unread_.end() || found->second != done.ticket) return;
  found->second.reset();
  if (done.ok || done.running != Running::unknown)
    unread_.erase(found);
  else
    next_read_ = now + kActRetryPause;
}

Instant GuestRecorder::next_deadline() const {
  const bool due = std::ranges::any_of(unread_, [](const auto& one) { return !one.second; });
  return due && guests_.connected() ? next_read_ : Instant::never();
}

bool GuestRecorder::can_resume() const {
  return suspended_since_ && board_.words_read_since(*suspended_since_);
}

void GuestRecorder::resume(Turn& turn) {
  suspended_since_.reset();
  for (const auto& [guest, change] : changes_)
    if (const auto* own = find_defined(board_, table_, guest);
        own != nullptr && is_newer_than(change, table_.self(), *own))
      write_definition(change);
  for (const auto& [guest, seen] : guests_.all()) record_state(seen, turn);
}

}  // namespace wardom::core
