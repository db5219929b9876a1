// The last check before a start, for an external snapshot that was never recorded because wardomd
// was down or the host died first: a qcow2 file in the folder of an image that the guest would
// write, backed by that image and written later. The guest's data is there, and a start from the
// image would also corrupt it. An overlay left over from a block commit is not newer than its base.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/adapters/libvirt/job_lane.hpp"

namespace wardom::libvirt {

class OverlayCheck {
 public:
  OverlayCheck();

  // Why the guest must not start from `xml`. Waits at most kOverlayCheckWithin for the file system;
  // it and libvirt must answer for the check to pass. Any thread.
  std::optional<std::string> refusal(virConnectPtr conn, const GuestId& guest,
                                     const std::string& xml) const;

 private:
  const std::shared_ptr<JobLane> scans_;  // they may hang with the storage
};

}  // namespace wardom::libvirt
