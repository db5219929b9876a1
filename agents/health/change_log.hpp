// Logs what has changed from one report to the next, and nothing else.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "libha/core/model/inputs.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::collector {

using Log = std::function<void(core::Severity, const std::string&)>;

// The same cause, whatever it calls for and however it is worded now.
bool same_cause(const core::Finding& a, const core::Finding& b);
// Nothing but figures and wording differs, and the guests' loads.
bool same_verdict(const core::HostHealth& a, const core::HostHealth& b);

class ChangeLog {
 public:
  explicit ChangeLog(Log log);
  void show(const health::Report& report);

 private:
  struct Line {
    core::Severity severity;
    std::string gist;  // another one is logged anew
    std::string text;
    std::string at_end;  // empty: nothing is said
  };
  using Lines = std::map<std::string, Line>;  // by what each is about
  static Lines lines_of(const health::Report& report);

  Log log_;
  Lines shown_;
};

}  // namespace wardom::collector
