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

// The entry whose definition libvirt has here: of a held guest, or of one that has been nobody's
// since it was held here. A guest that Pacemaker has stopped is defined by its next start.
const GuestEntry* find_defined(const Board& board, const OwnTable& table, GuestId guest) {
  const auto* own = table.find(guest);
  if (own == nullptr || table.holds(*own)) return own;
  const auto* record = find_record(board, guest);
  // A migration that an earlier boot began changes libvirt's definition no more.
  const bool migrates = own->hand_over && table.is_mine(*own);
  if (record == nullptr || table.owns(*own) || migrates || own->xml.empty() ||
      (own->manager == Manager::pacemaker && own->wanted == Wanted::stopped))
    return nullptr;
  // An incoming migration that never ended has left the guest with its source.
  if (own->phase == GuestPhase::claimed_incoming && record->host != table.self()) return nullptr;
  return had_by(*own) != Generation{} && had_by(*own) >= had_by(*record->entry) ? own : nullptr;
}

// Wardom renews its mark in the XML at each claim. The last check still holds then.
need::Needs needs_with(const GuestEntry& own, const GuestDefinition& definition) {
  if (need::has_kind(own.needs, need::kChecked) && have_same_revision(own.xml, definition.xml))
    return own.needs;
  return need::carry_over(own.needs, definition.needs, own.guest);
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

// This daemon's, or one that an earlier daemon or boot announced and never stored.
const UnrecordedDefinition* GuestRecorder::last_change(const GuestEntry& own) const {
  const auto* told = board_.announced(own.guest);
  if (told != nullptr && !is_newer_than(*told, table_.self(), own)) told = nullptr;
  const auto last = changes_.find(own.guest);
  if (last == changes_.end()) return told;
  return told != nullptr && told->defined_at > last->second.defined_at ? told : &last->second;
}

void GuestRecorder::record_definition(const GuestDefinition& definition, Turn& turn) {
  const GuestId guest = definition.guest;
  const auto* entry = table_.find(guest);
  const bool claims = entry != nullptr && table_.owns(*entry) && !table_.holds(*entry);
  if (copies_.on_report(definition, claims ? entry : nullptr)) unsettled_.insert(guest);
  const auto* own = find_defined(board_, table_, guest);
  if (!definition.xml.empty()) {
    if (own != nullptr) record_copy(*own, turn);
    return;
  }
  unsettled_.erase(guest);
  if (own == nullptr) return copies_.forget(guest);
  turn.note({Severity::warning, "libvirt", table_.self(), guest, RecoveryId{}, Step::none,
             own->name + " has lost its definition here; the recorded one is kept"});
}

// A guest is held only once its copy is not stale, so every command since then is an edit.
bool GuestRecorder::is_stale(const GuestEntry& own) const {
  if (table_.is_mine(own) && own.phase != GuestPhase::refused)
    return table_.holds(own) && copies_.was_restored(own);
  if (copies_.lineage(own, true) != Lineage::stale) return false;
  const auto* last = last_change(own);
  return last == nullptr || last->definition.xml != copies_.at(own.guest).xml;
}

void GuestRecorder::record_copy(const GuestEntry& own, Turn& turn) {
  const auto& definition = copies_.at(own.guest);
  std::erase_if(changes_, [&](const auto& one) {
    return find_defined(board_, table_, one.first) == nullptr;
  });
  const auto* last = last_change(own);
  const bool is_last = last != nullptr && last->definition.xml == definition.xml;
  if ((own.xml == definition.xml && (last == nullptr || is_last)) || is_stale(own)) return;
  const bool is_news = copies_.lineage(own, true) != Lineage::same;
  if (!is_news && !table_.is_mine(own)) return;
  // That boot's clock may have run further.
  auto defined_at = std::max(turn.now.at, own.defined_at + Duration{1});
  if (last != nullptr) defined_at = std::max(defined_at, last->defined_at + Duration{1});
  const auto& change = changes_[own.guest] = {table_.self(), own.holder.number, own.generation,
                                              defined_at, definition};
  if (!table_.loaded()) return;
  write_definition(change);
  if (!is_news) return;
  replaced_.erase(own.guest);
  turn.note({Severity::info, "libvirt", table_.self(), own.guest, RecoveryId{}, Step::none,
             own.name + ": changed definition recorded"});
}

// false: not yet.
bool GuestRecorder::settle_copy(GuestId guest, Turn& turn) {
  const auto* own = table_.find(guest);
  if (own == nullptr) return true;
  if (table_.holds(*own)) {
    if (is_stale(*own)) replace_stale_copy(*own, turn);
    return true;
  }
  const auto* newest = find_newest_claim(board_, guest);
  const bool starts = newest != nullptr && newest->entry->phase == GuestPhase::claimed &&
                      !holder_is_dead(board_, *newest);
  if (table_.owns(*own) || suspended() || !board_.unknown_cell().empty()) return false;
  if (find_defined(board_, table_, guest) == nullptr) {
    if (starts) return false;
    adopt_edit(*own, turn);
  } else if (is_stale(*own)) {
    replace_stale_copy(*own, turn);
  } else {
    record_copy(*own, turn);
  }
  return true;
}

// A saved guest keeps its copy, and stays unclaimed.
void GuestRecorder::replace_stale_copy(const GuestEntry& own, Turn& turn) {
  const auto* seen = guests_.find(own.guest);
  const bool replaces = is_copy_rejected(own) && !has_doubtful_copy(own.guest) && seen != nullptr &&
                        (seen->running == Running::no || table_.holds(own)) &&
                        seen->stopped != Stopped::saved;
  if (replaces) {
    order_act(Act::define, own, turn).xml = own.xml;
    replaced_.insert(own.guest);
  }
  turn.note({Severity::warning, "libvirt", table_.self(), own.guest, RecoveryId{}, Step::none,
             own.name + " has a definition here that was not made from its record, perhaps from " +
                 "a backup" +
                 (replaces ? "; it is replaced, and kept as /var/lib/wardom/definitions/" +
                                 to_uuid(own.guest) + ".xml"
                           : "")});
}

// A person has edited a guest where its start was refused. The refusal becomes the newest record,
// as if the guest had been held by that claim and yielded, so the next attempt goes by the edit.
void GuestRecorder::adopt_edit(const GuestEntry& refusal, Turn& turn) {
  const auto* facts = find_guest_facts(board_, refusal.guest);
  const auto* record = facts == nullptr ? nullptr : facts->record();
  if (record == nullptr || refusal.phase != GuestPhase::refused || !table_.is_mine(refusal)) return;
  const auto& recorded = *record->entry;
  const auto may_run = [&](const Claim& claim) {
    return is_active(claim.entry->phase) && !holder_is_dead(board_, claim);
  };
  if (recorded.manager != Manager::wardom || recorded.xml.empty() || recorded.xml != refusal.xml ||
      had_by(recorded) >= refusal.generation || std::ranges::any_of(facts->claims, may_run) ||
      unfenced_writer(board_, refusal.guest) != kNoHost ||
      copies_.lineage(recorded, false) != Lineage::edited)
    return;
  auto& own = *table_.change(refusal.guest);
  copy_policy(own, board_.wishes_of(recorded));
  own.wanted = recorded.wanted;
  own.manager = recorded.manager;
  own.waived = recorded.waived;
  own.needs = recorded.needs;
  own.local_disks = recorded.local_disks;
  own.held_before = {};
  mark_yielded(own, "it was edited after its start had failed", turn.now.wall);
  record_copy(own, turn);
}

void GuestRecorder::write_definition(const UnrecordedDefinition& change) {
  const auto& definition = change.definition;
  auto* changed = table_.change(definition.guest);
  auto needs = needs_with(*changed, definition);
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
    told.definition.needs = needs_with(*own, told.definition);
  }
  return list;
}

bool GuestRecorder::has_stale_copy(GuestId guest) const {
  const auto* own = find_defined(board_, table_, guest);
  return own != nullptr && is_stale(*own);
}

bool GuestRecorder::is_copy_rejected(const GuestEntry& own) const {
  return has_stale_copy(own.guest) && !revision_of(own.xml).marked.empty();
}

bool GuestRecorder::has_doubtful_copy(GuestId guest) const {
  const auto* own = table_.find(guest);
  return own != nullptr && is_copy_rejected(*own) && !revision_of(copies_.at(guest).xml).has_mark;
}

void GuestRecorder::add_problems(std::vector<Problem>& list) const {
  for (const auto& own : table_.entries())
    if (own.wanted == Wanted::stopped && has_doubtful_copy(own.guest))
      list.push_back({"stale-definition/unmarked"_problem, about_guest(own.name)});
  for (const GuestId guest : replaced_)
    if (const auto* own = find_defined(board_, table_, guest))
      list.push_back({"stale-definition/replaced"_problem,
                      about_guest(own->name),
                      {{"uuid", to_uuid(guest)}}});
}

bool GuestRecorder::has_recorded_all() const {
  return table_.loaded() && table_.settled() && guests_.responsive() && !suspended() &&
         !reads_all_ && unread_.empty();
}

// An audit keeps some of the needs that it began with, which a protect may have cleared since.
void GuestRecorder::record_checked_needs(const GuestDefinition& definition) {
  const auto* own = find_defined(board_, table_, definition.guest);
  if (own != nullptr && own->xml == definition.xml && own->needs == definition.audited_needs)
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
  std::erase_if(unsettled_, [&](GuestId guest) { return settle_copy(guest, turn); });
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
  if (!done.ok && done.running == Running::no) {
    copies_.on_report({done.guest, "", ""}, nullptr);
    unsettled_.erase(done.guest);
  }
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
