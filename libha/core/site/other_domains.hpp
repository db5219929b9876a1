// The other domains that this host reads, each from the first need on, and the sessions with their
// power devices. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "libha/core/site/other_domain.hpp"

namespace wardom::core {

struct GuardSettings {
  DomainId own;
  DomainId guardian;                               // of the own domain; 0: none
  std::vector<DomainId> wards;                     // whose guardian the own domain is
  std::map<DomainId, std::vector<HostId>> others;  // all other domains' hosts, each sorted by id
  bool outdated_record_waits{false};               // as in Placing
  OtherDevices devices{};                          // of the wards' and the guardian's hosts
};

class OtherDomains {
 public:
  // evidence, board: of the own domain.
  OtherDomains(GuardSettings settings, const Evidence& evidence, const Board& board)
      : settings_(std::move(settings)), evidence_(evidence), board_(board) {}

  const GuardSettings& settings() const { return settings_; }
  // Of a host of another domain; none: it is of this one, or unknown.
  std::optional<DomainId> domain_of(HostId host) const;
  // nullptr: wardom.toml has no such other domain.
  OtherDomain* open(DomainId domain, Instant now);
  // nullptr: it is not open.
  const OtherDomain* find(DomainId domain) const;
  OtherDomain* find(DomainId domain);
  bool empty() const { return open_.empty(); }
  // What is known of their silence is timed anew when they are opened again.
  void close_all();
  // The same for the sessions with their devices alone.
  void end_sessions();

  void on_ready(const VolumeReady& ready);
  void on_stall(Instant now, Duration length);
  // As OtherDomain's.
  void on_observer(bool asked, Instant now);
  // These three return false for what was not asked for here.
  bool on_read(const CellsRead& read, Instant now);
  bool on_power(const PowerSeen& answer, Instant now);
  bool on_outlets(const OutletAnswer& answer, Instant now);
  void on_bmc_guid(HostId host, const Bits128& guid);

  // Its devices are read in this turn, if it is silent.
  void need_proof(DomainId domain) { needs_proof_.insert(domain); }
  // At the end of every tick, since there may be sessions to close. Returns when it is due again.
  Instant poll_power(Turn& turn);

  // The newest format level up to `most` that the guardian and the wards read. While this host
  // decides, and the domain's level may rise.
  Level level_of_neighbours(Level most, Turn& turn);
  // Names who keeps the domain at that level.
  void add_level_problems(Level level, std::vector<Problem>& list) const;

 private:
  const GuardSettings settings_;
  const Evidence& evidence_;
  const Board& board_;
  VolumeReady me_;
  std::map<DomainId, OtherDomain> open_;
  std::set<DomainId> needs_proof_;
  std::set<HostId> sessions_;        // with their BMCs
  std::set<HostId> ended_sessions_;  // to be closed, so that the next ones tell their GUIDs
  std::map<DomainId, OtherDomain::Reader> older_;
  Instant next_level_check_{Instant::never()};
};

}  // namespace wardom::core
