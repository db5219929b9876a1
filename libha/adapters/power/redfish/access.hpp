// How a host's Redfish service is reached. Plain data.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "libha/core/base/ids.hpp"

namespace wardom::redfish {

inline constexpr std::uint16_t kHttpsPort = 443;

struct Origin {
  std::string host;  // a name, or an IP address without brackets
  std::uint16_t port{kHttpsPort};

  std::string url_without_port() const {
    return !host.contains(':') ? "https://" + host : "https://[" + host + "]";
  }
  std::string url() const { return url_without_port() + ":" + std::to_string(port); }
};

// With neither, no certificate is trusted.
struct Trust {
  std::filesystem::path ca_file;
  std::string fingerprint;  // SHA-256 of the certificate, "AB:CD:…"; takes precedence
};

// The parts of remedies that depend on where the settings come from.
struct Wording {
  std::string account{"`user` or the password file and restart wardomd"};
  std::string set_system{"set `system` in this host's bmc table to"};
  std::string set_fingerprint{"set `fingerprint`"};
  std::string ca_setting{"`ca_file`"};
  std::optional<std::string> ca_file{};  // none: its path
};

struct Access {
  HostId host;
  Origin origin;
  Trust trust;
  std::string user;
  std::string password;
  std::string system;  // the last segment of the system's path; empty: the only system
  Wording wording{};
};

}  // namespace wardom::redfish
