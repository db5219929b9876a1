// Joins the answers of several hosts to one request for history. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <vector>

#include "libha/features/health/query/query.hpp"

namespace wardom::health_query {

// The result has the form of one host's answer, and can be merged again. Where hosts know different
// guests by one name, the one that was seen last counts.
boost::json::object merge(Show show, const std::vector<boost::json::value>& answers);

}  // namespace wardom::health_query
