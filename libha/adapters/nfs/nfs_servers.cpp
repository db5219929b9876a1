#include "libha/adapters/nfs/nfs_servers.hpp"

#include <boost/asio/post.hpp>

#include "libha/adapters/nfs/lock_release.hpp"
#include "libha/adapters/nfs/tcp.hpp"

namespace wardom::nfs {

void NfsServers::release(const core::ReleaseLocks& order) {
  constexpr std::size_t kWorkers = 4;
  if (!workers_) workers_.emplace(kWorkers);
  boost::asio::post(*workers_, [this, order, deadline = boot_time() + core::kLockReleaseTimeout] {
    answered_(release_locks(order, deadline));
  });
}

}  // namespace wardom::nfs
