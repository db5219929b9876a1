// Whether something other than the migration has stopped a guest's processors during a pre-copy
// job. libvirt gives every such stop the reason "migration", and reports a panic only after the
// job. So this goes by QEMU's own events, which libvirt passes on without tainting the guest.
#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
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
  // QEMU was sending the guest before the first event.
  void on_sending() { sending_ = true; }
  // And had stopped it, maybe for a switch that has begun too.
  void on_unseen_stop(std::chrono::microseconds at);
  // running, paused, paused_io_error or crashed.
  port::RunState state() const { return state_; }
  // QEMU has never sent the guest, and it was paused and resumed: before the job, or by its
  // failure.
  bool resumed_unsent() const { return resumed_ && !sending_; }

 private:
  void on_status(std::string_view details, std::chrono::microseconds at);
  void on_foreign_stop();

  bool sending_{false};
  bool resumed_{false};
  bool stop_unseen_{false};
  bool passed_since_unseen_stop_{false};
  bool decided_{false};  // the job has come to its switch, or has failed
  std::optional<std::chrono::microseconds> stopped_at_;
  port::RunState state_{port::RunState::running};
};

// Any thread. Where libvirt passes no events on, the state stays what it was at the begin.
// While the guest is paused, a file in `marker_dir` says so to whoever takes the job over after a
// restart of wardomd or libvirtd. Empty: there are no such files.
class HaltWatch {
 public:
  enum class Job { is_new, is_taken_over };
  HaltWatch(virDomainPtr guest, const std::string& marker_dir, Job job);
  ~HaltWatch();
  HaltWatch(const HaltWatch&) = delete;
  HaltWatch& operator=(const HaltWatch&) = delete;

  struct Shared {
    port::RunState state();
    void update_marker() const;  // with the mutex

    std::mutex mutex;
    HaltEvents events;
    std::string marker;
  };
  // For those who may outlive the watch.
  const std::shared_ptr<Shared>& shared() const { return shared_; }
  port::RunState state() const { return shared_->state(); }
  // After a job that has failed: libvirt resumes a guest that was paused during it. A person's
  // resume stands. `resumed`: the caller has just resumed it, in libvirt's place.
  void restore_pause(virDomainPtr guest, bool resumed);

 private:
  std::shared_ptr<Shared> shared_{std::make_shared<Shared>()};
  virConnectPtr connection_;
  int callback_{-1};
};

// Of a guest that has left by a job whose watch has ended.
bool left_paused(const std::string& marker_dir, const GuestId& guest);

}  // namespace wardom::libvirt
