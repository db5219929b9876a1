// Hardware faults in the records of /dev/kmsg. Errors that EDAC and AER count are left to their
// counters. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "libha/core/base/result.hpp"
#include "libha/core/health/sample.hpp"

namespace wardom::health_linux {

class KernelMessages {
 public:
  // One line, in the order of the log. The event's id is unique within one boot; the part of a
  // `disk` or a `filesystem` is the kernel's name of the device. Error: the line is no record.
  Result<std::optional<core::FaultEvent>> parse(std::string_view line);

 private:
  std::optional<core::FaultEvent> firmware_report(std::string_view text);

  // Firmware's reports have several lines: the severity of the section that is being printed.
  std::string severity_;
};

}  // namespace wardom::health_linux
