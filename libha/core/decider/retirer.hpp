// Records that a host which wardom.toml no longer names has retired (decision 0088). It can then
// leave the lock's directory whatever its table holds.
#pragma once

#include <cstdint>
#include <optional>

#include "libha/core/decider/assignments.hpp"

namespace wardom::core {

// What is to be recorded of a former member in the directory. None: it cannot retire, since it may
// own a guest or change a last record, or the domain is below format level 4.
std::optional<Retirement> due_retirement(const Evidence& evidence, const Board& board, HostId host);

class Retirer {
 public:
  Retirer(const Evidence& evidence, const Board& board, OwnCell<Decision>& cell,
          const Assignments& assignments)
      : evidence_(evidence), board_(board), cell_(cell), assignments_(assignments) {}

  bool has_work() const;
  // Only while the decider knows all.
  void tick(Turn& turn);

 private:
  void record(const Retirement& retirement, Turn& turn);

  const Evidence& evidence_;
  const Board& board_;
  OwnCell<Decision>& cell_;
  const Assignments& assignments_;
  std::uint64_t scanned_{0};  // the board's revision when the archives were last looked at
};

}  // namespace wardom::core
