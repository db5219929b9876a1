// A guest that its living domain has no place for, and that the one which guards it has room for:
// who gives it away, and who takes it (docs/internals/models.md, "A guest without a place";
// decisions/0028). Both sides, as the decider of either domain acts them out. One thread, pure.
//
// The guardian bids, the guest's domain gives the guest to that bid, and the guardian writes that
// it has taken it. From then on it is as any guest that was taken over (core/site/guard.hpp).
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <vector>

#include "libha/core/placement/placement.hpp"
#include "libha/core/site/other_domain.hpp"

namespace wardom::core {

// By which generations this decider has assigned guests, also where it has taken that back.
using Given = std::map<GuestId, Generation>;
// Which of these have a place here now, all together.
using FindRoom = std::function<std::vector<GuestId>(const std::vector<Seeker>&)>;

// What went home for want of a place here is not bid for again before so long.
inline constexpr Duration kDeclinedFor = std::chrono::minutes{10};

// Whether a list of bids, of taken or of ceded guests has one of that guest.
template <class List>
bool tells_of(const List& list, GuestId guest) {
  return std::any_of(list.begin(), list.end(), [&](const auto& one) { return one.guest == guest; });
}

class Overflow {
 public:
  // board: of the own domain.
  Overflow(DomainId own, const Board& board, const Given& given)
      : own_(own), board_(board), given_(given) {}
  // The last generation by which anybody here may have been assigned the guest.
  Generation last_of(GuestId guest) const;

  // The guest's own domain.
  // Reads whether the guardian has bid: when it reads again.
  Instant await_bids(OtherDomain& guardian, Turn& turn);
  // There is a bid for a guest that seeks a place, by the decision as it is wanted.
  bool has_bid(DomainId guardian, const OtherDomain& seen, const Decision& said) const;
  // unplaced: nobody here has them, nothing of theirs is under way, and no host here can take them.
  // certain: that follows from cells that were read after the last decision stood.
  void give(OwnCell<Decision>& cell, std::vector<GuestId> unplaced, DomainId guardian,
            const OtherDomain* seen, bool certain, Turn& turn);
  // Asks back what was given to a bid of a domain that is dead since, and then has it again.
  // drained: what the dead had under way has landed after so long. When to go on.
  Instant ask_back(DomainId guardian, OtherDomain& seen, OwnCell<Decision>& cell,
                   Duration drained, Turn& turn) const;

  // The guardian.
  // Bids for what a living ward seeks a place for, and takes what was given to it.
  Instant help(DomainId ward, OtherDomain& seen, OwnCell<Decision>& cell, const FindRoom& room,
               Turn& turn);
  // While a ward writes no heartbeats: finds out now and then whether a takeover would start any of
  // its guests. It would give them up for nothing.
  void check_room(DomainId ward, OtherDomain& seen, const FindRoom& room, Instant now);
  bool lacks_room(DomainId ward) const;
  void drop_bids(DomainId ward, OwnCell<Decision>& cell) const;  // but for live ones
  BidNumber next_bid(const Decision& mine) { return {mine.version, ++bids_made_}; }
  // Ends the bid to which `word` has ceded the guest, if lists_more(). Returns TakenGuest::as.
  Generation list_as_taken(DomainId from, const Decision& word, const CededGuest& ceded,
                           const Origin& origin, Decision& mine) const;
  void went_home(GuestId guest, Instant now) { declined_[guest] = now + kDeclinedFor; }

  // This host decides no more.
  void rest();

 private:
  struct Search {
    Instant since;                // that one has been going on
    std::vector<GuestId> sought;  // whose records were asked for
    Instant records_from;         // read since
    Instant next_look;
  };
  struct RoomCheck {
    Instant read_from;  // the ward's records are to be read since
    bool done{false};
    bool lacks_room{false};
  };
  bool take(DomainId ward, const Decision& word, const Board& theirs, OwnCell<Decision>& cell,
            Turn& turn) const;
  void bid(DomainId ward, const Decision& word, OtherDomain& seen, OwnCell<Decision>& cell,
           const FindRoom& room, Instant now);

  DomainId own_;
  const Board& board_;
  const Given& given_;
  std::uint32_t bids_made_{0};  // never begins anew: a lock version may be this host's twice
  std::optional<Instant> awaiting_since_;
  std::map<DomainId, Search> searches_;
  std::map<DomainId, RoomCheck> room_checks_;
  std::map<GuestId, Instant> declined_;  // until then
};

// `said` has room for one more guest that is taken from that domain.
bool lists_more(DomainId ward, const Decision& word, const Decision& said);

// The record of a guest that was given away, as its domain had it; nullptr: not read, or gone.
const Claim* record_of(const Board& board, const CededGuest& ceded);

}  // namespace wardom::core
