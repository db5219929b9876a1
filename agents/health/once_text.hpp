// What `wardom-health --once` prints. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::collector {

struct Look {
  std::vector<core::Sample> samples{};
  std::vector<health::SourceState> sources{};  // in the same order
  core::HostHealth health{};
};

std::string look_text(const Look& look);
std::string look_json(const Look& look);

}  // namespace wardom::collector
