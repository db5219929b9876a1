#include "agents/health/sources.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "agents/health/guest_source.hpp"
#include "agents/health/service_source.hpp"
#include "libha/features/health/bmc/sources.hpp"
#include "libha/features/health/linux/sources.hpp"

namespace wardom::collector {
namespace {

constexpr Duration kKernelTimeout = std::chrono::seconds{5};
constexpr Duration kLibvirtTimeout = std::chrono::seconds{10};
constexpr Duration kBmcTimeout = std::chrono::seconds{20};
// For all drives together: half of their interval, within these.
constexpr Duration kLeastDriveTimeout = std::chrono::seconds{5};
constexpr Duration kMostDriveTimeout = std::chrono::minutes{2};

health_linux::Options kernel_options(const Options& options) {
  health_linux::Options kernel{.root = options.root,
                               .smartctl = options.smartctl,
                               .link_addresses = {options.host.mgmt, options.host.storage},
                               .shared_paths = {options.config.volume.path.string()}};
  for (const auto& path : options.config.guests.shared_paths)
    kernel.shared_paths.push_back(path.string());
  return kernel;
}

}  // namespace

std::vector<TimedSource> make_sources(const Options& options, std::stop_token stop) {
  const auto& policy = options.config.health;
  std::vector<TimedSource> all;
  all.push_back({health_bmc::make_bmc_source({.bmc = options.host.bmc,
                                              .state_dir = options.state_dir,
                                              .root = options.root,
                                              .stop = std::move(stop)}),
                 policy.bmc_interval, kBmcTimeout, true});
  const auto kernel = kernel_options(options);
  all.push_back({health_linux::drive_source(kernel), policy.disk_interval,
                 std::clamp(policy.disk_interval / 2, kLeastDriveTimeout, kMostDriveTimeout)});
  for (auto& source : health_linux::fast_sources(kernel))
    all.push_back({std::move(source), policy.interval, kKernelTimeout});
  all.push_back(
      {make_guest_source(options.libvirt_uri, options.run_dir), policy.interval, kLibvirtTimeout});
  all.push_back({make_service_source(host_services(options.libvirt_uri), options.run_dir),
                 policy.interval, kLibvirtTimeout});
  return all;
}

}  // namespace wardom::collector
