// Has the NFS servers drop the locks of a host that this host has just proved dead (decision 0082).
//
// A server cannot tell one boot of a client from the next, so a release must never meet a later
// boot's locks. It is recorded in the own table, then the dead host's table is read, and only if no
// later boot has written that are the servers asked. A later boot writes its claim and then reads
// all tables (LockReleaseGate), so at least one of the two sees the other. One thread, pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class LockReleaser {
 public:
  LockReleaser(const Evidence& evidence, Board& board, OwnTable& table)
      : evidence_(evidence), board_(board), table_(table) {}

  void on_clients(const NfsClients& own) { clients_ = own.clients; }
  // What an earlier daemon has recorded stays until its requests can no longer take effect.
  void on_table_loaded(Instant now);
  void on_answer(const LocksReleased& answer, Turn& turn);
  void tick(Turn& turn);

  [[nodiscard]] Instant next_deadline() const;
  void add_problems(std::vector<Problem>& list) const;

 private:
  enum class Stage : std::uint8_t { recording, checking, sent };
  struct Release {
    LockRelease record;
    Verdict verdict{};
    Stage stage{Stage::sent};
    Instant begun{};
    std::uint64_t revision{0};                   // of the own table that has the record
    Instant recorded{};                          // the dead host's table is read from then on
    std::map<Ticket, std::string> unanswered{};  // each with its server
    Instant ends{};                              // once all have answered
  };

  void publish_clients();
  void begin_due(Instant now);
  [[nodiscard]] bool is_due(const Verdict& verdict, Instant now) const;
  bool advance(Release& release, Turn& turn);
  void send(Release& release, Turn& turn);
  [[nodiscard]] std::string objection(const Release& release, Instant now) const;
  [[nodiscard]] HostId namesake(HostId host, const NfsClient& client) const;

  const Evidence& evidence_;
  Board& board_;
  OwnTable& table_;
  std::optional<std::vector<NfsClient>> clients_;  // nullopt: not reported yet
  std::map<HostId, std::uint64_t> considered_;     // the number of each host's newest dead boot
  std::uint64_t board_revision_{0};                // at which verdicts were considered last
  std::vector<Release> releases_;
};

}  // namespace wardom::core
