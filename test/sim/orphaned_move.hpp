// `wardomctl volume move` on a host that may hang or die, and the keepers that end such a move
// (agents/keeper/orphaned_change.hpp). Their write is one step; test/models/orphan.pml has it late.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "libha/core/base/ids.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct Host;

class OrphanedMove {
 public:
  explicit OrphanedMove(Domain& d) : d_(d) {}

  // The volume was just held. Without site events the command runs on no host.
  void begin(Host& by);
  // The command's next step: later if its host hangs, never if that dies.
  void command_in(Duration delay, std::function<void()> step);
  // Its commit is submitted after half of the delay, and lands late if its host then dies.
  // OneVolume: not after a keeper has undone the move.
  void commit_in(Duration delay, std::function<void()> lands);

  // That keeper has read the superblocks: while it holds, or as it starts.
  void on_look(const Host& host);
  void on_join(const Host& host);
  // The operator completes a move whose command has died after its commit.
  void on_heal();

 private:
  bool awaits_command() const;
  void end();

  Domain& d_;
  Host* by_{nullptr};
  std::uint64_t life_{0};
  std::uint64_t change_{0};
  std::uint64_t ended_{0};             // the last change that a keeper has ended
  std::map<HostId, Time> gone_since_;  // as each keeper has found the command's host
};

}  // namespace wardom::sim
