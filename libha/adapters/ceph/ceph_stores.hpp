// The port Stores, by Ceph's blocklist. A thread of its own runs wardom-ceph for each order.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>

#include "libha/base/proc/descriptor.hpp"
#include "libha/config/config.hpp"
#include "libha/port/stores.hpp"

namespace wardom::ceph {

class CephStores final : public port::Stores {
 public:
  // volume_uuid: of the state volume in use; it is called by submit().
  CephStores(Config::Ceph ceph, std::function<Bits128()> volume_uuid, port::StoreEvents answered);
  ~CephStores();
  CephStores(const CephStores&) = delete;
  CephStores& operator=(const CephStores&) = delete;

  void submit(const core::StoreOrder& order, Duration within) override;

 private:
  [[nodiscard]] core::StoreAnswer carry_out(const core::StoreOrder& order, const Bits128& volume,
                                            Duration not_after) const;

  const Config::Ceph ceph_;
  const std::function<Bits128()> volume_uuid_;
  const port::StoreEvents answered_;
  proc::Descriptor closing_;  // an eventfd
  boost::asio::thread_pool worker_{1};
};

}  // namespace wardom::ceph
