// Waves: which of the guests that have found a place start now. A guest that is to start after
// others waits until these are up, or its patience is over; and guests whose disks are in one store
// start so many at a time, since each reads much while it boots. The decider's. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

inline constexpr unsigned kDefaultStoreStarts = 16;
inline constexpr unsigned kMaxStoreStarts = 1000;
inline constexpr Duration kAfterPatienceMax = std::chrono::hours{1};
// A guest that is not up by then burdens its stores no more.
inline constexpr Duration kStartBurdens = std::chrono::minutes{1};

struct WaveSettings {
  std::vector<std::string> stores{};  // folders that hosts share; other disks: by their folder
  // At a time, of one store; 0: any number. Unset: kDefaultStoreStarts, and a guest that is up as
  // soon as it runs is not counted. It has read nothing by then, so the store would gain nothing.
  std::optional<unsigned> store_starts{};
  Duration after_patience{std::chrono::minutes{5}};
};

// Another reason for a guest to wait.
struct StartHold {
  std::string why;
  Instant check_at;
};

class Waves {
 public:
  explicit Waves(WaveSettings settings) : settings_(std::move(settings)) {}

  struct Wait {
    std::string why;
    bool fresh{false};  // it has not been said before
  };
  // Why a guest that has a place does not start yet; nullopt: it does. `awaited`: one that is to be
  // up before it, and is not.
  std::optional<Wait> wait(const GuestEntry& entry, const GuestEntry* awaited, Instant now,
                           const std::optional<StartHold>& hold = {});
  // It has found no place, and is tried again at its own time. Its patience goes on.
  void waits_no_more(GuestId guest);
  // It is on its way to a host.
  void begins(const GuestEntry& entry, Instant now);
  // It is up, or no longer on its way.
  void settled(GuestId guest);
  // A host has it, or nobody is to start it any more. Until then it waits for another only once.
  void forget(GuestId guest);
  bool waits(GuestId guest) const;
  // Once for each time at which somebody's wait ends without any news.
  bool due(Instant now);
  Instant next_deadline() const { return next_; }

  struct Waiting {
    Instant since;
    std::string name;
    std::string why;
  };
  // With a reason those that wait now.
  const std::map<GuestId, Waiting>& waiting() const { return waiting_; }
  // Those that burden a store.
  std::vector<GuestId> starting() const;

 private:
  struct Start {
    Instant since;
    std::vector<std::string> stores;
  };
  unsigned limit() const { return settings_.store_starts.value_or(kDefaultStoreStarts); }
  std::vector<std::string> stores_of(const GuestEntry& entry) const;
  std::optional<std::string> full_store(const GuestEntry& entry, Instant now);

  WaveSettings settings_;
  std::map<GuestId, Waiting> waiting_;
  std::map<GuestId, Start> starts_;
  Instant next_{Instant::never()};
};

}  // namespace wardom::core
