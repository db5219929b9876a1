// The files that the domain changes on all its hosts together: the cluster key and corosync.conf.
// Each has a thread of its own, so that a slow disk never holds the loop up.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <cstddef>
#include <optional>

#include "agents/wardomd/context.hpp"
#include "libha/adapters/host/files/device_files.hpp"
#include "libha/adapters/host/files/key_files.hpp"

namespace wardom::daemon {

class ClusterFiles {
 public:
  explicit ClusterFiles(const Context& context);

  // Of a change of the key that was under way when the last wardomd ended.
  std::optional<runtime::NextKey> next_key();
  runtime::KeyStore key_store();
  // One after the other, in the order of the ring.
  void on_device_ask(const wire::DeviceAsk& ask);

 private:
  const Context& context_;
  KeyFiles key_files_;
  DeviceFiles device_files_;  // its worker's alone
  std::size_t devices_asked_{0};
  // The last: their work uses what is above.
  boost::asio::thread_pool key_writer_{1};
  boost::asio::thread_pool device_writer_{1};
};

}  // namespace wardom::daemon
