#include "libha/features/migration/migration_request.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "libha/core/base/migration_id.hpp"
#include "libha/features/guests/guest_requests.hpp"
#include "libha/features/migration/log/migration_record.hpp"
#include "libha/features/migration/resource/overrides_json.hpp"

namespace wardom::daemon {

Result<MigrationRequest> read_migration_request(const api::MigrateRequest& request) {
  if (request.to ? request.to->empty() : request.to_node)
    return failure("`to` is the name of a host");
  if (request.home && request.to) return failure("give `to` or `home`, not both");
  if (request.id && !is_migration_id(*request.id)) return failure("id is 12 lower-case hex digits");
  if (request.balance &&
      (!request.to || request.to_node || request.mode != api::MigrateMode::pre_copy))
    return failure("balance is an object, and needs `to` and the mode \"pre-copy\"");
  auto overrides = resource::read_overrides(request);
  if (!overrides) return overrides.error();
  if (!request.to && request.overrides) return failure("overrides need `to`");
  MigrationRequest read{request, kUsualGuestCommand, {}, std::move(overrides).value()};
  if (request.patience_ms) read.wait = *request.patience_ms;
  if (!request.timeout_ms)
    read.timeout = read.wait;
  else if (const auto* time = std::get_if<api::Milliseconds>(&*request.timeout_ms))
    read.timeout = *time;
  if (read.balance) read.balance->why = history::recorded_text(read.balance->why);
  return read;
}

Duration automatic_timeout(const MigrationRequest& request, const core::MigrationPolicy& policy,
                           std::uint64_t size_mib, std::size_t under_way) {
  using std::chrono::seconds;
  constexpr std::uint64_t kAssumedRateMib = 25;
  constexpr std::uint64_t kAssumedPasses = 4;
  constexpr seconds kBesidesCopying = std::chrono::minutes{5};
  constexpr seconds kWeek = std::chrono::days{7};
  auto rate = kAssumedRateMib;
  for (const auto limit : {request.bandwidth_mib, policy.bandwidth_mib, policy.link_rate_mib})
    if (limit > 0) rate = std::min(rate, limit);
  const auto own = kBesidesCopying + std::chrono::ceil<seconds>(policy.max_throttle_time) +
                   seconds{static_cast<seconds::rep>(size_mib / rate * kAssumedPasses)};
  const auto turns = static_cast<seconds::rep>(1 + under_way / policy.max);
  return std::min(own * turns, kWeek) + (request.in_window ? kWeek : seconds{0});
}

}  // namespace wardom::daemon
