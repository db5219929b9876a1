// The attempts to join the state volume (join.hpp) while the keeper has none, and what one join
// hands on to the next. The keeper's loop alone; an attempt runs in a lane.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "agents/keeper/join.hpp"
#include "agents/keeper/log.hpp"
#include "agents/keeper/run_lock.hpp"
#include "libha/adapters/volume/disk/lane.hpp"

namespace wardom::keeper {

inline constexpr Duration kJoinBackoffMin = std::chrono::milliseconds{250};
inline constexpr Duration kJoinBackoffMax = std::chrono::seconds{1};

class JoinAttempts {
 public:
  // `done` gets each attempt's result, and calls retry() or succeeded() unless the keeper ends.
  JoinAttempts(const Options& options, const Identity& identity, RunLock& lock,
               disk::Completions& completions, std::function<void(JoinResult)> done);

  // Only while there is no volume.
  void tick(Instant now);
  [[nodiscard]] std::optional<Instant> next_deadline() const;

  void retry(const std::string& why);
  void succeeded();
  // The volume was closed, after this process had used these sequences.
  void begin_again(std::string why, std::map<Cell, Sequence> used, Instant now);
  void stop() { stop_ = true; }

  // Why there is no volume.
  [[nodiscard]] const std::string& why() const { return why_; }
  // When the keeper began to open the volume, this time.
  [[nodiscard]] Instant opened() const { return opened_; }
  [[nodiscard]] const std::map<Cell, Sequence>& used() const { return used_; }

 private:
  const Options& options_;
  const Identity& identity_;
  RunLock& lock_;
  bool locked_{false};
  disk::Completions& completions_;
  std::function<void(JoinResult)> done_;
  disk::Lane lane_{"join", 1, 2};
  std::atomic<bool> stop_{false};  // read by the joining thread
  bool joining_{false};
  std::string why_{"joining the volume"};
  Instant opened_{disk::raw_now()};
  std::map<Cell, Sequence> used_;
  Instant next_{opened_};
  Duration backoff_{kJoinBackoffMin};
  LastingTrouble trouble_;
};

}  // namespace wardom::keeper
