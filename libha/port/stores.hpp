// Port: shared storage that can bar a host.
//
// A call returns at once. Each order gets exactly one answer, from a thread of the adapter, also
// where the store hangs. Orders are carried out one after another.
#pragma once

#include <functional>

#include "libha/core/model/storage_fence.hpp"

namespace wardom::port {

using StoreEvents = std::function<void(core::StoreAnswer)>;

class Stores {
 public:
  // within: no command that changes a store is sent later than this from now.
  virtual void submit(const core::StoreOrder& order, Duration within) = 0;

 protected:
  ~Stores() = default;
};

}  // namespace wardom::port
