// The sources of health that are the kernel's or a drive's. Making one reads nothing.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libha/port/health_source.hpp"

namespace wardom::health_linux {

struct Options {
  // sys/, proc/ and dev/kmsg are looked for below it. It may be a tree of plain files, whose
  // dev/kmsg is a file that is appended to.
  std::string root{"/"};
  std::string smartctl{"smartctl"};  // a path, or a name in /usr/sbin and the like
  // This host's addresses on the two links, numeric and without a port. The interfaces under them
  // are essential.
  std::vector<std::string> link_addresses{};
  // The state volume and the guests' shared storage: the devices under them are `storage`, and
  // their faults may be the store's.
  std::vector<std::string> shared_paths{};
};

// Cheap enough for every round, and none waits for a network: "edac", "pcie", "throttle", "kernel",
// "diskstats", "filesystem", "network" and "load". They share no state.
std::vector<std::unique_ptr<port::HealthSource>> fast_sources(const Options& options);

// "smartctl". It runs that program once for each drive, which takes seconds, and may hang.
std::unique_ptr<port::HealthSource> drive_source(const Options& options);

}  // namespace wardom::health_linux
