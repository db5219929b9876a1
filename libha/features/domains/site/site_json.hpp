// A picture of the site as JSON: for `status --all`, and for the console. Pure.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "libha/features/domains/site/picture.hpp"
#include "libha/features/domains/site/problem.hpp"

namespace wardom::site {

// The `domains` of `wardomctl status --all`.
boost::json::array domain_list(const Picture& picture);

// The parts of the request `site` (docs/internals/console-views.md). A domain lacks `own` and
// `problems`. The rows are serialized: there may be tens of thousands.
boost::json::object domain_summary(const DomainSeen& domain, const Config& config);
std::string host_rows(const Picture& picture);
std::string guest_rows(const Picture& picture);
boost::json::object to_json(const Problem& problem);
boost::json::object severity_counts(const std::vector<Problem>& problems);

}  // namespace wardom::site
