// The name of a severity in the log and in reports.
#pragma once

#include "libha/core/model/inputs.hpp"

namespace wardom::core {

inline const char* to_text(Severity severity) {
  switch (severity) {
    case Severity::debug:
      return "debug";
    case Severity::info:
      return "info";
    case Severity::notice:
      return "notice";
    case Severity::warning:
      return "warning";
    case Severity::error:
      return "error";
  }
  return "error";
}

}  // namespace wardom::core
