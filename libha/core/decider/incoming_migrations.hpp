// The decider's part in a migration from another domain (decision 0094). It tells the source
// whether a host here would take the guest, bids for a migration that has begun, and takes the
// guest once its domain has ceded it to that bid.
//
// The write that takes the guest also assigns it to the target, so that claim is the first one
// here. No other assignment ever resumes the copy. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "libha/core/decider/assignments.hpp"
#include "libha/core/migration/planner.hpp"
#include "libha/core/site/other_domains.hpp"
#include "libha/core/site/overflow.hpp"
#include "libha/core/site/ward_replies.hpp"

namespace wardom::core {

class IncomingMigrations {
 public:
  IncomingMigrations(const Evidence& evidence, const Board& board, OwnCell<Decision>& cell,
                     const Liveness& liveness, const Capacity& capacity, Assignments& assignments,
                     OtherDomains& others, Overflow& overflow, MigrationPolicy policy)
      : evidence_(evidence),
        board_(board),
        cell_(cell),
        liveness_(liveness),
        assignments_(assignments),
        others_(others),
        overflow_(overflow),
        planner_(evidence, board, capacity, std::move(policy)) {}

  void on_ready(const VolumeReady& ready) {
    filter_ = {};  // on another volume the incarnations are numbered anew
    late_writes_ = ready.late_writes;
  }
  // This host has begun to decide.
  void on_takeover() {
    questions_.clear();
    bids_.clear();
  }
  // These two while this host decides. tick() returns when it is due again.
  void on_request(const ArrivalRequest& request, Instant now);
  Instant tick(Turn& turn);

 private:
  struct Question {
    ArrivalRequest request;
    Instant since;  // it is answered by reads from then on
  };
  struct OpenBid {
    Instant confirmed;              // that its migration goes on
    std::optional<Instant> sent{};  // as its source says
  };

  // false: the records are not read yet.
  bool answer(const Question& question, OtherDomain& seen, Turn& turn);
  ArrivalReply judge(const ArrivalRequest& request, const HostTable& source,
                     const GuestEntry& guest, Instant now) const;
  std::string objection(const GuestEntry& guest) const;
  // false: it has to wait.
  bool make_bid(const Bid& bid, const Decision& word, Turn& turn);
  // false: the bid is over, and the guest stays its domain's.
  bool follow(const Bid& bid, OpenBid& open, OtherDomain& seen, Turn& turn);
  void take(const Bid& bid, const Decision& word, const CededGuest& ceded, const GuestEntry& sent,
            Turn& turn);
  const Bid* live_bid(GuestId guest) const;

  const Evidence& evidence_;
  const Board& board_;
  OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  Assignments& assignments_;
  OtherDomains& others_;
  Overflow& overflow_;
  const MigrationPlanner planner_;
  Duration late_writes_{};
  RequestFilter filter_;
  std::map<std::pair<GuestId, HostId>, Question> questions_;  // by guest and target
  std::map<GuestId, OpenBid> bids_;
  std::optional<Instant> doubt_since_;  // about a cell of this domain, while a question waits
  Instant next_;
};

}  // namespace wardom::core
