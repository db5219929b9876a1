// The daemon's log: one line per fact on stderr, with the severity in front as sd-daemon(3) has it
// when stderr goes to the journal, so that `journalctl -p` sorts it; structured fields follow the
// text as key=value. Nobody waits for whoever reads it.
#pragma once

#include <string>

#include "libha/features/context.hpp"
#include "libha/base/proc/severity_log.hpp"

namespace wardom::daemon {

class Journal : public proc::SeverityLog {
 public:
  using SeverityLog::write;
  void write(const core::Note& note, const Names& names);
};

}  // namespace wardom::daemon
