// A connection to a Ceph cluster, by librados. Failures are thrown, and end the one request that
// this process serves.
#pragma once

#include <rados/librados.h>

#include <boost/json/object.hpp>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "libha/adapters/ceph/messages.hpp"

namespace wardom::ceph {

struct Failure : std::runtime_error {
  Failure(Fault its_fault, const std::string& text) : std::runtime_error(text), fault(its_fault) {}
  Fault fault;
};

// Returns what a call of Ceph has returned, unless that is an error. `doing`: "open pool rbd".
int checked(int result, const std::string& doing);

using Pool = std::unique_ptr<void, decltype(&rados_ioctx_destroy)>;

class Cluster {
 public:
  Cluster(const Login& login, std::int64_t timeout_ms);

  [[nodiscard]] std::string fsid() const;
  // Of this client, as the cluster sees it.
  [[nodiscard]] std::string address() const;
  // This host's own addresses on the ways to the monitors.
  [[nodiscard]] std::vector<std::string> source_addresses() const;
  // name: POOL or POOL/NAMESPACE.
  [[nodiscard]] Pool open_pool(const std::string& name) const;
  void set(const char* option, const std::string& value) const;
  // Later requests of this client are served only by OSDs that know the newest blocklist.
  void wait_for_latest_map() const;

  struct Answer {
    int result{0};  // as an errno, negated
    std::string output;
  };
  // Any thread.
  [[nodiscard]] Answer command(const boost::json::object& command) const;

 private:
  rados_t handle_{nullptr};  // never shut down: that can take seconds, and the process ends
};

}  // namespace wardom::ceph
