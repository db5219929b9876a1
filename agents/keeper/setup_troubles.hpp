// What is wrong with the keeper's configuration or its run directory, and what to do. The keeper's
// loop alone.
#pragma once

#include <string>
#include <vector>

#include "agents/keeper/joined_volume.hpp"
#include "libha/wire/keeper_protocol.hpp"

namespace wardom::keeper {

class SetupTroubles {
 public:
  SetupTroubles(const Options& options, const Bits128& boot_id);

  // Only while there is a volume.
  void poll_run_dir(Instant now);
  // volume: nullptr while there is none.
  void add_to(std::vector<wire::KeeperTrouble>& found, const JoinedVolume* volume) const;

 private:
  const Options& options_;
  Bits128 boot_id_;
  std::string configured_path_;  // and where it was moved to since: options_
  bool run_dir_emptied_{false};  // this boot's incarnation stands there no more
  Instant next_poll_{};
};

}  // namespace wardom::keeper
