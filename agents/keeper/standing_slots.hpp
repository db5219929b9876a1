// Which other hosts have not written to the volume that this host uses. If a volume has lost this
// host's heartbeats but has newer ones of those hosts, it was not rolled back: this host has used a
// copy of it (decision 0040). Kept in the run directory, for the next keeper.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/core/base/time.hpp"
#include "libha/wire/keeper_protocol.hpp"

namespace wardom::keeper {

class StandingSlots {
 public:
  explicit StandingSlots(const std::string& run_dir);

  // The volume may be another one from now on.
  void begin(const Geometry& geometry);
  void on_read(const wire::CellView& slot, Instant now);
  // The other hosts have written to `volume` rather than to the one that was read. Blocks.
  bool were_written_in(const disk::VolumeFile& volume) const;
  const std::string& path() const { return path_; }

 private:
  struct Seen {
    Sequence sequence;  // where it stands
    std::uint64_t boot{0};
    bool moves{false};
    friend bool operator==(const Seen&, const Seen&) = default;
  };
  void store() const;

  std::string path_;
  Duration stands_after_{};
  std::map<std::uint32_t, Seen> seen_;
  std::map<std::uint32_t, std::pair<Sequence, Instant>> first_read_;  // since begin()
};

}  // namespace wardom::keeper
