// The host's own BMC as a source of health: its sensors, components and event log.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <stop_token>

#include "libha/config/config.hpp"
#include "libha/core/health/sample.hpp"
#include "libha/port/health_source.hpp"

namespace wardom::health_bmc {

struct SourceOptions {
  std::optional<BmcConfig> bmc{};  // of this host in wardom.toml
  // For the position in the BMC's event log, and a refused login. It is created.
  std::filesystem::path state_dir{};
  std::filesystem::path root{"/"};  // of dev/ipmi0 and sys/class/dmi
  // Ends a read early. Wait a few seconds for the read to return before the process exits: it
  // closes its session, and a BMC has only a few.
  std::stop_token stop{};
};

// "redfish" if wardom.toml says so; otherwise "ipmi": in-band if the host has an IPMI device, else
// over the LAN. With neither, its samples are `absent`. It asks the BMC nothing before the first
// read, and holds no session between reads. A read wants a timeout of about 20 s, and a thread that
// blocks SIGPIPE. Call it before other threads use FreeIPMI or libcurl.
std::unique_ptr<port::HealthSource> make_bmc_source(SourceOptions options);

// Reads captured Redfish resources, each in a file `index.json` of the directory that its URI
// names. `path` is the capture's top, its redfish/v1, or one resource's directory or file.
core::Sample read_redfish_capture(const std::filesystem::path& path);

}  // namespace wardom::health_bmc
