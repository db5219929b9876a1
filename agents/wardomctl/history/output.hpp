// History as text for people, as CSV and as JSON.
#pragma once

#include <string>

#include "agents/wardomctl/history/chart.hpp"
#include "agents/wardomctl/history/source.hpp"
#include "libha/api/migrations.hpp"
#include "libha/base/text/table.hpp"
#include "libha/features/health/query/query.hpp"

namespace wardom::ctl::past {

std::string series_text(const std::string& about, const SeriesData& data, Screen screen,
                        const Paint& paint);
std::string listing_text(const health_query::Query& query, const Listing& listing,
                         const Paint& paint);

std::string series_csv(const SeriesData& data);
std::string listing_csv(const health_query::Query& query, const Listing& listing);

struct ExportHead {
  std::string about;
  std::string kind;  // "host" or "guest"
  std::optional<std::string> uuid;
  std::int64_t since_ms, until_ms;
  std::vector<api::SilentHost> silent;
  std::vector<std::string> notes;
};
BOOST_DESCRIBE_STRUCT(ExportHead, (), (about, kind, uuid, since_ms, until_ms, silent, notes))

struct ExportedPoint {
  std::int64_t at_ms, step_ms;
  double min, mean, max;
  std::int64_t readings;
};
BOOST_DESCRIBE_STRUCT(ExportedPoint, (), (at_ms, step_ms, min, mean, max, readings))

struct ExportedSeries : ExportHead {
  std::string series;
  std::string unit;
  std::vector<ExportedPoint> points{};
};
BOOST_DESCRIBE_STRUCT(ExportedSeries, (ExportHead), (series, unit, points))

struct ExportedListing : ExportHead, Listing {};
BOOST_DESCRIBE_STRUCT(ExportedListing, (ExportHead, Listing), ())

boost::json::object series_json(const health_query::Query& query, const SeriesData& data,
                                const Remarks& remarks);
boost::json::object listing_json(const health_query::Query& query, const Listing& listing,
                                 const Remarks& remarks);

}  // namespace wardom::ctl::past
