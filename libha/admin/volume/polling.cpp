#include "libha/admin/volume/polling.hpp"

#include <ctime>

#include "libha/adapters/volume/disk/block_io.hpp"

namespace wardom::volume_admin {

void poll_pause() {
  constexpr timespec kInterval{0, 200'000'000};
  ::nanosleep(&kInterval, nullptr);
}

bool watch_for(std::chrono::milliseconds t_f, const std::function<bool()>& seen) {
  constexpr timespec kInterval{0, 250'000'000};
  const auto until = disk::raw_now() + t_f * 3 / 8;
  while (disk::raw_now() < until) {
    ::nanosleep(&kInterval, nullptr);
    if (seen()) return true;
  }
  return false;
}

}  // namespace wardom::volume_admin
