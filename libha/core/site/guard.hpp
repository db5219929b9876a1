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

#include "libha/core/site/other_domains.hpp"
#include "libha/core/site/overflow.hpp"
#include "libha/core/site/ward_replies.hpp"

namespace wardom::core {

class Guard {
 public:
  // evidence, board: of the own domain.
  Guard(OtherDomains& others, Overflow& overflow, const Evidence& evidence, const Board& board)
      : settings_(others.settings()),
        others_(others),
        evidence_(evidence),
        board_(board),
        overflow_(overflow) {}

  void on_ready(const VolumeReady& ready);
  // This host stops deciding. Where a stall is the cause, what it has timed of other domains is
  // kept for as long as it may resume under the same lock version.
  void pause(Instant now);
  void wait_to_resume(Instant now);
  // It comes to every host. false: it is repeated, or from no other domain, and gets no reply.
  bool on_request(const WardRequest& request, Instant now);
  // As OtherDomains::poll_power(), also if this host decides no more.
  void poll_power(Turn& turn) { wake_at(others_.poll_power(turn)); }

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
  // That host is of a ward, whose leases this host would see expire and for a guest of which this
  // domain has room.
  bool could_take_over(HostId host, Instant now) const;
  // It decides no more: what it knows of others' silence is timed anew when it does.
  void rest();
  // A turn begins: what is waited for says anew when.
  void begin_turn() { next_ = Instant::never(); }
  Instant next_deadline() const { return next_; }
  DomainId guardian() const { return settings_.guardian; }

  // Answers `host confirm-dead` about a host of another domain, while this one decides.
  void confirm_dead(const OperatorAsk& command, bool armed, Turn& turn);

  // What it waits for, while this host decides. said: its own decision.
  void add_problems(const Decision& said, std::vector<Problem>& list) const;
  // Wards whose guests live by this domain's grants.
  void add_grant_problems(std::vector<Problem>& list, Instant now) const;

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

  void forget_wards();
  Instant drained_at(const OtherDomain& seen, Instant now) const;
  Generation counted_here(const TakenGuest& taken) const;
  void look_back(OwnCell<Decision>& cell, Turn& turn);
  void watch(DomainId domain, OwnCell<Decision>& cell, bool armed, const FindRoom& room,
             Turn& turn);
  void record_changes(const OtherDomain& seen, OwnCell<Decision>& cell);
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

  const GuardSettings& settings_;
  OtherDomains& others_;
  const Evidence& evidence_;
  const Board& board_;
  Overflow& overflow_;
  VolumeReady me_;
  // The newest lock version whose owner was able to act while this host was, with no break in this
  // host's use of the volume since: not all can have been dead from then on.
  LockVersion company_;
  std::map<DomainId, Ward> wards_;
  struct LookBack {
    Instant began;
    Instant since;
    bool asked{false};
  };
  std::optional<LookBack> look_back_;
  RequestFilter requests_;
  WardChanges changes_;
  std::map<DomainId, Instant> granted_at_;
  std::optional<Instant> asked_at_;    // when wards_must_ask() last held
  HostId left_out_by_;                 // if it has not for long
  std::set<GuestId> unplaced_;  // as of this turn
  std::map<GuestId, Instant> gone_since_;  // to another domain, as both say
  Instant next_{Instant::never()};
};

}  // namespace wardom::core
