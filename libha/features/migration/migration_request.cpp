#include "libha/features/migration/migration_request.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "libha/base/json/fields.hpp"
#include "libha/core/base/migration_id.hpp"
#include "libha/features/guests/guest_requests.hpp"
#include "libha/features/migration/log/migration_record.hpp"
#include "libha/features/migration/resource/overrides_json.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

// nullptr: it is missing or null.
const json::value* given_field(const json::object& request, const char* key) {
  const auto* value = request.if_contains(key);
  return value == nullptr || value->is_null() ? nullptr : value;
}

Result<void> read_migration_times(const json::object& request, MigrationRequest& read) {
  const auto wait = time_of(request, "patience_ms", kMostGuestCommand, kUsualGuestCommand);
  if (!wait || *wait == Duration::zero())
    return failure("patience_ms is a number from 1 to 3600000");
  read.wait = *wait;
  if (text_of(request, "timeout_ms") != "auto") {
    read.timeout = time_of(request, "timeout_ms", kMostMigrationTimeout, *wait);
    if (!read.timeout || *read.timeout == Duration::zero())
      return failure("timeout_ms is \"auto\", or a number from 1 to 86400000");
  }
  if (given_field(request, "max_pause_ms") != nullptr) {
    read.max_pause = time_of(request, "max_pause_ms", core::kMostMaxPause, {});
    if (!read.max_pause || *read.max_pause < core::kLeastMaxPause)
      return failure("max_pause_ms is a number from 10 to 60000");
  }
  return success();
}

Result<void> read_migration_options(const json::object& request, MigrationRequest& read) {
  if (const auto* mode = given_field(request, "mode"); mode != nullptr && *mode != "auto") {
    if (*mode != "pre-copy" && *mode != "post-copy")
      return failure(R"(mode is "auto", "pre-copy" or "post-copy")");
    read.mode =
        *mode == "pre-copy" ? core::MigrationMode::pre_copy : core::MigrationMode::post_copy;
  }
  if (const auto* bandwidth = given_field(request, "bandwidth_mib")) {
    const auto* mib = bandwidth->if_int64();
    if (mib == nullptr || *mib < 1 || *mib > kMostMigrationBandwidthMib)
      return failure("bandwidth_mib is a number from 1 to 1048576");
    read.bandwidth_mib = static_cast<std::uint64_t>(*mib);
  }
  for (const auto& [key, flag] :
       {std::pair{"copy_storage", &read.copy_storage}, std::pair{"dry_run", &read.dry_run},
        std::pair{"detach", &read.detach}, std::pair{"in_window", &read.in_window}}) {
    const auto* value = given_field(request, key);
    if (value != nullptr && !value->is_bool())
      return failure(std::string(key) + " is true or false");
    *flag = value != nullptr && value->get_bool();
  }
  return success();
}

Result<void> read_planned_move(const json::object& request, MigrationRequest& read) {
  const auto* move = given_field(request, "balance");
  if (move == nullptr) return success();
  if (!move->is_object() || read.to.empty() || read.by_pacemaker ||
      read.mode != core::MigrationMode::pre_copy)
    return failure("balance is an object, and needs `to` and the mode \"pre-copy\"");
  read.balance = {text_of(move->get_object(), "from"),
                  history::recorded_text(text_of(move->get_object(), "why"))};
  return success();
}

}  // namespace

Result<MigrationRequest> read_migration_request(const json::object& request) {
  MigrationRequest read{text_of(request, "guest"), text_of(request, "to"), text_of(request, "id"),
                        request.contains("to_node")};
  if (read.to.empty() && (read.by_pacemaker || given_field(request, "to") != nullptr))
    return failure("`to` is the name of a host");
  if (given_field(request, "id") != nullptr && !is_migration_id(read.id))
    return failure("id is 12 lower-case hex digits");
  if (const auto times = read_migration_times(request, read); !times) return times.error();
  if (const auto options = read_migration_options(request, read); !options) return options.error();
  if (const auto move = read_planned_move(request, read); !move) return move.error();
  auto overrides = resource::read_overrides(request);
  if (!overrides) return overrides.error();
  if (read.to.empty() && request.contains("overrides")) return failure("overrides need `to`");
  read.overrides = std::move(overrides).value();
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
