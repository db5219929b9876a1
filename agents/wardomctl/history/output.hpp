// History as text for people, as CSV and as JSON.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "agents/wardomctl/history/chart.hpp"
#include "agents/wardomctl/history/source.hpp"
#include "libha/base/text/table.hpp"
#include "libha/features/health/query/query.hpp"

namespace wardom::ctl::past {

std::string series_text(const std::string& about, const SeriesData& data, Screen screen,
                        const Paint& paint);
std::string listing_text(const health_query::Query& query, const Listing& listing,
                         const Paint& paint);

std::string series_csv(const SeriesData& data);
std::string listing_csv(const health_query::Query& query, const Listing& listing);

boost::json::object series_json(const health_query::Query& query, const SeriesData& data,
                                const Remarks& remarks);
boost::json::object listing_json(const health_query::Query& query, const Listing& listing,
                                 const Remarks& remarks);

}  // namespace wardom::ctl::past
