// Load traces in CSV. What is accepted has a finite sample for every guest and step.
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <string>

#include "libha/core/base/check.hpp"
#include "targets.hpp"
#include "test/bench/balance/trace.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace wardom;
  const auto trace =
      replay::parse_trace({"table", std::string(reinterpret_cast<const char*>(data), size)}, 50);
  WARDOM_CHECK(trace || trace.error().message.starts_with("table"));
  if (!trace) return 0;
  WARDOM_CHECK(trace.value().core_mhz > 0);
  for (const auto& guest : trace.value().guests) {
    WARDOM_CHECK(guest.vcpus > 0 && guest.samples.size() == trace.value().steps);
    for (const auto& sample : guest.samples)
      WARDOM_CHECK(std::isfinite(sample.cpu_mhz) && sample.cpu_mhz >= 0);
  }
  return 0;
}
