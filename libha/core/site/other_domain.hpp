// Another detection domain, as this host reads it on the state volume: whether any of its hosts may
// live, and what its deciders have said. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"
#include "libha/core/site/other_power.hpp"

namespace wardom::core {

// How often the slots of a domain that is watched are read.
inline constexpr Duration kWatchInterval = std::chrono::seconds{1};
// And its decisions, while something is to follow from them.
inline constexpr Duration kWordsInterval = std::chrono::seconds{2};

class OtherDomain {
 public:
  // hosts: as wardom.toml names them, sorted by id.
  OtherDomain(DomainId domain, const std::vector<HostId>& hosts, const OtherDevices& devices,
              DomainId observer, const Timing& timing, const VolumeReady& volume);
  OtherDomain(const OtherDomain&) = delete;
  OtherDomain& operator=(const OtherDomain&) = delete;

  // Reads what the board wants and, where that is `watched`, its slots.
  void read(bool watched, Turn& turn);
  // Everything is to be read anew, slots at once.
  void look_again();
  // Has its decisions read anew, once in a while: when that is due again.
  Instant poll_words(Instant now, Duration interval = kWordsInterval);
  bool on_read(const CellsRead& read, Instant now);  // false: not asked for here
  void on_stall(Instant now, Duration length);
  // fit: as Evidence::on_observer, of this host. asked: as wards_must_ask().
  void on_observer(bool fit, bool asked, Instant now);
  // Its sender lives. If it is for a grant, the silence of all is timed anew.
  void on_request(const WardRequest& request, Instant now);
  // As OtherPower's, while a proof is missing.
  Instant poll_power(std::set<HostId>& sessions, Turn& turn);
  bool on_power(const PowerSeen& answer, Instant now);
  bool on_outlets(const OutletAnswer& answer, Instant now);
  void on_bmc_guid(HostId host, const Bits128& guid) { evidence_.on_bmc_guid(host, guid); }
  // Takes a person's confirmation that a host is off. Returns why not; none: it counts, until that
  // host writes its slot again.
  std::optional<std::string> confirm_dead(const OperatorAsk& command, Instant now);

  DomainId domain() const { return domain_; }
  const Board& board() const { return board_; }
  Board& board() { return board_; }
  // Why some host of it may live, as a clause; empty: each has left, or is proved dead. As of the
  // newest read of the slots, which was issued then.
  const std::string& life() const { return life_; }
  bool lives() const { return lives_; }  // some slot has grown lately
  bool silent() const { return silent_; }  // every slot that can be read stands still
  // Its slots were read a moment ago, and not all stood still.
  bool may_live(Instant now) const;
  // While it is silent: the problems that name each host that is not known to be dead.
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
  // For how long after that a write of theirs may land. late: L_late.
  Duration write_delay(Duration late) const;
  // This host would prove each of its hosts dead, if they fell silent.
  bool leases_can_expire(Instant now) const;
  // The newest format level up to `most` that all its hosts read, also those that are down, and a
  // host that reads no newer one. nullopt: its slots have not been read yet.
  struct Reader {
    Level level;
    HostId host;
  };
  std::optional<Reader> oldest_reader(Level most) const;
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
  std::string sign_of_life(Instant now) const;
  HostId heard_host(Instant now) const;
  void note_powered_off(Instant now);
  bool is_powered_off(HostId host) const;
  std::optional<Problem> unknown_host(HostId host) const;
  bool is_gone(HostId host, Instant now) const;
  Problem awaited_problem(const std::vector<HostId>& hosts, Instant now) const;
  bool stranger_may_have_guests(HostId host) const;
  void begin_anew(std::string why);

  DomainId domain_;
  Timing timing_;
  Evidence evidence_;
  Board board_;
  OtherPower power_;
  // The last write of each slot whose host was proved to be off after it.
  std::map<HostId, std::pair<Incarnation, Sequence>> powered_off_;
  struct Heard {
    HostId host;
    Instant at;
  };
  std::optional<Heard> granted_;  // the newest request for a grant
  std::optional<Heard> heard_;    // and that of any kind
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
