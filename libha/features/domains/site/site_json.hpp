// A picture of the site as JSON: for `status --all`, and for the console. Pure.
#pragma once

#include <boost/json/serialize.hpp>
#include <string>
#include <vector>

#include "libha/api/domain_views.hpp"
#include "libha/features/domains/site/picture.hpp"
#include "libha/features/domains/site/problem.hpp"

namespace wardom::site {

// The `domains` of `wardomctl status --all`.
std::vector<api::ListedDomain> domain_list(const Picture& picture);

// The parts of the request `site` (docs/internals/console-views.md). A domain lacks `own` and
// `problems`. The rows are serialized: there may be tens of thousands.
api::SiteDomain domain_summary(const DomainSeen& domain, const Config& config);
std::string host_rows(const Picture& picture);
std::string guest_rows(const Picture& picture);
api::RatedProblem rated_problem(const Problem& problem);
api::ProblemCounts severity_counts(const std::vector<Problem>& problems);

// For a reply that is joined from serialized parts: a struct without its braces, and `"key":`.
template <class Struct>
std::string serialized_fields(const Struct& fields) {
  const auto text = boost::json::serialize(mapping::write(fields));
  return text.substr(1, text.size() - 2);
}
template <class Member>
std::string serialized_key(Member member) {
  return '"' + mapping::key_of(member) + "\":";
}

}  // namespace wardom::site
