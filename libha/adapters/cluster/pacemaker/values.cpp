#include "libha/adapters/cluster/pacemaker/values.hpp"

#include <crm/common/util.h>

namespace wardom::pacemaker {

bool is_true(const std::string& value) { return crm_is_true(value.c_str()) != 0; }

std::optional<std::chrono::milliseconds> duration_of(const std::string& value) {
  const auto ms = crm_get_msec(value.c_str());
  if (ms < 0) return std::nullopt;
  return std::chrono::milliseconds{ms};
}

}  // namespace wardom::pacemaker
