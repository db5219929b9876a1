// One keeper for each run directory. The kernel releases its lock with the process, so only after
// its last I/O has ended. In an outage that takes too long for the lease: a successor may therefore
// begin once the holder has exited, but leaves the volume alone until it has the lock.
#pragma once

#include <string>

#include "libha/base/proc/descriptor.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::keeper {

class RunLock {
 public:
  // Makes the run directory. Error: another keeper runs.
  static Result<RunLock> claim(const std::string& run_dir);

  // No I/O of an earlier keeper is under way in this kernel. Never waits.
  bool try_to_hold();
  [[nodiscard]] bool held() const { return succession_.get() < 0; }

 private:
  proc::Descriptor lock_;
  proc::Descriptor succession_;  // locked until then, against a second successor
};

}  // namespace wardom::keeper
