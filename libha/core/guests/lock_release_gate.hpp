// Keeps guests from starting on this host while another host's release of its NFS locks may still
// take effect (lock_releaser.hpp): that would take the new guests' locks. One thread, pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

class LockReleaseGate {
 public:
  LockReleaseGate(const Evidence& evidence, Board& board) : evidence_(evidence), board_(board) {}

  // Before any claim is checked.
  void tick(Instant now);
  // Why no guest may start or arrive here; empty: it may.
  [[nodiscard]] std::string objection() const;

  [[nodiscard]] Instant next_deadline() const;
  void add_problems(std::vector<Problem>& list) const;

 private:
  struct Seen {
    HostId sender;
    LockRelease record;
    std::optional<Instant> ends{};  // once the daemon that wrote it is gone
  };

  void find_records();
  [[nodiscard]] bool sender_is_gone(const Seen& seen) const;

  const Evidence& evidence_;
  Board& board_;
  std::uint64_t board_revision_{0};
  std::vector<Seen> seen_;
  HostId open_by_;  // kNoHost: none is open
  Instant poll_at_{};
};

}  // namespace wardom::core
