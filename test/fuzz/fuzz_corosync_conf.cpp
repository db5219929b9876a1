// A corosync.conf. Whatever can be edited can be read again, with the same nodes.
#include "libha/adapters/cluster/corosync_conf/device_section.hpp"
#include "libha/core/base/check.hpp"
#include "targets.hpp"

using namespace wardom::corosync_conf;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  const auto before = ring_nodes(text);
  const auto edited = with_device(text, {});
  if (!edited) return 0;
  const auto after = ring_nodes(edited.value());
  WARDOM_CHECK(before.has_value() && after.has_value());
  WARDOM_CHECK(before.value().size() == after.value().size());
  return 0;
}
