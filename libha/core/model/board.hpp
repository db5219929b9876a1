// The board: this host's newest knowledge of every member's decision, ballot and table cells, and
// what follows from them about the lock and about guests. Knowledge only; nothing here decides. One
// thread.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/base/by_host.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/inputs.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

template <class Record>
struct Kept {
  Record record;
  CellHealth health{CellHealth::unreadable};
  Incarnation writer;
  Sequence sequence;
  std::optional<Instant> read_issued;  // issue of the newest completed read
  std::string error;
  Level level{kFirstLevel};  // of what stands there
  Sequence promised;  // the newest write that its owner says was acknowledged
  // The cell can be relied upon: what stands there is known.
  bool known() const { return health == CellHealth::valid || health == CellHealth::empty; }
  // An acknowledged write cannot be read (yet): what it says is unknown.
  bool behind() const { return sequence < promised; }
  bool in_doubt() const { return !known() || behind(); }
};

// One host's entry about a guest.
struct Claim {
  HostId host;
  const GuestEntry* entry{nullptr};
};

// Where the record of a guest stands: in whose table, and by which generation there.
struct Origin {
  HostId host;
  Generation generation;
};

// An assignment and the decider in whose cell it stands.
struct Standing {
  HostId decider;
  const Assignment* assignment{nullptr};
};

struct GuestFacts {
  std::vector<Claim> claims;         // every entry, of any phase, in host order
  std::vector<Standing> standing;    // the word of the leading decider: at most one
  Generation top;                    // highest generation seen anywhere
  // Whose guest it is: the highest generation among those who have it or gave it up, the active
  // one first. A refusal says only "not here": it counts where there is nothing else; and so does
  // what is on its way to a host: the one that it comes from knows it better until it is held.
  // A tombstone takes its generation by itself: who was assigned the same one meanwhile goes first.
  const Claim* newest() const;
  // What is known of it: the newest that a host has recorded which had it. Where none had, the
  // newest claim.
  const Claim* record() const;
  // The word of who sends what is on its way to a host (claimed_incoming), maybe under a later
  // claim or tombstone that it made since; nullptr: it is gone.
  const Claim* comes_from(const Claim& incoming) const;
};

// The domain lock as the ballot cells show it: the highest version that is known to be decided.
struct LockWord {
  LockVersion version;   // 0: nobody ever owned the lock
  LockValue value;
  bool released{false};  // by its owner's own word
  // Two cells name different owners for this version: the volume is not to be trusted.
  bool conflict{false};
};

// Whose decisions count: the owner's of the highest version. What it wrote under an earlier one,
// and what another life of the same host wrote, does not.
struct Lead {
  LockVersion version;
  HostId host;  // kNoHost: nobody owns the lock
};

class Board {
 public:
  explicit Board(std::vector<HostId> members);

  // Up to this size everybody reads the cells of all members (member/read_scope.hpp).
  static constexpr std::size_t kSmallDomain = 8;
  bool is_large() const { return members_.size() > kSmallDomain; }

  // Asks for the cell to be read by a read that is issued from now on.
  void want_decision(HostId host) { wanted_.insert({Region::decision, host.value}); }
  // Of another domain's decider only the verdicts count: incarnations are nobody's of a domain.
  void set_domain(DomainId domain) { domain_ = domain; }
  void want_table(HostId host) { wanted_.insert({Region::table, host.value}); }
  void want_ballots();
  void want(const Cell& cell) { wanted_.insert(cell); }
  void want_words();  // decisions and ballots
  void want_all();
  bool wants() const { return !wanted_.empty(); }
  // In this order: decisions, ballots, tables. Who reads so learns of no decision that has been
  // overtaken without learning of the new owner.
  // At most so many at a time: the keeper has a time limit for one request.
  static constexpr std::size_t kReadAtMost = 64;
  std::vector<Cell> take_wanted();
  void on_read(const CellSeen& cell, Instant issued);
  // This very write of a decision or a table is known: on_read() does without its content.
  bool has_content(const CellSeen& cell) const;
  // A member's beat names the newest acknowledged writes of its cells: what is behind is read, and
  // cannot be relied upon until it has been.
  void promise(HostId host, Sequence decision, Sequence ballot, Sequence table);
  // The members that write their heartbeats to another copy of the volume, each with its newest
  // boot. Until that is proved over, its cells here may be outdated. true: that is news.
  bool set_on_other_copy(std::map<HostId, Incarnation> members);
  // The first of them that is not proved dead; kNoHost: none.
  HostId on_other_copy() const;
  // A life's own word, told by its beats, that it never acts under `version` again: as good as
  // RELEASED, should it own that version.
  void on_given_up(const Owner& life, LockVersion version);

  const Kept<Decision>& decision(HostId host) const;
  const Kept<HostTable>& table(HostId host) const;
  const Kept<Ballot>& ballot(HostId host) const;
  // Where the members' ballot cells of this domain lie (VolumeReady).
  void set_ballot_base(std::uint32_t base);
  Cell ballot_cell(HostId host) const { return {Region::ballot, ballot_base_ + host.value}; }
  // Every host whose cells count: the members, and the newest directory, in which a host stands
  // that wardom.toml names no more for as long as it may have a guest.
  const std::vector<HostId>& proposers() const { return proposers_; }
  // The retired hosts whose tables count beside theirs.
  const std::set<HostId>& archives() const { return archives_; }
  // Both, by id.
  const std::set<HostId>& recorders() const { return recorders_; }
  // The record that holds of each retired host. Once seen it is kept, as a verdict is.
  const std::map<HostId, Retirement>& retirements() const { return retirements_; }
  // An entry in that host's table which its removal from the domain has ended for good.
  bool is_void(HostId host, const GuestEntry& entry) const;
  const LockWord& lock() const { return lock_; }
  // The newest directory names it: whoever decides next reads its cells, whatever his wardom.toml
  // says. Only such a host is given guests.
  bool in_directory(HostId host) const;
  // An acknowledged write of the own ballot cell: it counts before it is read back, and reads that
  // were issued before `now` say nothing any more.
  void wrote_ballot(HostId self, const Ballot& ballot, Sequence sequence, Instant now);
  const std::vector<HostId>& members() const { return members_; }
  // The highest one that a decision of this domain was read in, by this daemon.
  Level level() const { return level_; }
  // The lowest one that any cell was read in that says something, or `most`.
  Level oldest_level(Level most) const;
  bool has(HostId host) const;  // a member

  // Every cell has been read by a read issued at `since` or later.
  bool read_since(Instant since) const;
  // The same for decisions and ballots alone.
  bool words_read_since(Instant since) const;
  // The ballot cells have all been read, by reads of which the oldest was issued then.
  std::optional<Instant> ballots_read_issued() const;
  // Why the ballot cells do not tell who owns the lock, as a sentence; empty: they do.
  std::string unknown_ballot() const;
  // Each could be read, if perhaps not since its newest write.
  bool ballots_known() const;
  // The first cell that cannot be relied upon, as a sentence; empty: all can.
  std::string unknown_cell() const;
  // The same for tables of other domains whose guests were taken over: these guests wait.
  std::string unknown_source() const;
  // The same for decisions and ballots alone: what others have said, not what they have.
  std::string unknown_word() const;
  Lead lead() const { return {lock_.version, lock_.value.owner.host}; }
  LockVersion highest_version() const { return lock_.version; }
  // The leading decider's cell, once it carries the lead's version; else nullptr: the new owner has
  // decided nothing yet.
  const Decision* leading_decision() const;
  // The newest word on a guest that no living host has: the leading decision's, else its record's.
  const GuestWishes& wishes_of(const GuestEntry& entry) const;
  // The newest version in that entry, or in any other of its guest.
  const Replicas& replicas_of(const GuestEntry& entry) const;
  // The maintenance that the leading decision keeps for a host that could not be told.
  const Maintenance* deferred_maintenance(HostId host) const;
  // That one, or else the one in the host's table.
  std::optional<Maintenance> maintenance(HostId host) const;
  bool in_maintenance(HostId host) const;
  // Under which version and by whom the newest decision was written, whoever leads now.
  Lead newest_decision() const;
  // Grows when what stands on the board has changed.
  std::uint64_t revision() const { return revision_; }
  // The verdict that covers this incarnation: on itself, or on a later boot of the same host, since
  // a machine that was proved off has none of its earlier boots left. Once seen it is kept, also
  // when the cell in which it stood is overwritten.
  const Verdict* verdict_on(HostId host, const Incarnation& incarnation) const {
    const auto* verdict = verdicts_.find(host);
    if (verdict == nullptr) return nullptr;
    const auto& dead = verdict->incarnation;
    return dead == incarnation || dead.number > incarnation.number ? verdict : nullptr;
  }
  // The newest verdict on each host, for the next decider to hand on.
  const ByHost<Verdict>& verdicts() const { return verdicts_; }
  // The record that holds of each host's storage fence, whoever has written it. Once seen it is
  // kept, as a verdict is.
  const ByHost<StorageFence>& fences() const { return fences_; }
  const StorageFence* fence_on(HostId host) const { return fences_.find(host); }
  // The last decider says that this boot is fenced; nullptr: it does not.
  const StorageFence* decided_fence(HostId host, const Incarnation& boot) const;
  // The same, if that fence ends this claim.
  const StorageFence* fence_over(const Claim& claim) const;
  // Definitions that their hosts could not store (unrecorded.hpp).
  void on_unrecorded(const UnrecordedDefinition& told) { announced_[told.definition.guest] = told; }
  // The guest's last one, however old; nullptr: there is none.
  const UnrecordedDefinition* announced(GuestId guest) const;
  // The same, if it is newer than the guest's record.
  const GuestDefinition* unrecorded_definition(GuestId guest) const;
  std::vector<DefinitionStamp> unrecorded_stamps() const;
  bool is_newer_than_record(const DefinitionStamp& stamp) const;
  // The newest that is known of some guest stands in this host's table, or may stand there.
  bool has_last_word(HostId host) const;
  // Of a claim as guests() has it, which may be of a guest that was taken over from another domain.
  Origin origin_of(const Claim& claim) const;
  // The source's entry for a live bid; nullptr: it is not read, or offers the guest no more.
  const GuestEntry* offered_for(const Bid& bid) const;
  // Valid until the next on_read().
  const std::map<GuestId, GuestFacts>& guests() const;

 private:
  void note_verdicts(const Decision& decision);
  void note_fence(const StorageFence& fence);
  void note_retirement(const Retirement& retirement);
  bool keep_ballot(HostId host, const CellSeen& cell, Instant issued);
  LockWord find_lock() const;
  std::string conflict() const;
  void find_proposers();
  void find_recorders();
  void find_sources();
  void lock_changed();
  const Decision* last_said() const;
  std::map<GuestId, GuestFacts> gather() const;
  void add_taken(const Decision& leading, std::map<GuestId, GuestFacts>& all) const;
  void add_ceded(const Decision& leading, std::map<GuestId, GuestFacts>& all) const;

  std::vector<HostId> members_;
  ByHost<Kept<Decision>> decisions_;
  ByHost<Kept<HostTable>> tables_;
  ByHost<Kept<Ballot>> ballots_;
  // Reads in a row that left the newer extent in doubt, and which sequence the other one showed.
  std::map<HostId, Sequence> half_read_;
  DomainId domain_;
  Level level_{kFirstLevel};
  std::uint32_t ballot_base_{0};
  struct OwnBallot {
    HostId host;  // kNoHost: this host has not written its ballot cell yet
    Instant written;
  };
  OwnBallot own_;
  std::map<HostId, Incarnation> on_other_copy_;
  std::map<HostId, std::pair<Owner, LockVersion>> given_up_;  // the newest word of each host
  LockWord lock_;
  std::vector<HostId> proposers_;
  std::set<HostId> sources_;  // of other domains, with guests that were taken over or bid for
  std::map<HostId, Retirement> retirements_;
  std::set<HostId> archives_;
  std::set<HostId> recorders_;
  ByHost<Verdict> verdicts_;
  ByHost<StorageFence> fences_;
  std::set<Cell> wanted_;
  std::uint64_t revision_{1};
  // Gathered anew only after a change: the guests are asked for on every beat.
  mutable std::map<GuestId, GuestFacts> guests_;
  mutable std::deque<GuestEntry> made_;  // entries of these that stand in no table as they are
  mutable std::uint64_t gathered_{0};
  std::map<GuestId, UnrecordedDefinition> announced_;
};

// A verdict covers the incarnation that wrote the claim, or a storage fence ends the claim.
inline bool holder_is_dead(const Board& board, const Claim& claim) {
  return board.verdict_on(claim.host, claim.entry->holder) != nullptr ||
         board.fence_over(claim) != nullptr;
}

// Its holder may still run the guest, and write to whatever the fence does not cover.
inline bool is_only_fenced(const Board& board, const Claim& claim) {
  return is_active(claim.entry->phase) && board.fence_over(claim) != nullptr &&
         board.verdict_on(claim.host, claim.entry->holder) == nullptr;
}

}  // namespace wardom::core
