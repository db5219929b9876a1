// Two hosts have no majority, so one has to outlast the other's boot alone (decision 0086). A grant
// from a host that lacks the volume itself is a *long grant*: its giver does not time the asker's
// silence for the boot timeout. Nor does any host after its boot, so an off reading is one too.
//
// The asker drops a long grant when it hears its giver with the volume. The giver is free once the
// asker has echoed such a beat.
#pragma once

#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"

namespace wardom::core {

class LongGrants {
 public:
  LongGrants(const MemberSettings& settings, Evidence& evidence)
      : settings_(settings), evidence_(evidence) {}

  // Before any silence is timed. Only the first call counts.
  void start(Instant now);
  void recall(const BootJournal& journal, Instant now);
  void write(BootJournal& journal) const;

  // Every beat that the evidence has taken, and so may be echoed.
  void on_beat(const Beat& beat, Instant now);
  // An own beat is about to leave with these words.
  void on_sending(const Beat& beat, const std::vector<BeatWord>& words, Instant now);

  // The other host, if the lock's directory has two; else kNoHost.
  HostId partner() const;
  // That host has granted the request of that time, or read off then.
  void take(HostId from, Instant at);
  // Until when the partner times no silence of this host.
  std::optional<Instant> lasts_until() const;

 private:
  bool stands() const;
  void note_taken(HostId from, Instant at);
  void promise(HostId to, Instant now);

  const MemberSettings& settings_;
  Evidence& evidence_;
  bool started_{false};
  Instant lacked_volume_at_;  // by the own beats
  Instant dropped_at_;        // no earlier request or reading counts
  HostId taken_from_;
  Instant taken_at_;
  Incarnation taken_in_;  // of the giver
  bool bmc_was_doubted_{false};
};

}  // namespace wardom::core
