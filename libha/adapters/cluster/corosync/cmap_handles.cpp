#include "libha/adapters/cluster/corosync/cmap_handles.hpp"

#include <mutex>

namespace wardom {
namespace {

// A corosync that holds its owner would hold those who wait for it too.
std::unique_lock<std::mutex> lock_cmap_handles() {
  static std::mutex mutex;
  return std::unique_lock(mutex);
}

}  // namespace

cs_error_t open_cmap(cmap_handle_t* cmap, std::optional<cmap_map_t> which) {
  const auto lock = lock_cmap_handles();
  return which ? cmap_initialize_map(cmap, *which) : cmap_initialize(cmap);
}

cs_error_t track_cmap(cmap_handle_t cmap, const char* key, std::int32_t events,
                      cmap_notify_fn_t notify, void* context) {
  const auto lock = lock_cmap_handles();
  cmap_track_handle_t track = 0;
  return cmap_track_add(cmap, key, events, notify, context, &track);
}

void close_cmap(cmap_handle_t cmap) {
  const auto lock = lock_cmap_handles();
  cmap_finalize(cmap);
}

}  // namespace wardom
