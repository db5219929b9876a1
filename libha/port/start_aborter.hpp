// Port: ends a start without libvirt's help, for when libvirtd does not answer.
#pragma once

#include <string>

#include "libha/core/base/ids.hpp"

namespace wardom::port {

class StartAborter {
 public:
  // Returns at once. Answered by a core::ActDone with this ticket and Act::abort_start. ok: no
  // process of the guest's QEMU is left, and a start that the hook has allowed so far can no longer
  // spawn one; `stopped` is by_admin if one had been spawned. The caller must make the hook deny
  // the guest before it calls this.
  virtual void abort_start(Ticket ticket, GuestId guest, std::string name) = 0;

 protected:
  ~StartAborter() = default;
};

}  // namespace wardom::port
