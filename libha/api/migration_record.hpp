// What is kept of one migration: as it is printed, stored and sent to other hosts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/base/json/core_values.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::core {

BOOST_DESCRIBE_ENUM(MigrationMethod, pre_copy, post_copy)
BOOST_DESCRIBE_ENUM(MigrationCause, command, pacemaker, maintenance, health, balance, network)

}  // namespace wardom::core

namespace wardom::history {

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

BOOST_DESCRIBE_ENUM(MigrationState, checking, queued, running, verifying, done, failed, cancelled,
                    unverified, interrupted, unknown)
BOOST_DESCRIBE_STRUCT(MigrationAttempt, (), (to, method, began_at, why))
BOOST_DESCRIBE_STRUCT(MigrationFigures, (),
                      (total_ms, waited_ms, pause_ms, pause_error_ms, downtime_ms, bytes, passes,
                       encrypted, verified))
BOOST_DESCRIBE_STRUCT(MigrationRecord, (),
                      (id, revision, name, guest, by, cause, reason, state, why, from, to, asked_at,
                       ended_at, figures, attempts))

inline void json_keys(mapping::Keys<MigrationAttempt>& keys) {
  using A = MigrationAttempt;
  keys.may_lack()
      .tolerate_wrong_values()
      .null_if_default(&A::to, &A::why)
      .limit({.least = 0}, &A::began_at)
      .rename(&A::method, "mode")
      .rename(&A::began_at, "began_at_ms");
}

inline void json_keys(mapping::Keys<MigrationFigures>& keys) {
  using F = MigrationFigures;
  keys.may_lack().tolerate_wrong_values().limit({.least = 0}, &F::total_ms, &F::waited_ms,
                                                &F::pause_ms, &F::pause_error_ms, &F::downtime_ms,
                                                &F::bytes, &F::passes);
}

inline void json_keys(mapping::Keys<MigrationRecord>& keys) {
  using R = MigrationRecord;
  const auto is_done = [](const R& record) { return record.state == MigrationState::done; };
  const auto last_method = [](const R& record) {
    return record.attempts.empty() ? std::nullopt : std::optional(record.attempts.back().method);
  };
  keys.may_lack()
      .tolerate_wrong_values()
      .require(&R::id, &R::guest, &R::from, &R::asked_at)
      .null_if_default(&R::by, &R::reason, &R::why, &R::to)
      .limit({.least = 0}, &R::revision, &R::asked_at, &R::ended_at)
      .derive_before(&R::why, "done", is_done)
      .derive_before(&R::asked_at, "mode", last_method)
      .rename(&R::name, "guest")
      .rename(&R::guest, "uuid")
      .rename(&R::asked_at, "asked_at_ms")
      .rename(&R::ended_at, "ended_at_ms")
      .flatten(&R::figures);
}

}  // namespace wardom::history
