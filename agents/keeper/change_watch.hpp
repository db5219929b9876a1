// While wardomd cannot record, finds the guests that change on this host, for Slot::changed
// (decision 0087). The files are read on a thread of their own.
#pragma once

#include <optional>
#include <utility>

#include "agents/keeper/guest_files.hpp"
#include "libha/adapters/volume/disk/lane.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::keeper {

class ChangeWatch {
 public:
  ChangeWatch(GuestFiles::Paths paths, disk::Completions& completions)
      : files_(std::move(paths)), completions_(completions) {}

  // `records`: a wardomd is served, and the volume is not held.
  void tick(bool records, Instant now);
  // What an earlier keeper or boot has published counts until the files are read.
  void inherit(const GuestFilter& changed) { inherited_ = changed; }
  GuestFilter changed() const { return changed_.value_or(inherited_); }

 private:
  GuestFiles files_;  // the lane's
  disk::Completions& completions_;
  disk::Lane lane_{"guest-files", 1, 1};
  GuestFilter inherited_;
  std::optional<GuestFilter> changed_;
  bool reading_{false};
  bool records_{false};  // at the last reading
  Instant next_reading_{};
};

}  // namespace wardom::keeper
