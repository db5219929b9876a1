// A daemon's log on stderr. Each line has its severity in front: as sd-daemon(3) has it when stderr
// goes to the journal, and otherwise as a word after the time. Any thread; none waits for the
// reader.
#pragma once

#include <string>

#include "libha/base/proc/line_sink.hpp"
#include "libha/core/model/inputs.hpp"

namespace wardom::proc {

class SeverityLog {
 public:
  SeverityLog();
  void write(core::Severity severity, const std::string& text);
  // What the log's reader has not taken yet is offered again.
  void flush() { lines_.flush(); }

 private:
  bool to_journal_{false};
  LineSink lines_;
};

}  // namespace wardom::proc
