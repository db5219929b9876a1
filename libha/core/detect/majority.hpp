// The observer's side of a lease that a majority can extend for the time M (decision 0068). Such a
// lease expires after D + M of silence; or after D, if so many hosts have given no grant that the
// others are no majority. Pure.
#pragma once

#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// As this host's slot is to say them now; none until the slots have been read.
MajorityTerms published_terms(const Evidence& evidence);
// The most by which a member's terms prolong D.
Duration longest_majority_delay(const Evidence& evidence);

// For how much longer than `d` the silence of this member has to last. slot: of the boot in
// question. The silence is timed from `since`, and was seen last at `seen`.
Duration majority_delay(const Evidence& evidence, const MemberEvidence& member, const Slot& slot,
                        Duration d, Instant since, Instant seen);

// Of the directory that has just these two hosts.
std::uint64_t pair_digest(HostId one, HostId other);

// The previous daemon believed its BMC about a silence that still lasts.
bool bmc_is_recalled_credible(const Evidence& evidence, const MemberEvidence& member);
// The member's power was off at that time, and has been since it fell silent. Its next boot times
// others only afterwards, so the reading stands for its grant. nullopt: no credible reading.
std::optional<Instant> credibly_off_at(const Evidence& evidence, HostId host, Instant now);
// The boot ids in the slots of all such members, as they were read last.
std::vector<Bits128> credibly_off_boots(const Evidence& evidence, Instant now);

}  // namespace wardom::core
