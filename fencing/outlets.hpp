// The confirmed outlet sets of a host, as this program reads and switches them itself, by the rules
// of docs/internals/decisions/0044.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "fencing/bmc_check.hpp"
#include "libha/config/config.hpp"
#include "libha/core/model/outlets.hpp"

namespace wardom::fencing {

class HostOutlets {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  HostOutlets(const Config& config, const HostConfig& host);

  bool empty() const { return sets_.empty(); }
  // Switches one set after the other off until one proves it. The name of that set, or why none
  // did.
  Result<std::string> fence(const BmcCheck& check, const std::filesystem::path& witnesses,
                            Deadline until) const;
  // Error: a set does not read on in the end.
  Result<void> switch_on(Deadline until) const;
  // On or off where all sets that can be read agree; else unknown, with the reason.
  core::OutletAnswer read(Deadline until) const;

 private:
  Result<void> fence_by(const OutletSet& set, const BmcCheck& check,
                        const std::filesystem::path& witnesses, Deadline until) const;
  bool bmc_reads_on(Deadline until) const;

  const Config& config_;
  const HostConfig& host_;
  std::vector<OutletSet> sets_;
};

}  // namespace wardom::fencing
