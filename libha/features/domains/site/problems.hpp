// What the state volume shows to be wrong in a domain. Pure.
#pragma once

#include <vector>

#include "libha/features/domains/site/picture.hpp"
#include "libha/features/domains/site/problem.hpp"

namespace wardom::site {

// No text has a time span in it, so that they stay the same for as long as their causes do.
std::vector<Problem> problems_of(const DomainSeen& domain, const Config& config,
                                 const Geometry& geometry);

}  // namespace wardom::site
