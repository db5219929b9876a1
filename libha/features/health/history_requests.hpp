// The command "history": asks the host, or for a guest all hosts of the domain, and merges what
// their wardom-health answers. On the loop's thread.
#pragma once

#include "libha/api/history.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/health/history_client.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

// A host that does not answer is no error: it stands in the result's "silent".
void gather_history(const SightSource& sight, Relay& relay, const Call<api::GetHistory>& call);

// The command "history-here", which hosts ask of each other.
void history_here(HistoryClient& client, const Call<api::GetHistoryHere>& call);

}  // namespace wardom::daemon
