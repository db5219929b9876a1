// The entries of Redfish log services that tell of hardware faults, each once.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/bmc/redfish_resources.hpp"

namespace wardom::health_bmc {

class RedfishLogs {
 public:
  // What was seen is stored, so that entries from while the host was down count as new. An empty
  // path: it is not.
  explicit RedfishLogs(std::filesystem::path seen_file);

  // The logs of a system or a manager.
  void read_all(Resources& resources, const Json& owner, core::Sample& sample);
  // One collection of entries, by its path.
  void read(Resources& resources, const std::string& path, core::Sample& sample);

 private:
  struct Seen {
    std::string newest;  // the time of the newest entry
    std::set<std::string> faults;
    friend bool operator==(const Seen&, const Seen&) = default;
  };
  void store() const;

  const std::filesystem::path seen_file_;
  std::map<std::string, Seen> seen_;  // by the collection's path
};

}  // namespace wardom::health_bmc
