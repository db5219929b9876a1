// The resources of one Redfish service, fetched as often as each kind needs and as time allows.
//
// A full inventory takes hundreds of requests, and a real BMC needs minutes for them. So each round
// walks all resources, but most of them from memory; what it has no time to fetch, the next does.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/adapters/power/redfish/access.hpp"
#include "libha/core/health/sample.hpp"
#include "libha/features/health/bmc/own_bmc.hpp"

namespace wardom::health_bmc {

using Json = boost::json::value;

inline constexpr std::size_t kMaxMembers = 512;     // of one collection or array
inline constexpr std::size_t kMaxResources = 4096;  // in one round
inline constexpr std::size_t kMaxCachedBytes = std::size_t{8} * 1024 * 1024;

enum class Pace : std::uint8_t {
  always,     // each round, or the round fails
  sensor,     // each round that has the time
  log,        // every 2 minutes
  inventory,  // every 10 minutes
};

struct Fetched {
  enum class Kind : std::uint8_t { found, missing, refused, unreachable };
  Kind kind{Kind::missing};
  std::string text{};  // the body, or what went wrong
};

class Resources {
 public:
  struct Round {
    std::function<Fetched(const std::string& path)> fetch;
    // Later only requests of the pace `always` begin.
    Clock::time_point until{Clock::time_point::max()};
    Clock::duration inventory_for{Clock::duration::max()};  // what logs and inventory may take
    core::Sample* sample{nullptr};                          // takes what is rejected
  };

  explicit Resources(redfish::Origin origin) : origin_(std::move(origin)) {}

  void begin(Round round);
  // Forgets what the round has not asked for.
  void end();
  // Everything is fetched again, as time allows.
  void expire();

  // Null: it is not there, cannot be read, or its turn has not come.
  Json get(const std::string& path, Pace pace);
  // The same for a link; it never leaves the BMC.
  Json follow(const Json& link, Pace pace);
  // Those that can be read, each once. An entry that is more than a link is taken as it is.
  std::vector<Json> follow_all(const Json& links, Pace pace);
  // Of the collection that `link` names, from all its pages.
  std::vector<Json> members(const Json& link, Pace pace);
  // Empty: none, or not at this BMC. Without a fragment or a slash at the end.
  std::string path_of(const Json& link);
  std::string next_page(const Json& collection);

  // Whether all that this round has asked for was fetched since the last expire().
  bool is_complete() const { return complete_; }
  // Why a resource of the pace `always` could not be read; empty: all could.
  const std::string& failure() const { return failure_; }

 private:
  struct Entry {
    std::string body{};
    std::string problem{};
    std::optional<Clock::time_point> fetched{};  // nullopt: expired
    bool faulty{false};
    bool hangs{false};  // its last request got no response
    bool used{false};
  };

  bool is_due(const Entry& entry, Pace pace) const;
  void refresh(const std::string& path, Entry& entry, Pace pace);
  std::string local(std::string_view link);

  const redfish::Origin origin_;
  std::map<std::string, Entry> entries_;
  std::size_t cached_bytes_{0};
  Round round_;
  std::size_t asked_{0};
  Clock::time_point began_;
  Clock::time_point sensors_since_;  // the pass over the sensors may take several rounds
  bool sensors_left_{false};
  bool unreachable_{false};
  bool complete_{true};
  std::string failure_;
};

// The entries of an array, at most kMaxMembers; none if it is something else.
std::vector<const Json*> entries_of(const Json& array);

}  // namespace wardom::health_bmc
