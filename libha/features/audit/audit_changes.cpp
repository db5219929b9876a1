#include "libha/features/audit/audit_changes.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "libha/features/audit/audit_entries.hpp"

namespace wardom::daemon {

struct AuditChanges::Change {
  audit::Entry request;
  audit::RequestLink link{std::make_shared<std::uint64_t>()};
  bool held{true};
};

AuditChanges::AuditChanges(Record record) : record_(std::move(record)) {}

std::function<void(const boost::json::value&)> AuditChanges::begin(audit::Entry request) {
  const auto change = std::make_shared<Change>(Change{audit::cleaned(std::move(request))});
  if (throttle_.would_admit(change->request, std::chrono::steady_clock::now()))
    record_request(*change);
  else
    held_.push_back(change);
  return [this, change](const boost::json::value& answer) { end(*change, answer); };
}

void AuditChanges::record_request(Change& change) {
  if (std::exchange(change.held, false)) record_(change.request, change.link);
}

void AuditChanges::end(Change& change, const boost::json::value& answer) {
  const auto now = std::chrono::steady_clock::now();
  auto result = result_entry(change.request, answer);
  // A request that is on record gets its result there too, and is not counted as well.
  const bool may_count = change.held || throttle_.would_admit(change.request, now);
  if (result.result != audit::Outcome::ok && may_count && !throttle_.admits(result, now)) {
    change.held = false;
    return;
  }
  record_request(change);
  record_(std::move(result), change.link);
}

void AuditChanges::every_second() {
  for (const auto& change : std::exchange(held_longer_, std::exchange(held_, {})))
    record_request(*change);
  for (auto& count : throttle_.take_counts(std::chrono::steady_clock::now()))
    record_(std::move(count), {});
}

void AuditChanges::flush() {
  every_second();
  every_second();
  for (auto& count : throttle_.take_counts(std::chrono::steady_clock::now(), true))
    record_(std::move(count), {});
}

}  // namespace wardom::daemon
