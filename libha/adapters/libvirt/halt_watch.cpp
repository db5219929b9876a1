#include "libha/adapters/libvirt/halt_watch.hpp"

#include <libvirt/libvirt-qemu.h>

#include <algorithm>
#include <initializer_list>
#include <string>

namespace wardom::libvirt {
namespace {

constexpr const char* kHaltEvents =
    "^(STOP|RESUME|MIGRATION|MIGRATION_PASS|GUEST_PANICKED|WATCHDOG|BLOCK_IO_ERROR)$";
// A job that fails so long after a stop, and has not come to its switch, did not make that stop.
constexpr std::chrono::seconds kSwitchFollowsStop{1};

bool names_any(std::string_view json, std::initializer_list<const char*> values) {
  return std::ranges::any_of(values, [&](const char* value) {
    return json.find("\"" + std::string(value) + "\"") != std::string_view::npos;
  });
}

using SharedHalt = std::shared_ptr<HaltWatch::Shared>;

void on_monitor_event(virConnectPtr /*connection*/, virDomainPtr /*guest*/, const char* event,
                      long long seconds, unsigned micros, const char* details, void* opaque) {
  auto& shared = **static_cast<SharedHalt*>(opaque);
  const std::lock_guard lock(shared.mutex);
  shared.events.on_event(event, details == nullptr ? "" : details,
                         std::chrono::seconds{seconds} + std::chrono::microseconds{micros});
}

void release_halt(void* opaque) { delete static_cast<SharedHalt*>(opaque); }

}  // namespace

// QEMU counts the dirty pages (a pass) before it decides to stop the guest, and then reports the
// switch at once. So a pass between a stop and the switch shows that the stop was not its own.
void HaltEvents::on_event(std::string_view event, std::string_view details,
                          std::chrono::microseconds at) {
  if (decided_) return;  // libvirt resumes the guest after a failure
  if (event == "MIGRATION") {
    on_status(details, at);
  } else if (event == "STOP") {
    stopped_at_ = at;
  } else if (event == "RESUME") {
    stopped_at_.reset();
    state_ = port::RunState::running;
  } else if (event == "MIGRATION_PASS") {
    if (stopped_at_) on_foreign_stop();
  } else if (event == "BLOCK_IO_ERROR") {
    if (names_any(details, {"stop"})) state_ = port::RunState::paused_io_error;
  } else if (names_any(details, {"pause"})) {
    state_ = port::RunState::crashed;
  }
}

void HaltEvents::on_status(std::string_view details, std::chrono::microseconds at) {
  const bool cancelling = names_any(details, {"cancelling"});
  const bool cancelled = names_any(details, {"cancelled"});
  const bool failed = names_any(details, {"failed"});
  // QEMU undoes a stop of its own before it reports "cancelled", but after it reports "failed".
  if (stopped_at_ &&
      (cancelled || ((cancelling || failed) && at - *stopped_at_ > kSwitchFollowsStop)))
    on_foreign_stop();
  decided_ = cancelled || failed || (cancelling && state_ != port::RunState::running) ||
             names_any(details, {"pre-switchover", "device", "completed"});
}

void HaltEvents::on_foreign_stop() {
  if (state_ == port::RunState::running) state_ = port::RunState::paused;
}

port::RunState HaltWatch::Shared::state() {
  const std::lock_guard lock(mutex);
  return events.state();
}

HaltWatch::HaltWatch(virDomainPtr guest) : connection_(virDomainGetConnect(guest)) {
  auto* opaque = new SharedHalt(shared_);
  callback_ = virConnectDomainQemuMonitorEventRegister(
      connection_, guest, kHaltEvents, on_monitor_event, opaque, release_halt,
      VIR_CONNECT_DOMAIN_QEMU_MONITOR_EVENT_REGISTER_REGEX);
  if (callback_ < 0) delete opaque;
  int state = VIR_DOMAIN_NOSTATE;
  if (virDomainGetState(guest, &state, nullptr, 0) != 0 || state != VIR_DOMAIN_PAUSED) return;
  const std::lock_guard lock(shared_->mutex);
  shared_->events.on_paused();
}

HaltWatch::~HaltWatch() {
  if (callback_ >= 0) virConnectDomainQemuMonitorEventDeregister(connection_, callback_);
}

}  // namespace wardom::libvirt
