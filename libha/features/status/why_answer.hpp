// What `wardomctl why` says first: what holds now, and how the last failure went.
#pragma once

#include <string>
#include <vector>

#include "libha/features/context.hpp"

namespace wardom::daemon {

// `last`: the newest recovery that concerns it; nullptr: none.
std::vector<std::string> answer_about(const StatusContext& sight, const core::HostView& host,
                                      const runtime::Recovery* last);
std::vector<std::string> answer_about(const StatusContext& sight, const core::GuestView& guest,
                                      const runtime::Recovery* last);

// Why the guest is not in the domain that it comes from; empty: it is there.
std::string away_text(const Sight& sight, const GuestEntry& entry);

}  // namespace wardom::daemon
