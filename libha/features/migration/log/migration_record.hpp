// What is kept of one migration, and its JSON: as it is printed, stored and sent to other hosts.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::history {

// Of a record's attempts the newest are kept, and of a text its beginning.
inline constexpr std::size_t kMaxRecordedAttempts = 12;
inline constexpr std::size_t kMaxRecordedTextBytes = 600;

enum class MigrationState : std::uint8_t {
  checking,
  queued,
  running,
  verifying,  // the guest has switched to its target
  done,
  failed,
  cancelled,
  unverified,   // the guest has switched, and its probe has not answered there
  interrupted,  // its source's wardomd has stopped before the end
  unknown,      // of a copy: its source does not say what became of it
};

constexpr bool has_ended(MigrationState state) { return state > MigrationState::verifying; }
const char* to_text(MigrationState state);
const char* to_text(core::MigrationMethod method);
const char* to_text(core::MigrationCause cause);

struct MigrationAttempt {
  std::string to;
  core::MigrationMethod method{core::MigrationMethod::pre_copy};
  WallTime began_at{};
  std::string why{};  // it has failed
  friend bool operator==(const MigrationAttempt&, const MigrationAttempt&) = default;
};

// nullopt: not known.
struct MigrationFigures {
  std::optional<std::int64_t> total_ms{};        // from the request to the end
  std::optional<std::int64_t> waited_ms{};       // of that, before the first attempt
  std::optional<std::int64_t> pause_ms{};        // from the stop at the source to the resumption
  std::optional<std::int64_t> pause_error_ms{};  // by so much at most the two hosts' clocks mislead
  std::optional<std::int64_t> downtime_ms{};     // libvirt's own figure
  std::optional<std::int64_t> bytes{};           // of all attempts, as `passes`
  std::optional<std::int64_t> passes{};
  std::optional<bool> encrypted{};
  std::optional<bool> verified{};  // by the guest's probe
  friend bool operator==(const MigrationFigures&, const MigrationFigures&) = default;
};

// Hosts are named, so that a record outlives a change of wardom.toml. Times are the source's.
struct MigrationRecord {
  std::string id;
  std::int64_t revision{0};  // of two copies, the higher is the newer
  GuestId guest{};
  std::string name{};
  std::string by{};  // "root on n1"
  core::MigrationCause cause{core::MigrationCause::command};
  std::string from{};
  std::string to{};  // empty: not chosen yet
  MigrationState state{MigrationState::checking};
  std::string why{};  // what it waits for, or why it has ended so
  WallTime asked_at{};
  std::optional<WallTime> ended_at{};
  std::vector<MigrationAttempt> attempts{};
  MigrationFigures figures{};
  std::string reason{};  // of balancing: why its planner has chosen this migration
  friend bool operator==(const MigrationRecord&, const MigrationRecord&) = default;
};

// Valid UTF-8 of at most kMaxRecordedTextBytes.
std::string recorded_text(std::string_view text);

boost::json::object to_json(const MigrationRecord& record);
// nullopt: it is no record. Keys that a later release has added are ignored.
std::optional<MigrationRecord> read_migration_record(const boost::json::value& value);

}  // namespace wardom::history
