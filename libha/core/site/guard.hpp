// What becomes of a domain's guests once all its hosts are dead: the domain that guards it takes
// them over, and its own hosts, should they come back, leave them there (models.md, "A
// dead domain"; decisions/0027). Both sides, as the decider of either domain acts them out. One
// thread, pure.
//
// Each side writes its own decision first and reads the other's after that, so at least one of two
// that meet sees the other. The guardian asks for the guests, looks whether anybody of
// their domain is back, and only then says that they are its own. A decider that comes after such a
// death takes its domain's lock, and then waits for the guardian's last word.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/site/overflow.hpp"
#include "libha/core/site/ward_replies.hpp"

namespace wardom::core {

struct GuardSettings {
  DomainId own;
  DomainId guardian;                            // of the own domain; 0: none
  std::vector<DomainId> wards;                  // whose guardian the own domain is
  std::map<DomainId, std::vector<HostId>> others;  // all other domains' hosts, each sorted by id
  bool outdated_record_waits{false};            // as in Placing
  OtherDevices devices{};                       // of the wards' and the guardian's hosts
};

class Guard {
 public:
  // evidence, board, given: of the own domain.
  Guard(GuardSettings settings, const Evidence& evidence, const Board& board, const Given& given)
      : settings_(std::move(settings)),
        evidence_(evidence),
        board_(board),
        overflow_(settings_.own, board, given) {}

  void on_ready(const VolumeReady& ready);
  void on_stall(Instant now, Duration length);
  // This host stops deciding. Where a stall is the cause, what it has timed of other domains is
  // kept for as long as it may resume under the same lock version.
  void pause(Instant now);
  void wait_to_resume(Instant now);
  bool on_read(const CellsRead& read, Instant now);  // false: not asked for here
  // These come to every host. false: it is repeated, or from no other domain, and gets no reply.
  bool on_request(const WardRequest& request, Instant now);
  bool on_power(const PowerSeen& answer, Instant now);  // false: not asked for here
  bool on_outlets(const OutletAnswer& answer, Instant now);
  void on_bmc_guid(HostId host, const Bits128& guid);
  // At the end of every tick, also if this host decides no more: it has sessions to close.
  void poll_power(Turn& turn);
  // The newest format level up to `most` that the guardian and the wards read. While this host
  // decides, and the domain's level may rise.
  Level level_of_neighbours(Level most, Turn& turn);

  // At each look around; able: this host may act now.
  void note_company(bool able, Instant now);
  // All hosts may have been dead since the last decision, so that its guardian may have acted.
  bool may_have_missed(const Lead& last) const { return company_ != last.version; }
  // While this host decides. armed: the domain acts; unplaced: guests that found no place here.
  void tick(OwnCell<Decision>& cell, bool armed, std::set<GuestId> unplaced, const FindRoom& room,
            Turn& turn);
  // The guardian has room for one of those that were offered last.
  bool has_bid(const Decision& said) const;
  // As Overflow::give().
  void offer(OwnCell<Decision>& cell, std::vector<GuestId> unplaced, bool certain, Turn& turn);
  // That host is of a ward, whose leases this host would see expire.
  bool can_time(HostId host, Instant now) const;
  // It decides no more: what it knows of others' silence is timed anew when it does.
  void rest();
  // A turn begins: what is waited for says anew when.
  void begin_turn() { next_ = Instant::never(); }
  Instant next_deadline() const { return next_; }
  DomainId guardian() const { return settings_.guardian; }

  // Of a host of another domain; none: it is of this one, or unknown.
  std::optional<DomainId> domain_of(HostId host) const;
  // Answers `host confirm-dead` about such a host, while this one decides.
  void confirm_dead(const OperatorAsk& command, bool armed, Turn& turn);

  // What it waits for, while this host decides. said: its own decision.
  void add_problems(const Decision& said, std::vector<Problem>& list) const;

 private:
  // A domain that is watched.
  struct Ward {
    std::optional<Instant> reads_from;  // all is to be read anew since
    bool told{false};                   // that it is dead
    bool seen_to{false};                // nothing is left to be taken over until a host of it lives
    std::optional<Problem> obstacle;    // its guests are not taken over, though it is dead
    bool overrides_disarm{false};       // a person has asked for the takeover all the same
    std::vector<std::string> outdated;  // the guests that are left there for their records
    bool overrides_outdated{false};     // a person has asked for these too
  };

  OtherDomain* other(DomainId domain, Instant now);
  Instant drained_at(const OtherDomain& seen, Instant now) const;
  Generation counted_here(const TakenGuest& taken) const;
  void look_back(OwnCell<Decision>& cell, Turn& turn);
  const OtherDomain* known(DomainId domain) const;
  void watch(DomainId domain, OwnCell<Decision>& cell, bool armed, const FindRoom& room,
             Turn& turn);
  void ask(DomainId domain, Ward& ward, OtherDomain& seen, OwnCell<Decision>& cell, Turn& turn);
  void take(Ward& ward, OtherDomain& seen, OwnCell<Decision>& cell, std::size_t at, Turn& turn);
  const Claim* given_in_vain(GuestId guest, const OtherDomain& seen,
                             const std::vector<Takeover>& standing) const;
  std::vector<TakenGuest> lost_guests(const OtherDomain& seen,
                                      const std::vector<Takeover>& standing) const;
  std::vector<TakenGuest> guests_to_take(Ward& ward, const OtherDomain& seen,
                                         const std::vector<Takeover>& standing) const;
  void settle_taken(DomainId domain, OtherDomain& seen, OwnCell<Decision>& cell, Instant now);
  void settle_ceded(DomainId domain, OwnCell<Decision>& cell, Turn& turn);
  void add_ceded_problems(const Decision& said, std::vector<Problem>& list) const;
  void wake_at(Instant at) { next_ = std::min(next_, at); }

  GuardSettings settings_;
  const Evidence& evidence_;
  const Board& board_;
  Overflow overflow_;
  VolumeReady me_;
  // The newest lock version whose owner was able to act while this host was, with no break in this
  // host's use of the volume since: not all can have been dead from then on.
  LockVersion company_;
  std::map<DomainId, OtherDomain> others_;  // that were looked at
  std::map<DomainId, Ward> wards_;
  struct LookBack {
    Instant began;
    Instant since;
    bool asked{false};
  };
  std::optional<LookBack> look_back_;
  RequestFilter requests_;
  std::optional<Instant> asked_at_;    // when wards_must_ask() last held
  HostId left_out_by_;                 // if it has not for long
  std::set<DomainId> needs_proof_;     // as of this turn
  std::set<HostId> sessions_;          // with other domains' BMCs
  std::set<HostId> ended_sessions_;    // to be closed, so that the next ones tell their GUIDs
  std::map<DomainId, OtherDomain::Reader> older_;  // who keeps the format level from rising
  std::set<GuestId> unplaced_;  // as of this turn
  std::map<GuestId, Instant> gone_since_;  // to another domain, as both say
  Instant next_{Instant::never()};
};

}  // namespace wardom::core
