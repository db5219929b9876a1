// Follows the nodelist of the running corosync, which may differ from corosync.conf. It has a
// thread of its own, because cmap does not answer while membership is being synchronised.
#pragma once

#include <functional>
#include <memory>

#include "libha/adapters/cluster/corosync_conf/node_list.hpp"

namespace wardom {

class NodeListWatch {
 public:
  // `changed` is called on the watch's thread, with an empty list when corosync goes away.
  explicit NodeListWatch(std::function<void(corosync_conf::NodeList)> changed);
  // No call follows.
  ~NodeListWatch();
  NodeListWatch(const NodeListWatch&) = delete;
  NodeListWatch(NodeListWatch&&) = delete;
  NodeListWatch& operator=(const NodeListWatch&) = delete;
  NodeListWatch& operator=(NodeListWatch&&) = delete;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;  // shared with its thread, which may outlive this object
};

}  // namespace wardom
