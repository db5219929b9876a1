// How a client waits for the end of a migration.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <string>

#include "libha/api/migrations.hpp"

namespace wardom::control {

// For one answer about a migration; one that takes longer is asked about again.
inline constexpr std::chrono::milliseconds kLongestMigrationWait = std::chrono::hours{1};

inline boost::json::object wait_request(const std::string& id, const std::string& source) {
  return api::request_of<api::WaitForMigration>({id, source, kLongestMigrationWait});
}

}  // namespace wardom::control
