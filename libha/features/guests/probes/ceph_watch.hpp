// Keeps finding out whether this host can take part in storage fencing (ceph::examine_access). A
// thread of its own asks, since Ceph can hang. The loop's thread calls.
#pragma once

#include <chrono>
#include <future>
#include <optional>

#include "libha/adapters/ceph/own_access.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::daemon {

class CephWatch {
 public:
  CephWatch(const Config& config, const HostConfig& self)
      : question_{config.ceph.value_or(Config::Ceph{}), self, config.volume.path} {}

  // Returns what is to be published, when that has changed.
  std::optional<StoreAccess> every_second(const Geometry& geometry, Instant now);
  // The cluster of the state volume, as in StoreKeys; empty: not known.
  [[nodiscard]] std::string store() const {
    return access_ && !access_->stores.empty() ? access_->stores.front().store : "";
  }

 private:
  std::optional<StoreAccess> take(const ceph::OwnAccess& found, Instant now);

  ceph::AccessQuestion question_;
  std::future<ceph::OwnAccess> answer_;
  Instant next_question_{};
  Instant next_rights_{};
  std::optional<Instant> unanswered_since_;
  std::optional<StoreAccess> access_;
};

}  // namespace wardom::daemon
