// Another detection domain, as this host reads it on the state volume: whether any of its hosts may
// live, and what its deciders have said. One thread, pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// How often the slots of a domain that is watched are read.
inline constexpr Duration kWatchInterval = std::chrono::seconds{1};
// And its decisions, while something is to follow from them.
inline constexpr Duration kWordsInterval = std::chrono::seconds{2};

class OtherDomain {
 public:
  // hosts: as wardom.toml names them, sorted by id.
  OtherDomain(DomainId domain, const std::vector<HostId>& hosts, const Timing& timing,
              const VolumeReady& volume);

  // Reads what the board wants and, where that is `watched`, its slots.
  void read(bool watched, Turn& turn);
  // Everything is to be read anew, slots at once.
  void look_again();
  // Has its decisions read anew, once in a while: when that is due again.
  Instant poll_words(Instant now, Duration interval = kWordsInterval);
  bool on_read(const CellsRead& read, Instant now);  // false: not asked for here
  void on_stall(Instant now, Duration length);
  // As Evidence::on_observer, of this host.
  void on_observer(bool fit);
  // Takes a person's confirmation that a host is off. Returns why not; none: it counts, until that
  // host writes its slot again.
  std::optional<std::string> confirm_dead(const OperatorAsk& command, Instant now);

  const Board& board() const { return board_; }
  Board& board() { return board_; }
  // Why some host of it may live, as a clause; empty: each has left, or is proved dead. As of the
  // newest read of the slots, which was issued then.
  const std::string& life() const { return life_; }
  bool lives() const { return lives_; }  // some slot has grown lately
  bool silent() const { return silent_; }  // every slot that can be read stands still
  // While it is silent: one problem for each host that is not known to be dead.
  void add_awaited_hosts(std::vector<Problem>& list) const;
  // The arguments of `host confirm-dead` for the first of its hosts that has ever run.
  std::vector<Argument> any_boot() const;
  // The guest's record is outdated; or, with `in_doubt`, it may be.
  bool has_outdated_record(GuestId guest, bool in_doubt) const;
  bool seeks() const { return seeks_; }  // and its decider has guests without a place
  // What its decider has said. The lock was read no earlier, so nobody is known to have followed;
  // nullptr: that is not known.
  const Decision* word() const;
  // Since when each has been gone; none: see life().
  std::optional<Instant> gone() const { return life_.empty() ? gone_ : std::nullopt; }
  std::optional<Instant> slots_issued() const { return slots_issued_; }
  // It was all read since, and can be relied upon.
  bool known_since(Instant since) const;
  bool words_known_since(Instant since) const;

 private:
  struct Reading {
    Ticket ticket;
    Instant issued;
    bool slots{false};
  };
  void judge_slots(Instant now);
  std::optional<Problem> missing_proof(HostId host, Instant now) const;
  bool stranger_may_have_guests(HostId host) const;
  void begin_anew(std::string why);

  DomainId domain_;
  Timing timing_;
  Evidence evidence_;
  Board board_;
  std::optional<Reading> reading_;
  Instant next_slots_{};
  std::optional<Instant> words_polled_;
  std::optional<Instant> slots_issued_;
  std::string life_{"its slots were not read yet"};
  bool lives_{false};
  bool seeks_{false};
  bool silent_{false};
  std::vector<Problem> awaited_;
  Instant next_records_{};  // while hosts are awaited
  std::optional<Instant> gone_;
};

}  // namespace wardom::core
