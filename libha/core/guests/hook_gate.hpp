// Answers libvirt's hook: may this guest come to life on this host? The lease is checked by the
// caller. Keeps no state.
#pragma once

#include <string>

#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/kill_list.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/local_guest.hpp"

namespace wardom::core {

class HookGate {
 public:
  HookGate(const Board& board, const OwnTable& table, const KillList& kill_list,
           const ClaimRequests& requests, const Starter& starter, const IncomingCopies& copies)
      : board_(board),
        table_(table),
        kill_list_(kill_list),
        requests_(requests),
        starter_(starter),
        copies_(copies) {}

  StartAnswer may_start(GuestId guest, const std::string& name, HookOp op, Instant now) const;

 private:
  StartAnswer may_start_unowned(GuestId guest, const std::string& name) const;
  StartAnswer may_start_owned(const GuestEntry& own, const std::string& name, HookOp op,
                              Instant now) const;

  const Board& board_;
  const OwnTable& table_;
  const KillList& kill_list_;
  const ClaimRequests& requests_;
  const Starter& starter_;
  const IncomingCopies& copies_;
};

}  // namespace wardom::core
