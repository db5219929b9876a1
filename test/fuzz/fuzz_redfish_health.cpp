// A Redfish service that answers every request for health with the same bytes.
#include <cmath>
#include <set>
#include <string>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/base/check.hpp"
#include "libha/features/health/bmc/redfish_walk.hpp"
#include "targets.hpp"

using namespace wardom;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string body(reinterpret_cast<const char*>(data), size);
  const auto fetch = [&](const std::string& path) {
    WARDOM_CHECK(path.starts_with('/') && !path.starts_with("//"));
    WARDOM_CHECK(path.find("/..") == std::string::npos);
    return health_bmc::Fetched{health_bmc::Fetched::Kind::found, body};
  };
  core::Sample sample;
  health_bmc::Resources resources(redfish::Origin{"192.0.2.1"});
  health_bmc::RedfishLogs logs({});
  resources.begin({.fetch = fetch, .sample = &sample});
  health_bmc::RedfishWalk walk(resources, logs, sample);
  walk.read_resource("/redfish/v1/Systems/1");
  walk.finish();
  resources.end();

  WARDOM_CHECK(sample.parts.size() <= core::kMaxSampleParts);
  WARDOM_CHECK(sample.events.size() <= core::kMaxSampleEvents);
  std::set<std::pair<core::Component, std::string>> names;
  for (const auto& part : sample.parts) {
    WARDOM_CHECK(!part.name.empty() && part.name.size() <= core::kMaxPartNameBytes);
    WARDOM_CHECK(input::is_utf8(part.name + part.says + part.serial + part.model));
    WARDOM_CHECK(names.emplace(part.component, part.name).second);
    for (const auto& measure : part.measures) WARDOM_CHECK(std::isfinite(measure.value));
  }
  for (const auto& text : sample.rejected) WARDOM_CHECK(input::is_utf8(text));
  return 0;
}
