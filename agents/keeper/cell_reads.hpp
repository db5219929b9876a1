// The reads of cells that are under way: the daemon's, and the rollback guard's checks. Every
// answer passes the guard. The keeper's loop alone; the I/O runs in a lane.
#pragma once

#include <list>
#include <optional>
#include <string>
#include <vector>

#include "agents/keeper/daemon_server.hpp"
#include "agents/keeper/rollback_guard.hpp"
#include "libha/adapters/volume/disk/lane.hpp"
#include "libha/adapters/volume/disk/volume_file.hpp"

namespace wardom::keeper {

inline constexpr std::size_t kMaxReads = 64;  // at a time

// How many of the cells to read and answer in one step: as many single blocks as follow one
// another, or one large cell, so that an answer always fits a frame.
std::size_t cells_per_answer(std::span<const Cell> cells, const wire::Layout& layout);

class CellReads {
 public:
  CellReads(disk::Lane& lane, disk::Completions& completions, DaemonServer& server,
            RollbackGuard& guard)
      : lane_(lane), completions_(completions), server_(server), guard_(guard) {}

  // Answered to `session`, as unreadable where it has not ended by `deadline`. Without a session
  // only the guard sees the answer.
  void start(std::optional<Session> session, wire::ReadRequest request,
             const disk::VolumeFile& volume, Instant deadline);
  // Answers that none of these cells can be read.
  void refuse(std::optional<Session> session, Ticket ticket, std::span<const Cell> cells,
              const std::string& why);
  void expire(Instant now);
  std::optional<Instant> next_deadline() const;
  bool idle() const { return open_.empty(); }

 private:
  struct Read {
    std::optional<Session> session;
    wire::ReadRequest request;
    std::vector<disk::WriteMark> known;  // of each cell, when the read was issued
    std::size_t answered{0};
    Instant deadline;
    std::uint64_t number{0};
  };
  void take(std::uint64_t number, std::vector<wire::CellView> cells);

  disk::Lane& lane_;
  disk::Completions& completions_;
  DaemonServer& server_;
  RollbackGuard& guard_;
  std::list<Read> open_;
  std::uint64_t last_number_{0};
};

}  // namespace wardom::keeper
