// Tells that a pre-copy migration has succeeded and the guest's QEMU is ending, before libvirt's
// call returns. The guest stands still meanwhile: libvirt looks for the end of a process every
// 200 ms, and the kernel needs time to free a large guest's memory.
//
// It goes by two facts (docs/internals/decisions/0021). libvirtd's status file of the guest is in
// phase `confirm3`, which it enters only once the target has all of the guest, and from which it
// never resumes it. And every thread of that QEMU is exiting. Where either cannot be seen, this
// class stays silent, and libvirt's answer counts.
#pragma once

#include <pthread.h>

#include <functional>
#include <optional>
#include <string>

#include "libha/base/proc/descriptor.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::libvirt {

class DepartureWatch {
 public:
  // Before the job begins. `departed` is called at most once, in a thread of this object, and not
  // after the destructor has returned.
  DepartureWatch(const GuestId& guest, const std::string& name, const std::string& pid_dir,
                 std::function<void()> departed);
  ~DepartureWatch();
  DepartureWatch(const DepartureWatch&) = delete;
  DepartureWatch& operator=(const DepartureWatch&) = delete;
  DepartureWatch(DepartureWatch&&) = delete;
  DepartureWatch& operator=(DepartureWatch&&) = delete;

 private:
  bool await_confirmation() const;
  bool await_exit() const;
  bool is_confirmed() const;

  std::string status_file_;
  GuestProcess qemu_;
  proc::Descriptor changes_;  // inotify
  proc::Descriptor stop_;     // eventfd
  std::optional<pthread_t> thread_;
};

}  // namespace wardom::libvirt
