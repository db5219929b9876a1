// An inventory, as a table and as TOML. What is accepted has only values that are safe to write.
#include "domain-split/site.hpp"
#include "libha/config/values.hpp"
#include "libha/core/base/check.hpp"
#include "targets.hpp"

using namespace wardom;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  for (const char* name : {"hosts.csv", "hosts"}) {
    const auto site = split::read_site(bytes, name);
    if (!site) {
      WARDOM_CHECK(site.error().message.starts_with(name));
      continue;
    }
    WARDOM_CHECK(!site.value().hosts.empty());
    for (const auto& host : site.value().hosts) {
      WARDOM_CHECK(is_name(host.name, true));
      WARDOM_CHECK(host.bmc.empty() || parse_host_port(host.bmc).has_value());
    }
  }
  return 0;
}
