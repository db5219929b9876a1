// Tells the core which of this host's guests wait for their disks, and the other hosts which stores
// this one reaches (docs/internals/decisions/0080). The loop's thread.
//
// A host probes the stores of its own guests. It probes those of another host's guest only while
// that host misses one of them or lacks the state volume, so such an answer is never older than the
// fault.
#pragma once

#include <functional>
#include <future>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/member/member.hpp"
#include "libha/features/guests/probes/store_monitor.hpp"

namespace wardom::daemon {

class StallWatch {
 public:
  static constexpr Duration kPollInterval = std::chrono::milliseconds{250};
  // While the core waits for a probe.
  static constexpr Duration kHurriedPollInterval = std::chrono::milliseconds{20};

  // `answered_file`: for the next daemon of this boot, the watched stores that have answered.
  StallWatch(needs::Site site, const core::FailurePolicy& policy, std::string answered_file,
             std::function<void(core::DisksWaiting)> report);

  // These are watched until the own table is read.
  void recall(const std::vector<GuestEntry>& guests);
  void poll(const core::Member& member, Instant now);

  [[nodiscard]] const core::DisksWaiting& waiting() const { return waiting_; }
  // The core waits to hear whether the stores of a guest that has ended answer.
  [[nodiscard]] bool owes_probe(const core::Member& member) const;
  // For HostTable::missing: the needs whose stores do not answer.
  [[nodiscard]] std::set<std::string> lost_needs(Instant now) const;
  // For HostTable::offers: need::kReaches.
  [[nodiscard]] std::vector<std::string> offers(Instant now) const;
  void add_problems(HostId self, std::vector<core::Problem>& problems) const;

 private:
  void choose_guests(const core::Member& member, Instant now);
  void take(GuestStores found, Instant now);
  [[nodiscard]] core::DisksWaiting find_waits(const core::Member& member,
                                              const StoreMonitor::Connections& connections,
                                              Instant now) const;
  void store_answered();
  void follow_ends(const core::Member& member, Instant now);
  [[nodiscard]] bool has_answered(GuestId guest, Instant since) const;
  [[nodiscard]] bool peers_guests_would_wait(Instant now) const;
  [[nodiscard]] bool is_awaited(const GuestStore& store) const;

  const needs::Site site_;
  const Duration missing_after_;
  const std::function<void(core::DisksWaiting)> report_;
  const std::string answered_file_;
  std::set<std::string> answered_;      // as in that file
  std::uint64_t revision_{0};           // of the board, when the guests were chosen
  std::map<GuestId, std::string> xml_;  // of all guests whose stores are watched
  std::set<GuestId> asked_;             // other hosts' guests that wait there
  std::set<GuestId> held_;              // by this host
  std::set<GuestId> parting_;           // own guests that are being stopped or given up
  std::map<GuestId, Instant> ended_;    // Member::ended_guests()
  std::set<GuestId> incomplete_;        // as in GuestStores
  std::set<GuestId> without_probe_;     // likewise
  std::set<GuestId> searched_;          // their stores have monitors
  std::set<GuestId> searching_;
  // Held guests that have run, until their stores have answered since their end.
  std::map<GuestId, Instant> undrained_;
  // The running guests of other hosts that lack the state volume.
  std::map<HostId, std::set<GuestId>> of_lone_hosts_;
  std::future<GuestStores> search_;
  Instant next_search_{};
  std::map<std::string, StoreMonitor> monitors_;  // by the store's name
  core::DisksWaiting waiting_;
  Instant reported_{};
};

}  // namespace wardom::daemon
