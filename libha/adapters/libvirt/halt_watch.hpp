// Whether something other than the migration has stopped a guest's processors during a pre-copy
// job. libvirt gives every such stop the reason "migration", and reports a panic only after the
// job. So this goes by QEMU's own events, which libvirt passes on without tainting the guest.
#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/port/hypervisor.hpp"

namespace wardom::libvirt {

// What follows from the events. Pure.
class HaltEvents {
 public:
  // `details`: the event's JSON. `at`: QEMU's time stamp.
  void on_event(std::string_view event, std::string_view details, std::chrono::microseconds at);
  // Before the job: libvirt shows the guest as paused.
  void on_paused() { state_ = port::RunState::paused; }
  // running, paused, paused_io_error or crashed.
  port::RunState state() const { return state_; }

 private:
  void on_status(std::string_view details, std::chrono::microseconds at);
  void on_foreign_stop();

  bool decided_{false};  // the job has come to its switch, or has failed
  std::optional<std::chrono::microseconds> stopped_at_;
  port::RunState state_{port::RunState::running};
};

// Any thread. Where libvirt passes no events on, the state stays what it was at the begin.
class HaltWatch {
 public:
  explicit HaltWatch(virDomainPtr guest);
  ~HaltWatch();
  HaltWatch(const HaltWatch&) = delete;
  HaltWatch& operator=(const HaltWatch&) = delete;

  struct Shared {
    port::RunState state();

    std::mutex mutex;
    HaltEvents events;
  };
  // For those who may outlive the watch.
  const std::shared_ptr<Shared>& shared() const { return shared_; }
  port::RunState state() const { return shared_->state(); }

 private:
  std::shared_ptr<Shared> shared_{std::make_shared<Shared>()};
  virConnectPtr connection_;
  int callback_{-1};
};

}  // namespace wardom::libvirt
