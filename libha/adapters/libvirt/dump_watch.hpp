// Tells while libvirt writes the core dump of a guest that has crashed (<on_crash>coredump-…, or
// <watchdog action='dump'>). No event says when a dump begins or fails, so libvirt is polled, on a
// connection of its own.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "libha/adapters/libvirt/job_lane.hpp"

namespace wardom::libvirt {

class DumpWatch {
 public:
  // Called in a thread of the watch, also after this object's end: true while the dump is written,
  // then false once. Returns whether the guest is still crashed, and so of interest.
  using Dumping = std::function<bool(const GuestId&, bool)>;

  // `limit`: a dump that has taken longer counts as none.
  DumpWatch(std::string uri, std::chrono::milliseconds limit, Dumping dumping);
  ~DumpWatch() { watches_->end(); }
  DumpWatch(const DumpWatch&) = delete;
  DumpWatch& operator=(const DumpWatch&) = delete;

  // Returns at once, and calls nothing back in this thread.
  void on_crash(const GuestId& guest);

 private:
  const std::string uri_;
  const std::chrono::milliseconds limit_;
  const Dumping dumping_;
  const std::shared_ptr<JobLane> watches_;
};

}  // namespace wardom::libvirt
