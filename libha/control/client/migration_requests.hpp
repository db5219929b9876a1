// How a client waits for the end of a migration.
#pragma once

#include <boost/json.hpp>
#include <chrono>

#include "libha/base/json/lookup.hpp"

namespace wardom::control {

// For one answer about a migration; one that takes longer is asked about again.
inline constexpr std::chrono::milliseconds kLongestMigrationWait = std::chrono::hours{1};

// `migration`: the result of an answer that has come before its end.
inline boost::json::object wait_request(const boost::json::value& migration) {
  return {{"do", "migration-wait"},
          {"id", json_lookup::text_at(migration, "/id")},
          {"host", json_lookup::text_at(migration, "/from")},
          {"patience_ms", kLongestMigrationWait.count()}};
}

}  // namespace wardom::control
