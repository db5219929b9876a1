// Joins the answers of several hosts to one request for history. Pure.
#pragma once

#include <vector>

#include "libha/features/health/query/query.hpp"

namespace wardom::health_query {

// The result has the form of one host's answer, and can be merged again. Where hosts know different
// guests by one name, the one that was seen last counts.
api::History merge(Show show, const std::vector<api::History>& answers);

}  // namespace wardom::health_query
