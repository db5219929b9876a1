// The requests by which a plan of balancing is carried out, by wardomctl and by wardomd itself.
#pragma once

#include <boost/json.hpp>
#include <chrono>
#include <string>

#include "libha/json/lookup.hpp"

namespace wardom::control {

// For one answer about a migration; one that takes longer is asked about again.
inline constexpr std::chrono::milliseconds kLongestMigrationWait = std::chrono::hours{1};

// To be asked before each migration. `now`: also outside the time windows.
inline boost::json::object may_apply_request(bool now, bool first) {
  return {{"do", "balance-may-apply"}, {"now", now}, {"begins", first}};
}

// `move`: one of a plan's.
inline boost::json::object request_for_move(const boost::json::value& move, const std::string& by) {
  using json_lookup::text_at;
  return {{"do", "migration-request"},
          {"guest", text_at(move, "/uuid")},
          {"to", text_at(move, "/to")},
          {"mode", "pre-copy"},
          {"balance",
           boost::json::object{{"from", text_at(move, "/from")}, {"why", text_at(move, "/why")}}},
          {"by", by},
          {"patience_ms", kLongestMigrationWait.count()},
          {"timeout_ms", "auto"}};
}

// `migration`: the result of an answer that has come before its end.
inline boost::json::object wait_request(const boost::json::value& migration) {
  return {{"do", "migration-wait"},
          {"id", json_lookup::text_at(migration, "/id")},
          {"host", json_lookup::text_at(migration, "/from")},
          {"patience_ms", kLongestMigrationWait.count()}};
}

}  // namespace wardom::control
