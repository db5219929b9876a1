// Whether a BMC that this program uses without wardomd is its host's own
// (docs/internals/decisions/0037): by its system GUID, and by who still writes heartbeats after a
// power-off.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "fencing/bmcs.hpp"
#include "fencing/slots.hpp"
#include "libha/core/detect/bmc_identities.hpp"

namespace wardom::fencing {

class BmcCheck {
 public:
  // Reads the slots of the domain of `self`, for their DMI UUIDs. No BMC is waited for beyond
  // `until`.
  BmcCheck(const Config& config, const HostConfig& self,
           std::chrono::steady_clock::time_point until);

  // After a reading of that host's BMC. Where it seems to be another machine's, the other BMCs of
  // the domain are asked once, since a duplicate GUID is no mismatch.
  core::BmcIdentity identity(HostId host, const Bmcs& bmcs);
  // Why it is not verified, and what to do.
  std::string describe(HostId host) const;

  // Before a power-off: records in `file` which other hosts write heartbeats. The file outlives
  // this call, since the fencer tries again and then finds the BMC off.
  void record_witnesses(HostId host, const std::filesystem::path& file) const;
  // After that device has read off: why that does not show that `host` is off; empty: it does.
  std::string doubt_off(HostId host, const std::filesystem::path& file,
                        const std::string& device = "BMC") const;

 private:
  // Those of `hosts` whose slot does not grow beyond `before` within a silence's length.
  Result<std::vector<HostId>> still_slots(const Slots& before, std::vector<HostId> hosts) const;
  bool reads_off(HostId host) const;
  std::string name(HostId host) const;

  const Config& config_;
  HostId self_;
  std::chrono::steady_clock::time_point until_;
  std::vector<const HostConfig*> members_;
  std::vector<HostId> ids_;
  Result<Slots> slots_;
  core::BmcIdentities identities_;
  bool asked_all_{false};
};

}  // namespace wardom::fencing
