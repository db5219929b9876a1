// Keeps guests from starting on this host while another host's release of its NFS locks may still
// take effect (lock_releaser.hpp): that would take the new guests' locks. One thread, pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

class LockReleaseGate {
 public:
  LockReleaseGate(const Evidence& evidence, Board& board, OwnTable& table)
      : evidence_(evidence), board_(board), table_(table) {}

  // Before any claim is checked.
  void tick(Instant now);
  // Why no guest may start or arrive here; empty: it may.
  [[nodiscard]] std::string objection(Instant now) const;

  [[nodiscard]] Instant next_deadline() const;
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  struct Seen {
    HostId sender;
    LockRelease record;
    std::optional<Instant> ends{};  // once the daemon that wrote it is gone
  };

  void find_records();
  [[nodiscard]] HostId open_by(Instant now) const;
  [[nodiscard]] bool sender_is_gone(const Seen& seen) const;

  const Evidence& evidence_;
  Board& board_;
  OwnTable& table_;
  std::uint64_t board_revision_{0};
  std::vector<Seen> seen_;
  Instant poll_at_{};
};

}  // namespace wardom::core
