#include "libha/core/site/overflow.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

constexpr Duration kRoomCheckInterval = std::chrono::seconds{10};

// Fast at first, since a guest waits; then ever more slowly, since none may ever have room.
Duration pace(Duration searched) {
  return std::clamp<Duration>(searched / 8, std::chrono::milliseconds{500},
                              std::chrono::seconds{30});
}

const Bid* bid_for(const Decision& said, DomainId domain, GuestId guest) {
  const auto found = std::find_if(said.bids.begin(), said.bids.end(), [&](const Bid& bid) {
    return bid.domain == domain && bid.guest == guest && !bid.is_live();
  });
  return found == said.bids.end() ? nullptr : &*found;
}

bool names(const std::vector<GuestId>& list, GuestId guest) {
  return std::find(list.begin(), list.end(), guest) != list.end();
}

// What a guardian says that may take what it bids for.
const Decision* bids_of(const OtherDomain& guardian) {
  const auto* word = guardian.lives() ? guardian.word() : nullptr;
  return word != nullptr && word->looks_back ? nullptr : word;
}

// What is taken over from `ward` now may stand in it.
bool takes_more(const Takeover& one, DomainId ward, const Decision& word) {
  return one.domain == ward && one.stands && one.version < word.version &&
         one.guests.size() < kMaxCeded;
}

}  // namespace

bool lists_more(DomainId ward, const Decision& word, const Decision& said) {
  return said.takeovers.size() < kMaxTakeovers ||
         std::any_of(said.takeovers.begin(), said.takeovers.end(),
                     [&](const Takeover& one) { return takes_more(one, ward, word); });
}

const Claim* record_of(const Board& board, const CededGuest& ceded) {
  const auto found = board.guests().find(ceded.guest);
  if (found == board.guests().end()) return nullptr;
  for (const auto& claim : found->second.claims) {
    // What stands for it in the domain that it was given to is no record of it.
    const bool recorded = board.has(claim.host) || !is_active(claim.entry->phase);
    if (recorded && claim.entry->generation == ceded.generation) return &claim;
  }
  return nullptr;
}

Generation Overflow::last_of(GuestId guest) const {
  const auto found = board_.guests().find(guest);
  const auto given = given_.find(guest);
  return std::max(found == board_.guests().end() ? Generation{} : found->second.top,
                  given == given_.end() ? Generation{} : given->second);
}

void Overflow::rest() {
  room_checks_.clear();
  awaiting_since_.reset();
  searches_.clear();
}

Instant Overflow::await_bids(OtherDomain& guardian, Turn& turn) {
  const auto now = turn.now.at;
  if (!awaiting_since_) awaiting_since_ = now;
  const auto again = guardian.poll_words(now, pace(now - *awaiting_since_));
  guardian.read(true, turn);  // whether it lives, too
  return std::min(again, now + kWatchInterval);
}

bool Overflow::has_bid(DomainId guardian, const OtherDomain& seen, const Decision& said) const {
  const auto* word = bids_of(seen);
  return word != nullptr && guardian != DomainId{} &&
         said.ceded.size() < kMaxCeded &&
         std::any_of(said.seeks.begin(), said.seeks.end(),
                     [&](GuestId guest) { return bid_for(*word, own_, guest) != nullptr; });
}

void Overflow::give(OwnCell<Decision>& cell, std::vector<GuestId> unplaced, DomainId guardian,
                    const OtherDomain* seen, bool certain, Turn& turn) {
  // What came from there goes home, or is to be noted there first.
  std::erase_if(unplaced, [&](GuestId guest) {
    const auto& all = cell.wanted().takeovers;
    return std::any_of(all.begin(), all.end(), [&](const Takeover& one) {
      return one.domain == guardian && tells_of(one.guests, guest);
    });
  });
  if (unplaced.size() > kMaxSought) unplaced.resize(kMaxSought);
  if (unplaced.empty()) awaiting_since_.reset();
  std::vector<CededGuest> given;
  const auto* word = certain && seen != nullptr ? bids_of(*seen) : nullptr;
  for (const auto& guest : unplaced) {
    const auto* bid = word == nullptr ? nullptr : bid_for(*word, own_, guest);
    if (bid == nullptr || cell.wanted().ceded.size() + given.size() >= kMaxCeded) continue;
    const auto& entry = *board_.guests().at(guest).record()->entry;
    given.push_back({guest, entry.generation, guardian, seen->board().lead().host, false,
                     bid->number});
    turn.note({Severity::notice, "guard", {}, guest, entry.recovery, Step::given,
               entry.name + " has no place here: domain " + std::to_string(guardian.value) +
                   " has room, and takes it over"});
  }
  std::erase_if(unplaced, [&](GuestId guest) { return tells_of(given, guest); });
  if (given.empty() && unplaced == cell.wanted().seeks) return;
  auto& mine = cell.change();
  mine.seeks = std::move(unplaced);
  std::erase_if(mine.ceded, [&](const CededGuest& old) { return tells_of(given, old.guest); });
  mine.ceded.insert(mine.ceded.end(), given.begin(), given.end());
}

// Whoever decides there next reads what stands here, and takes nothing that is asked back. So once
// that stands, and nobody has the lock there but the dead, the guest is this domain's.
Instant Overflow::ask_back(DomainId guardian, OtherDomain& seen, OwnCell<Decision>& cell,
                           Duration drained, Turn& turn) const {
  const auto waits = [&](const CededGuest& one) {
    return one.domain == guardian && !one.there && one.bid != BidNumber{};
  };
  const auto& all = cell.wanted().ceded;
  if (std::none_of(all.begin(), all.end(), waits)) return Instant::never();
  const auto now = turn.now.at;
  seen.read(true, turn);
  if (!seen.life().empty()) return now + kWatchInterval;
  if (now < *seen.gone() + drained) return *seen.gone() + drained;
  const auto& board = seen.board();
  const auto read = board.ballots_read_issued();
  if (!seen.words_known_since(*seen.gone() + drained) || !read || !cell.settled())
    return now + kWatchInterval;
  const auto& bids = board.decision(board.newest_decision().host).record.bids;
  const auto in_vain = [&](const CededGuest& one) {
    return waits(one) && std::any_of(bids.begin(), bids.end(), [&](const Bid& bid) {
             return bid.domain == own_ && bid.number == one.bid;
           });
  };
  const bool stands = cell.acknowledged_at() && *read >= *cell.acknowledged_at() &&
                      seen.slots_issued() && *seen.slots_issued() >= *read;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (in_vain(all[i]) && !all[i].asked_back) cell.change().ceded[i].asked_back = true;
  if (!cell.settled() || !stands) return now + kWatchInterval;
  if (std::any_of(all.begin(), all.end(), in_vain)) std::erase_if(cell.change().ceded, in_vain);
  return now + kWatchInterval;
}

void Overflow::drop_bids(DomainId ward, OwnCell<Decision>& cell) const {
  const auto theirs = [&](const Bid& bid) { return bid.domain == ward && !bid.is_live(); };
  const auto& bids = cell.wanted().bids;
  if (std::any_of(bids.begin(), bids.end(), theirs)) std::erase_if(cell.change().bids, theirs);
}

Instant Overflow::help(DomainId ward, OtherDomain& seen, OwnCell<Decision>& cell,
                       const FindRoom& room, Turn& turn) {
  const auto now = turn.now.at;
  const auto& bids = cell.wanted().bids;
  const bool open = std::ranges::any_of(
      bids, [&](const Bid& bid) { return bid.domain == ward && !bid.is_live(); });
  if (!seen.seeks() && !open) {
    searches_.erase(ward);
    return Instant::never();
  }
  const auto [found, begins] = searches_.try_emplace(ward, Search{now, {}, now, now});
  auto& search = found->second;
  if (begins) seen.board().want_all();
  const auto slow = pace(now - search.since);
  const auto again = seen.poll_words(now, open ? std::min<Duration>(slow, kWatchInterval) : slow);
  seen.read(true, turn);
  const auto* word = seen.word();
  if (word == nullptr || word->looks_back) return again;
  // What is given now could not be listed: the bid is dropped, and its domain has it again.
  if (!lists_more(ward, *word, cell.wanted())) drop_bids(ward, cell);
  if (!take(ward, *word, seen.board(), cell, turn) && now >= search.next_look)
    seen.board().want_all();
  bid(ward, *word, seen, cell, room, now);
  return std::min(again, std::max(search.next_look, now + std::chrono::milliseconds{1}));
}

void Overflow::check_room(DomainId ward, OtherDomain& seen, const FindRoom& room, Instant now) {
  if (seen.lives() || !seen.slots_issued()) {
    room_checks_.erase(ward);
    return;
  }
  const auto [found, begins] = room_checks_.try_emplace(ward, RoomCheck{now});
  auto& check = found->second;
  if (begins || now - check.read_from >= kRoomCheckInterval) {
    check = {now, false, check.lacks_room};
    seen.board().want_all();
  }
  if (check.done || !seen.board().read_since(check.read_from)) return;
  std::vector<Seeker> guests;
  for (const auto& [guest, facts] : seen.board().guests())
    if (const auto* record = facts.record();
        record != nullptr && seen.board().has(record->host) &&
        record->entry->wanted == Wanted::running && record->entry->manager == Manager::wardom)
      guests.push_back(seeker_of(*record->entry, seen.board().wishes_of(*record->entry)));
  check = {check.read_from, true, !guests.empty() && room(guests).empty()};
}

bool Overflow::lacks_room(DomainId ward) const {
  const auto found = room_checks_.find(ward);
  return found != room_checks_.end() && found->second.lacks_room;
}

// What was given to a bid that stands. It is started once this stands as well. false: some record
// is not known.
bool Overflow::take(DomainId ward, const Decision& word, const Board& theirs,
                    OwnCell<Decision>& cell, Turn& turn) const {
  bool known = true;
  for (const auto& ceded : word.ceded) {
    const auto* bid = ceded.domain == own_ ? bid_for(cell.wanted(), ward, ceded.guest) : nullptr;
    if (bid == nullptr || bid->number != ceded.bid || ceded.asked_back) continue;
    const auto* record = record_of(theirs, ceded);
    if (record == nullptr || !lists_more(ward, word, cell.wanted())) {
      known = false;
      continue;
    }
    list_as_taken(ward, word, ceded, theirs.origin_of(*record), cell.change());
    turn.note({Severity::notice, "guard", {}, ceded.guest, {}, {},
               record->entry->name + " has no place in domain " + std::to_string(ward.value) +
                   ": this domain takes it over"});
  }
  return known;
}

Generation Overflow::list_as_taken(DomainId from, const Decision& word, const CededGuest& ceded,
                                   const Origin& origin, Decision& mine) const {
  const auto as = std::max(last_of(ceded.guest).next(), ceded.generation);
  const auto is_taken = [&](const auto& one) { return one.guest == ceded.guest; };
  std::erase_if(mine.bids, is_taken);
  std::erase_if(mine.ceded, is_taken);  // it may have been this domain's before, and gone home
  for (auto& takeover : mine.takeovers)
    if (takeover.domain == from) std::erase_if(takeover.guests, is_taken);
  auto at = std::find_if(mine.takeovers.begin(), mine.takeovers.end(), [&](const Takeover& one) {
    return takes_more(one, from, word);
  });
  // What that domain's present decider says concerns it.
  if (at == mine.takeovers.end())
    at = mine.takeovers.insert(at, {from, LockVersion{word.version.value - 1}, true, {}});
  at->guests.push_back(
      {ceded.guest, origin.generation, origin.host, as, board_.has(origin.host), ceded.bid});
  return as;
}

// As many as there is room for. A bid may be dropped at any time.
void Overflow::bid(DomainId ward, const Decision& word, OtherDomain& seen,
                   OwnCell<Decision>& cell, const FindRoom& room, Instant now) {
  auto& search = searches_.at(ward);
  if (now < search.next_look) return;
  search.next_look = now + pace(now - search.since);
  if (search.sought != word.seeks) {  // their records, and those of what was given
    search.sought = word.seeks;
    search.records_from = now;
    seen.board().want_all();
  } else if (!seen.board().unknown_cell().empty() || !seen.board().unknown_source().empty()) {
    seen.board().want_all();
  }
  if (!seen.board().read_since(search.records_from)) {
    search.next_look = now + std::chrono::milliseconds{50};
    return;
  }
  std::erase_if(declined_, [&](const auto& one) { return now >= one.second; });
  const auto& theirs = seen.board().guests();
  std::vector<Seeker> seeking;
  for (const auto& guest : word.seeks) {
    const auto found = theirs.find(guest);
    const auto* record = found == theirs.end() ? nullptr : found->second.record();
    if (record == nullptr || record->entry->xml.empty() || declined_.contains(guest)) continue;
    seeking.push_back(seeker_of(*record->entry, seen.board().wishes_of(*record->entry)));
  }
  const auto placed = seeking.empty() ? std::vector<GuestId>{} : room(seeking);
  const auto is_given = [&](const Bid& bid) {
    return std::any_of(word.ceded.begin(), word.ceded.end(), [&](const CededGuest& ceded) {
      return ceded.guest == bid.guest && ceded.bid == bid.number && !ceded.asked_back;
    });
  };
  const auto in_vain = [&](const Bid& bid) {
    return bid.domain == ward && !bid.is_live() && !names(placed, bid.guest) && !is_given(bid);
  };
  const auto& bids = cell.wanted().bids;
  if (std::any_of(bids.begin(), bids.end(), in_vain)) std::erase_if(cell.change().bids, in_vain);
  const bool listed = lists_more(ward, word, cell.wanted());
  for (const auto& guest : placed)
    if (listed && bids.size() < kMaxBids && bid_for(cell.wanted(), ward, guest) == nullptr)
      cell.change().bids.push_back({next_bid(cell.wanted()), ward, guest});
}

}  // namespace wardom::core
