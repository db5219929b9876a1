// Gets history page by page: from wardomd, from this host's file where a daemon does not run, or
// from a file that is named.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agents/wardomctl/history/chart.hpp"
#include "libha/features/health/query/query.hpp"

namespace wardom::ctl::past {

inline constexpr std::int64_t kMaxExportedPoints = 100'000;
inline constexpr std::size_t kMaxListedEvents = 20'000;

// The command ends with it.
struct Refusal {
  int exit_code;
  std::string message;
};

struct SeriesData {
  std::string name{};
  std::string unit{};
  Curve curve{};
  std::vector<std::int64_t> steps_ms{};  // of each point: older ones may be longer
};

struct Listing {
  std::vector<api::HistorySeries> series{};
  std::vector<api::HistoryEvent> events{};  // the oldest first
  bool more_events{false};                  // there are older ones in the period
  std::int64_t unreadable_lines{0};
};
BOOST_DESCRIBE_STRUCT(Listing, (), (series, events, more_events, unreadable_lines))

// What the answers have said besides their data.
struct Remarks {
  std::string uuid{};                           // of a guest
  std::map<std::string, std::string> silent{};  // why, by host
  std::set<std::string> notes{};
};

// Its functions throw a Refusal.
class Source {
 public:
  // `file`: empty for the domain's history.
  Source(std::string socket, std::string file)
      : socket_(std::move(socket)), file_(std::move(file)) {}

  // With a `step_ms`, it asks as often as the period needs.
  SeriesData points(health_query::Query query);
  Listing listing(health_query::Query query, std::size_t most_events);
  [[nodiscard]] const Remarks& remarks() const { return remarks_; }

 private:
  api::History page(const health_query::Query& query);
  api::History from_file(const std::string& file, const health_query::Query& query);
  api::History from_domain(const health_query::Query& query);

  std::string socket_;
  std::string file_;
  Remarks remarks_;
};

}  // namespace wardom::ctl::past
