#include "libha/features/guests/inspect.hpp"

#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

void inspect(Inspections& inspections, needs::Subject subject, const control::Answer& answer,
             std::function<void(needs::Report)> then) {
  if (inspections.waiting() >= kMaxPending) return answer(too_many());
  inspections.run(std::move(subject), [answer, then = std::move(then)](auto report) {
    if (!report) return answer(control::reply_error(kFailed, report.error().message));
    then(std::move(report).value());
  });
}

// Storage or libvirt may answer the next time.
boost::json::value refusal_of(const needs::Report& report) {
  return control::reply_error(report.incomplete ? kFailed : kRefused, needs::refusal_text(report));
}

}  // namespace wardom::daemon
