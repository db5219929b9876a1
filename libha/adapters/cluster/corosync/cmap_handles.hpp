// The calls of libcmap that create or free a handle, one thread at a time. libqb keeps a process's
// handles in a table without a lock, so two threads can be given the same slot. libcmap then drops
// every event of the loser's tracker, and reports no error.
#pragma once

#include <corosync/cmap.h>

#include <cstdint>
#include <optional>

namespace wardom {

cs_error_t open_cmap(cmap_handle_t* cmap, std::optional<cmap_map_t> which = {});
// Until the handle is closed.
cs_error_t track_cmap(cmap_handle_t cmap, const char* key, std::int32_t events,
                      cmap_notify_fn_t notify, void* context);
void close_cmap(cmap_handle_t cmap);

}  // namespace wardom
