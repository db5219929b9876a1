// What this host's slot declares about its quorum-device vote: the lowest lock version under which
// a vote of this host may still count, or 0 for none. The declaration is written before a vote is
// cast and covers it until it is withdrawn (quorum_vote.hpp). One thread, pure.
#pragma once

#include <algorithm>
#include <optional>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::core {

class VoteDeclaration {
 public:
  // longest_vote: how long a vote of an earlier daemon on this host may count.
  explicit VoteDeclaration(Duration longest_vote) : lasts_(longest_vote) {}

  void on_device(Duration vote_lasts) { lasts_ = std::max(lasts_, vote_lasts); }
  // forgotten: corosync has dropped the vote with the device.
  void on_device_lost(bool forgotten);
  // A vote was ordered: "yes" under a version, or "no".
  void on_cast(Ticket ticket, LockVersion under, Duration vote_lasts, Instant now);
  void on_not_cast(Ticket ticket);
  // corosync has accepted the vote with this ticket.
  void on_taken(Ticket ticket);
  // A heartbeat with this declaration was acknowledged.
  void on_stored(LockVersion under, Instant now);
  void on_volume_lost() { stored_.reset(); }

  // Without a device only time withdraws a vote; with one, the next vote does.
  void expire(bool has_device, Instant now);
  // intends: this host is to vote under `version`.
  void update(bool intends, LockVersion version);

  // What the slot is to declare; nullopt: what an earlier daemon has left there.
  std::optional<LockVersion> wanted() const { return wanted_; }
  bool is_stored(LockVersion under) const { return stored_ && stored_->under == under; }
  // Since when the slot has declared that this host may vote under `version`; nullopt: it does not.
  std::optional<Instant> covers_since(LockVersion version) const;
  // on_taken() with this ticket may change the declaration.
  bool awaits(Ticket ticket) const { return first_no_.has_value() || raises(ticket); }
  // How long a vote of this host may count.
  Duration lasts() const { return lasts_; }
  // Of the last ordered vote; 0: it was "no".
  LockVersion cast_under() const { return cast_under_; }

 private:
  struct Stored {
    LockVersion under;
    Instant since;
  };
  struct Run {  // consecutive "yes" votes under one version
    Ticket first;
    LockVersion under;
  };

  bool raises(Ticket taken) const;

  std::optional<LockVersion> wanted_;
  std::optional<Stored> stored_;
  bool withdrawn_{false};               // no vote of this daemon or an earlier one can count
  std::optional<Instant> counts_from_;  // the last "yes", or else the first tick
  Duration lasts_;                      // how long that vote may count
  std::optional<Run> run_;              // the newest votes, none of them withdrawn
  std::optional<Ticket> first_no_;      // the first "no" after the last "yes"
  LockVersion cast_under_;
};

}  // namespace wardom::core
