// Hosts, and what is said of them, as people read it: "host 3", "host 1, host 2". Pure.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::core {

inline std::string host_text(HostId host) { return "host " + std::to_string(host.value); }

inline std::string hosts_text(const std::vector<HostId>& hosts) {
  std::string text;
  for (HostId host : hosts) text += (text.empty() ? "" : ", ") + host_text(host);
  return text;
}

inline std::string version_text(LockVersion version) {
  return "lock version " + std::to_string(version.value);
}

inline std::string seconds_text(Duration d) {
  const auto ms = std::max<std::int64_t>(whole_ms(d), 0);
  return std::to_string(ms / 1000) + "." + std::to_string(ms % 1000 / 100) + " s";
}

}  // namespace wardom::core
