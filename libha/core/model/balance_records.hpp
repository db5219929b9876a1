// What balancing records on the state volume, from format level 2 on (decision 0060), and what any
// host can tell of it. Data only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::core {

inline constexpr std::size_t kMaxRecordedMoves = kMostRoundMigrations;
inline constexpr std::size_t kMaxAdvisedConflicts = 16;
inline constexpr std::size_t kMaxConflictGuests = 16;
inline constexpr std::size_t kMaxBalanceTextBytes = 255;

enum class MoveResult : std::uint8_t { under_way, done, failed, withdrawn };

struct RecordedMove {
  BalanceMove move{};
  std::uint64_t round{0};  // drawn by the decider
  WallTime at{};           // of its result; while it is under way, of its round
  MoveResult result{MoveResult::under_way};
  std::string detail{};  // why it has failed, or was withdrawn
  friend bool operator==(const RecordedMove&, const RecordedMove&) = default;
};

// In the table of a move's source: it has given the move up.
struct AbandonedMove {
  GuestId guest;
  std::uint64_t round{0};
  bool withdrawn{false};  // otherwise it has failed
  std::string why{};
  friend bool operator==(const AbandonedMove&, const AbandonedMove&) = default;
};

// The decider's newest plan, which it tells over the ring. An input of the core.
struct BalanceAdvice {
  HostId from;
  WallTime at{};
  BalancePlan plan{};
  friend bool operator==(const BalanceAdvice&, const BalanceAdvice&) = default;
};

// Why no guest migrates for balance now.
enum class BalanceHold : std::uint8_t {
  none,
  off,  // [balance] mode
  first_level,
  no_migration,  // wardom.toml has no [migration]
  no_decider,
  disarmed,
  split,
  recovery,
  inquiry,  // a host is silent
  evacuation,
  window,
  figures,  // fewer than two hosts have fresh ones
};

struct BalanceView {
  BalancePolicy policy{};  // of this host's wardom.toml
  bool in_force{false};    // the mode is `act` on every host; otherwise plans are advice
  HostId cautious{};       // whose mode keeps it from that, though this host's is `act`
  BalanceHold hold{BalanceHold::none};  // whatever `in_force` says
  std::string why{};                    // the hold, as one sentence; empty: there is none
  std::vector<RecordedMove> under_way{};
  std::vector<RecordedMove> recent{};     // the newest first
  std::optional<BalanceAdvice> advice{};  // nullopt: none within three intervals
};

const char* to_text(MoveResult result);
const char* to_text(BalanceHold hold);

}  // namespace wardom::core
