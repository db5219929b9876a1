// The last hold of the state volume, and what is suspect since a rollback has undone one. A keeper
// may be stopped under a hold while its guests run, and a rollback brings its lease back. So this
// is kept on the host's disk, and outlasts a boot (decision 0040). The keeper's loop alone.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "libha/adapters/volume/disk/lane.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::keeper {

class HoldHistory {
 public:
  explicit HoldHistory(std::string path);

  // A move numbers the superblocks anew.
  void on_join(const Geometry& geometry, const std::string& place);
  // The first superblock, by a read that was issued at `issued`. true: a hold was undone.
  bool on_use(VolumeUse use, Sequence sequence, Instant issued, Instant now);
  // Slot::lost_holds, by which hosts learn of it that were down during the hold.
  std::uint32_t lost_holds() const { return lost_; }
  // Another host's slot was read. true: it may be from before a hold that was undone.
  bool suspect(std::uint32_t index, const Slot& slot, Sequence sequence);
  // Stores what has changed, in the background.
  void flush();

 private:
  void learn(std::uint32_t lost_holds);

  std::string path_;
  disk::Lane lane_{"hold-history", 1, 1};
  bool changed_{false};
  Instant held_seen_{};
  std::map<std::uint32_t, Sequence> first_older_;  // than first_read_

  std::string volume_{"-"};       // its UUID
  std::uint64_t place_{0};        // a digest
  Sequence held_;                 // of the newest superblock that said "held"
  std::uint32_t lost_before_{0};  // that hold
  std::uint32_t lost_{0};
  std::map<std::uint32_t, Sequence> first_read_;
};

}  // namespace wardom::keeper
