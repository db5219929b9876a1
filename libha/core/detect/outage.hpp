// How hosts live through an outage of the state volume (models.md, "Ride-out"; decision 0010): a
// grant is a heartbeat seen.
//
// A grant names the directory of the highest DECIDED version that its giver knows, and counts only
// if that is the asker's own: else there may be a judge who was not asked. (Equal versions have
// equal directories. A version that one side has not read yet hinders only if it changed somebody.)
//
// A host that is not sure of the directory, as after a restart of its daemon, names version 0. Its
// requests and grants count under the directory that the asker's heartbeats name, outside of which
// nobody judges it. So does whatever else shows that a host timed no silence at some moment.
//
// A host whose heartbeats are not acknowledged asks every member of the highest directory that is
// not proved dead, heard or not. A member that grants times the asker anew first. Once all have,
// for a request, the keeper may feed until T_F after that request.
// A guarded domain needs its guardian's grant too (member/guardian_grants.hpp).
// So it may after the grants of a majority, for a bounded time (majority.hpp).
// A host with a working volume grants only to beats of format level 4 or later, whose senders stop
// asking where that helps their guests (member/self_fence_policy.hpp).
//
// Pure; one thread. Nothing here lengthens the right to decide or to start guests.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/inputs.hpp"

namespace wardom::core {

// No heartbeat of the last T_F/4 is acknowledged. act_until is t_s + T_F/2 of the newest that is.
inline bool heartbeats_late(const Rights& rights, Duration t_f, Instant now) {
  return rights.act_until != Instant{} && now >= rights.act_until - t_f / 4;
}

class Outage {
 public:
  struct Settings {
    HostId self;
    bool takes_part{false};
    bool grants_always{false};  // also with a working volume: safety must not rest on that
  };
  Outage(Settings settings, const Timing& timing)
      : settings_(settings), window_(timing.feed_window), fresh_(timing.suspect_after) {}

  // A connection to the keeper begins: what an earlier one noted is not known to this one.
  void on_ready(const Incarnation& own);
  void on_stamp(const AskStamp& stamp);
  void on_rights(const Rights& rights, bool ready, Instant now);

  // Whether it grants a request in a beat of that level. Below level 4, only if its own heartbeats
  // are not acknowledged, now or a moment ago.
  bool grants(Instant now, Level asked_in = kFirstLevel) const {
    return settings_.takes_part && now < grants_until_ &&
           (asked_in >= kFourthLevel || settings_.grants_always ||
            (away_at_ && now - *away_at_ <= window_));
  }
  // A member's request came with a beat, and it was timed anew in this turn.
  void granted(const Beat& beat, Instant now);
  std::uint64_t grants_given() const { return grants_given_; }
  // Those that have stopped asking are no grantees any more.
  void forget_old_requests(Instant now);
  std::vector<HostId> grantees() const;
  bool has_grantees() const { return !others_.empty(); }
  void name_grantees(OutageRecord& record, const Evidence& evidence) const;
  // What the next beat says of that to `host`; under: as this host knows it; nullopt: it is
  // not sure.
  void say(BeatWord& word, HostId host, const std::optional<DirectoryWord>& under,
           Instant now) const;

  // What this host itself has to know before it may outlive its window, and whom it must ask.
  struct Asking {
    DirectoryWord under;           // digest 0: it may not ask
    std::vector<HostId> asked;     // all of them have to grant
    std::vector<HostId> unasked;   // of the directory, proved dead
    // Of those asked: they time no silence before that, as when their power was off then.
    std::map<HostId, Instant> off{};
    // The newest request that the guardian has granted; nullopt: the domain has none.
    std::optional<std::uint64_t> by_guardian{};
  };
  // The own request for the next beat; 0: none.
  std::uint64_t request(const Asking& asking) const;
  // A member's beat may carry its grant.
  void on_beat(const Beat& beat, const Asking& asking);
  // The newest own request that all have granted, if that is news.
  std::optional<Instant> complete(const Asking& asking);
  // The same by any grants and by `off`, for a keeper whose heartbeats name this directory.
  std::optional<Instant> by_terms(const Asking& asking);
  // The same for a majority of the directory, this host included.
  std::optional<Instant> by_majority(const Asking& asking);

  // Who has not granted lately, of those who must.
  std::vector<HostId> missing(const Asking& asking, Instant now) const;
  // The keeper asks for grants now.
  bool asks() const { return asks_; }
  // Since when the window has rested on grants; none: it rests on a heartbeat.
  std::optional<Instant> riding_since() const { return riding_since_; }
  // The newest own request that all have granted.
  std::optional<Instant> granted_by_all() const { return std::max(extended_, extended_by_terms_); }
  // When a recent own request was made; nullopt: none has that number.
  std::optional<Instant> stamp_of(std::uint64_t request) const;

 private:
  struct Request {
    Incarnation incarnation;
    std::uint64_t number{0};
    DirectoryWord under;
    Instant at;  // its newest beat's arrival
    Level level;
  };

  // The highest own requests that a member has granted; 0: none.
  struct Granted {
    std::uint64_t any{0};
    std::uint64_t sure{0};  // of the directory
  };
  Granted granted_by(HostId host, const Asking& asking) const;
  std::uint64_t granted_by_guardian(const Asking& asking) const;
  std::uint64_t granted_or_off(HostId host, const Asking& asking) const;

  Settings settings_;
  Duration window_;
  Duration fresh_;
  Incarnation own_;
  std::optional<Instant> away_at_;  // when the own heartbeats were last seen not to be acknowledged
  bool asks_{false};
  // A host that may be proved dead is counted on to grant nothing (majority.hpp).
  Instant grants_until_{Instant::never()};
  std::uint64_t grants_given_{0};
  std::uint64_t grantee_changes_{0};
  std::deque<Instant> stamps_;      // the keeper's last ones, oldest first
  std::map<HostId, Request> others_;
  std::map<HostId, Granted> got_;  // under one directory
  std::uint64_t got_under_{0};
  std::optional<Instant> extended_;
  std::optional<Instant> extended_by_terms_;
  std::optional<Instant> extended_by_majority_;
  std::optional<Instant> riding_since_;
};

// Whether every other proposer would ask this host before it lives through an outage of the volume.
// Who may have left it out, since an earlier boot of it was proved dead, has to have said that it
// knows the present one. Else a member that this host takes in would judge a host that was never
// told to ask it (decision 0010).
bool asked_by_all(const Evidence& evidence, const Board& board);

// By its slot, a former member has left, is proved dead or has never started. It asks nobody then,
// and a later boot of it finds the present boots of the others on the volume.
bool former_member_is_gone(const Evidence& evidence, const Board& board, HostId host);

}  // namespace wardom::core
