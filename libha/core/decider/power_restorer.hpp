// Powers a host on again that was powered off for its silence, once its verdict stands, and any
// host that an operator names. One thread, pure.
#pragma once

#include <chrono>
#include <map>
#include <optional>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// After the verdict, and between two attempts. The host's guests start first.
inline constexpr Duration kPowerOnDelay = std::chrono::seconds{10};
inline constexpr int kPowerOnAttempts = 3;
// A host that has to be powered off again within this time stays off.
inline constexpr Duration kPowerOnWindow = std::chrono::hours{1};

class PowerRestorer {
 public:
  PowerRestorer(const Evidence& evidence, const Board& board)
      : evidence_(evidence), board_(board) {}

  // This host has powered that one off without a fence request, and now issues the verdict.
  void on_verdict(const Verdict& verdict, Turn& turn);
  // Answered by the BMC's reply.
  void on_command(const OperatorAsk& command, Turn& turn);
  // false: that is not the answer to a power-on.
  bool on_answer(const PowerOffTaken& answer, Turn& turn);
  // While this host decides.
  void tick(bool armed, Turn& turn);
  // Another decider may have had a fence request meanwhile.
  void forget(Turn& turn);

 private:
  struct Pending {
    Incarnation boot;
    Instant judged;
    Instant due;
    int attempts{0};
    std::optional<Ticket> sent{};
  };
  bool is_wanted(HostId host, const Pending& pending) const;
  // false: this host has switched none of them off.
  bool switch_outlets_on(HostId host, Turn& turn) const;

  const Evidence& evidence_;
  const Board& board_;
  std::map<HostId, Pending> pending_;
  std::map<HostId, Instant> last_verdict_;
  struct Commanded {
    OperatorAsk command;
    Ticket sent;
    bool by_outlets{false};
  };
  std::map<HostId, Commanded> commanded_;
};

}  // namespace wardom::core
