// Port: the outlets that feed hosts.
//
// A call returns at once. Each order gets exactly one answer, from a thread of the adapter, within
// twice its set's timeout: it may wait that long for its device, and then run that long.
#pragma once

#include <functional>

#include "libha/core/model/outlets.hpp"

namespace wardom::port {

using OutletEvents = std::function<void(core::OutletAnswer)>;

class Outlets {
 public:
  virtual void submit(const core::OutletOrder& order) = 0;
  // No agent starts a power-off later than `time` from now, unless this is called again.
  virtual void allow_power_offs(Duration time) = 0;

 protected:
  ~Outlets() = default;
};

}  // namespace wardom::port
