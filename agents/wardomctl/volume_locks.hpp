// Who owns each domain's lock, as the ballot cells of a whole volume say.
#pragma once

#include <map>

#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/features/domains/site/locks.hpp"

namespace wardom::ctl {

using site::LockSeen;

std::map<DomainId, LockSeen> locks_of(const Geometry& geometry, const disk::Survey& survey);

}  // namespace wardom::ctl
