// What the source of a migration knows of a target in another domain (decision 0094): the replies
// of that domain's decider, and the target's record of its copy. Migrator decides by it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "libha/core/guests/own_table.hpp"
#include "libha/core/site/other_domains.hpp"

namespace wardom::core {

struct ForeignTarget {
  const IncomingCopy* copy{nullptr};  // nullptr: it has none for that offer, or is not read
  bool read{false};
  bool dead{false};
  bool may_send{false};
  bool all_silent{false};  // so nobody there is left to prove it dead
  bool is(IncomingCopy::State state) const { return copy != nullptr && copy->state == state; }
};

class ForeignTargets {
 public:
  enum class Stage : std::uint8_t { offered, sending, sent, withdrawn };

  ForeignTargets(const Evidence& evidence, const OwnTable& table, GuardSettings site)
      : table_(table), others_(std::move(site), evidence, table.board()) {}

  void on_ready(const VolumeReady& ready) { others_.on_ready(ready); }
  bool on_read(const CellsRead& read, Instant now) { return others_.on_read(read, now); }
  void on_reply(const ArrivalReply& reply, Instant now);
  // Is asked again for some seconds.
  void ask(const AskForArrival& question, Instant now);
  // In every tick, for as long as that offer matters.
  void follow(GuestId guest, const HandOver& offer, Stage stage, Instant now);
  // After all who follow an offer.
  void tick(Turn& turn);

  std::optional<DomainId> domain_of(HostId host) const { return others_.domain_of(host); }
  bool contains(HostId host) const { return domain_of(host).has_value(); }
  // Valid until the next input.
  ForeignTarget find(GuestId guest, const HandOver& offer) const;
  // Why the guest must not be sent, by what its target's decider says or leaves unsaid; empty:
  // nothing speaks against it.
  std::string objection(GuestId guest, const HandOver& offer, Instant now) const;
  // The newest one to the question that ask() was given last; nullptr: none yet.
  const ArrivalReply* reply(GuestId guest) const;
  void add_authorities(std::set<std::string>& authorities) const;
  Instant next_deadline() const { return next_; }

 private:
  struct Exchange {
    HostId target;
    ArrivalRequest::Kind kind;
    Instant since;
    Instant ask_at;
    Instant replied_at;  // or `since`
    std::optional<ArrivalReply> reply{};
  };
  struct Followed {
    Exchange exchange;
    Stage stage;
    Instant stage_since;
    Instant read_at;
    Instant waited_at;  // when it last waited for a budget there, or began
    bool renewed{true};
  };

  const Followed* followed(GuestId guest, const HandOver& offer) const;
  void send(GuestId guest, Exchange& exchange, Turn& turn);
  void read_target(Followed& one, Turn& turn);

  const OwnTable& table_;
  OtherDomains others_;
  std::map<GuestId, Exchange> questions_;
  std::map<std::pair<GuestId, Generation>, Followed> offers_;
  Instant last_request_;
  Instant next_{Instant::never()};
};

}  // namespace wardom::core
