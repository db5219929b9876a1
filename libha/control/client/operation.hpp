// Makes a long command known to every host of the domain, for `status` and the console.
#pragma once

#include <string>

#include "libha/core/base/time.hpp"

namespace wardom::ctl {

// The operation lasts as long as this object. A process has one at a time. One that ends within a
// second is not reported, and nothing fails if wardomd does not listen.
class RunningOperation {
 public:
  // `kind`: its action in the audit trail.
  explicit RunningOperation(const std::string& kind);
  RunningOperation(const RunningOperation&) = delete;
  RunningOperation& operator=(const RunningOperation&) = delete;
  ~RunningOperation();
};

// These do nothing outside an operation. Any thread.

void report_step(const std::string& step);
// The problems that work on that host causes count as part of the operation.
void report_host(const std::string& host);
// Of an operation that a service continues for a person.
void report_asker(const std::string& by);
// This host reboots now, and the operation goes on after that. Zero: the reboot has failed.
void report_own_reboot(Duration within);

}  // namespace wardom::ctl
