// Takes storage fences through their stages (docs/internals/decisions/0075, and the model
// test/models/storage_fence.pml). The decider does so for all fences, in its decision. A candidate
// for the lock does so for the lock's owner, up to `fenced`, in its host table. No store is asked
// before the stage that allows it is on the volume. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/liveness.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

// A command whose outcome is unknown has taken effect within this time, if it ever does.
inline constexpr Duration kStoreCommandLife = std::chrono::minutes{5};

class StorageFencer {
 public:
  StorageFencer(const Evidence& evidence, Board& board, OwnCell<Decision>& cell,
                const Liveness& liveness)
      : evidence_(evidence), board_(board), cell_(cell), liveness_(liveness) {}

  void on_ready(const VolumeReady& ready) { late_writes_ = ready.late_writes; }
  void on_answer(const StoreAnswer& answer, Turn& turn);
  // This host becomes the decider, or ceases to be: what it has found out no longer counts.
  void restart() { work_.clear(); }

  // Why the host's newest boot cannot be fenced now, for people; empty: it can.
  // since: all cells must have been read after this. is_owner: the lock waits for it.
  [[nodiscard]] std::string objection(HostId host, Instant since, bool is_owner) const;
  // Records the intent.
  void begin(HostId host, const RecoveryId& recovery, bool deciding, Turn& turn);

  // While this host decides.
  void tick(bool armed, Turn& turn);
  // While it does not hold the lock.
  void tick_as_candidate(const LockView& lock, bool armed, Turn& turn);

  // For the own host table.
  [[nodiscard]] const std::optional<StorageFence>& owner_fence() const { return owner_fence_; }
  // The fence of this boot, also while it is being written; nullptr: none may bar it.
  [[nodiscard]] const StorageFence* find(HostId host, const Incarnation& boot) const;
  [[nodiscard]] bool busy() const;
  void add_problems(std::vector<Problem>& list) const;

 private:
  // What this host has found out about one stage of one fence.
  struct Work {
    std::uint64_t number{0};
    FenceStage stage{FenceStage::intended};
    std::optional<Instant> stored{};     // when that stage was seen on the volume
    std::optional<StoreState> answer{};  // the last one
    Instant answered{};
    Instant next_order{};
    std::optional<Instant> boot_over{};
    bool own_step{false};      // this host has taken the fence to this stage, and not reported it
    Instant commands_until{};  // an unanswered one, of any host, may take effect
    std::string error{};
  };
  struct Asked {
    Ticket ticket;
    HostId host;
    StoreAction action{StoreAction::verify};
  };

  void adopt_recorded();
  void store(const StorageFence& fence, bool deciding, Instant now);
  Work& work_on(const StorageFence& fence, Instant now);
  // Each returns the next stage, if the fence has reached it.
  std::optional<FenceStage> advance(const StorageFence& fence, bool deciding, bool armed,
                                    Turn& turn);
  std::optional<FenceStage> pursue(const StorageFence& fence, Work& work, bool deciding, bool armed,
                                   Turn& turn);
  std::optional<FenceStage> confirm(const StorageFence& fence, Work& work, bool deciding);
  std::optional<FenceStage> uphold(const StorageFence& fence, Work& work, Turn& turn);
  std::optional<FenceStage> lift(const StorageFence& fence, Work& work, Turn& turn);
  void ask(const StorageFence& fence, const Work& work, StoreAction action, Turn& turn);
  bool has_read_since(Instant since);
  [[nodiscard]] bool boot_is_over(const StorageFence& fence) const;
  [[nodiscard]] bool is_silent(const StorageFence& fence, Instant now) const;
  [[nodiscard]] bool is_back(HostId host, Instant now) const;
  [[nodiscard]] bool may_be_fenced_itself() const;
  [[nodiscard]] bool may_still_be_listed() const;

  const Evidence& evidence_;
  Board& board_;
  OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  Duration late_writes_{VolumeReady{}.late_writes};
  std::optional<StorageFence> owner_fence_;
  std::map<HostId, Work> work_;
  std::optional<Asked> asked_;  // one order at a time, so that they take effect in their order
};

}  // namespace wardom::core
