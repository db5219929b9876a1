#include "libha/features/health/bmc/sources.hpp"

#include <utility>

#include "libha/features/health/bmc/ipmi_source.hpp"
#include "libha/features/health/bmc/redfish_source.hpp"

namespace wardom::health_bmc {

std::unique_ptr<port::HealthSource> make_bmc_source(SourceOptions options) {
  if (options.bmc && options.bmc->protocol == BmcProtocol::redfish)
    return std::make_unique<RedfishSource>(*options.bmc, options);
  return std::make_unique<IpmiSource>(std::move(options));
}

}  // namespace wardom::health_bmc
