#include "libha/core/decider/outgoing_migrations.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/decider/assignments.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// A guest that was sent stands still for so long while the other domain cannot take it.
constexpr Duration kCedeTimeout = std::chrono::seconds{15};
constexpr Duration kBidPollInterval = std::chrono::milliseconds{50};

const Bid* bid_for_migration(const OtherDomain& seen, DomainId own, const Assignment& assignment) {
  const auto* word = seen.word();
  if (word == nullptr || word->looks_back) return nullptr;
  const auto found = std::ranges::find_if(word->bids, [&](const Bid& bid) {
    return bid.domain == own && bid.guest == assignment.guest && bid.from == assignment.from &&
           bid.to == assignment.target && bid.generation == assignment.generation;
  });
  return found == word->bids.end() ? nullptr : &*found;
}

// nullptr: it does not offer the guest by that assignment, or is dead and has not sent it.
const GuestEntry* source_entry(const Board& board, const Assignment& assignment) {
  for (const auto& entry : board.table(assignment.from).record.guests)
    if (entry.guest == assignment.guest &&
        is_handed_to(entry, assignment.target, assignment.generation) &&
        (is_sent(entry) || !holder_is_dead(board, {assignment.from, &entry})))
      return &entry;
  return nullptr;
}

}  // namespace

Instant OutgoingMigrations::tick(Turn& turn) {
  next_ = Instant::never();
  auto before = std::exchange(progress_, {});
  const auto& all = cell_.wanted().assignments;
  for (std::size_t i = all.size(); i-- > 0;) {
    if (!all[i].leaves_domain()) continue;
    const std::pair key{all[i].guest, all[i].generation};
    auto& progress = before.try_emplace(key, Progress{turn.now.at}).first->second;
    if (advance(all[i], progress, turn))
      progress_.emplace(key, progress);
    else
      cell_.change().assignments.erase(all.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return next_;
}

bool OutgoingMigrations::advance(const Assignment& assignment, Progress& progress, Turn& turn) {
  const auto now = turn.now.at;
  auto* seen = others_.open(others_.domain_of(assignment.target).value_or(DomainId{}), now);
  const auto* entry = source_entry(board_, assignment);
  if (seen == nullptr) return false;
  if (entry == nullptr &&
      (progress.offered || now - progress.since >= kClaimTimeout ||
       board_.verdict_on(assignment.from, assignment.from_incarnation) != nullptr))
    return false;
  progress.offered = entry != nullptr;
  const bool has_bid = bid_for_migration(*seen, others_.settings().own, assignment) != nullptr;
  if (entry != nullptr && is_sent(*entry)) {
    if (cede(assignment, *entry, *seen, turn)) return false;
    // An outage of the volume does not count.
    if (!progress.sent || now - progress.ticked > kWordsInterval) progress.sent = now;
    progress.ticked = now;
    const bool refused = !has_bid && seen->word() != nullptr && !seen->word()->looks_back;
    const auto waits = refused ? Duration::zero() : kCedeTimeout;
    if (seen->words_known_since(*progress.sent + waits) ||
        now >= *progress.sent + 2 * kCedeTimeout) {
      turn.note({Severity::error, "decider", assignment.target, assignment.guest, RecoveryId{},
                 Step::none,
                 entry->name + " was sent to " + host_text(assignment.target) +
                     ", whose domain does not take it: it starts anew here"});
      return false;
    }
  }
  // Once the bid is known, nothing has to be read while the guest stands still.
  const auto interval =
      has_bid         ? kWatchInterval
      : progress.sent ? kBidPollInterval
                      : std::clamp((now - progress.since) / 4, kBidPollInterval, kWatchInterval);
  next_ = std::min(next_, seen->poll_words(now, interval));
  seen->read(true, turn);
  return true;
}

// A dead domain's bid stands too, and would keep the guest down until that is proved.
bool OutgoingMigrations::cede(const Assignment& assignment, const GuestEntry& sent,
                              const OtherDomain& seen, Turn& turn) {
  const auto* bid = bid_for_migration(seen, others_.settings().own, assignment);
  if (bid == nullptr || !seen.may_live(turn.now.at) || cell_.wanted().ceded.size() >= kMaxCeded)
    return false;
  auto& ceded = cell_.change().ceded;
  std::erase_if(ceded, [&](const CededGuest& old) { return old.guest == sent.guest; });
  const DomainId domain = *others_.domain_of(assignment.target);
  ceded.push_back({sent.guest, sent.generation, domain, assignment.target, false, bid->number});
  turn.note({Severity::notice, "decider", assignment.target, sent.guest, RecoveryId{}, Step::none,
             sent.name + " was sent to " + host_text(assignment.target) + ", and is ceded to " +
                 "domain " + std::to_string(domain.value)});
  return true;
}

}  // namespace wardom::core
