// What a guest's disks on Ceph need: in the check of its definition, of another host, and just
// before a start after a proof. Each call blocks for a few Site::timeout.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libha/features/guests/needs/inspection.hpp"

namespace wardom::needs {

struct CephCheck {
  need::Needs needs;
  std::vector<Finding> remarks;
  std::vector<Finding> stuck_locks;  // which its users cannot break
  std::optional<Duration> again;     // as in Report
};
CephCheck check_ceph_disks(const Site& site, const Subject& subject);

// need: one of the guest's, of the kind need::kCeph.
bool lacks_ceph(const Site& site, const std::string& xml, const std::string& need);

// The hosts that the guest is taken from, by their addresses.
struct FormerHolders {
  std::vector<std::string> ended;   // run it no more
  std::vector<std::string> fenced;  // may still run it; only Ceph's blocklist keeps them off
  friend bool operator==(const FormerHolders&, const FormerHolders&) = default;
};
struct Takeover {
  std::vector<std::string> broken;  // locks
  std::string error;                // with `fenced`, the guest must not start then
};
Takeover take_over_images(const Site& site, const std::string& xml, const FormerHolders& holders);

}  // namespace wardom::needs
