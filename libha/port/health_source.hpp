// One place where wardom-health reads the state of its host.
#pragma once

#include <string>

#include "libha/core/base/time.hpp"
#include "libha/core/health/sample.hpp"

namespace wardom::port {

class HealthSource {
 public:
  HealthSource() = default;
  HealthSource(const HealthSource&) = delete;
  HealthSource& operator=(const HealthSource&) = delete;
  HealthSource(HealthSource&&) = delete;
  HealthSource& operator=(HealthSource&&) = delete;
  virtual ~HealthSource() = default;

  // As in its samples.
  virtual std::string name() const = 0;
  // Blocks, and tries to return within `timeout`; a driver may hold it for ever. One call at a
  // time. Whatever goes wrong stands in the sample.
  virtual core::Sample read(Duration timeout) = 0;
  // The last read had no time for some parts, and the next one goes on with them.
  [[nodiscard]] virtual bool has_unread_parts() const { return false; }
};

}  // namespace wardom::port
