#include "libha/adapters/libvirt/halt_watch.hpp"

#include <libvirt/libvirt-qemu.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <initializer_list>
#include <string>
#include <system_error>
#include <utility>

namespace wardom::libvirt {
namespace {

constexpr const char* kHaltEvents =
    "^(STOP|RESUME|MIGRATION|MIGRATION_PASS|GUEST_PANICKED|WATCHDOG|BLOCK_IO_ERROR)$";
// A job that fails so long after a stop, and has not come to its switch, did not make that stop.
constexpr std::chrono::seconds kSwitchFollowsStop{1};
// A guest that libvirt has resumed unseen is not paused again later: people may rely on it by then.
constexpr std::chrono::minutes kPauseRestoredWithin{5};

std::string marker_of(const std::string& marker_dir, const GuestId& guest) {
  return marker_dir.empty() ? "" : marker_dir + "/paused-" + to_uuid(guest);
}

bool is_recent(const std::string& marker) {
  std::error_code missing;
  const auto written = std::filesystem::last_write_time(marker, missing);
  return !missing && std::filesystem::file_time_type::clock::now() - written < kPauseRestoredWithin;
}

bool may_have_been_sent(virDomainPtr guest) {
  virDomainJobInfo job{};
  return virDomainGetJobInfo(guest, &job) != 0 || job.type != VIR_DOMAIN_JOB_UNBOUNDED ||
         job.memProcessed > 0;
}

bool names_any(std::string_view json, std::initializer_list<const char*> values) {
  return std::ranges::any_of(
      values, [&](const char* value) { return json.contains("\"" + std::string(value) + "\""); });
}

using SharedHalt = std::shared_ptr<HaltWatch::Shared>;

void on_monitor_event(virConnectPtr /*connection*/, virDomainPtr /*guest*/, const char* event,
                      long long seconds, unsigned micros, const char* details, void* opaque) {
  auto& shared = **static_cast<SharedHalt*>(opaque);
  const std::lock_guard lock(shared.mutex);
  shared.events.on_event(event, details == nullptr ? "" : details,
                         std::chrono::seconds{seconds} + std::chrono::microseconds{micros});
  shared.update_marker();
}

void release_halt(void* opaque) { delete static_cast<SharedHalt*>(opaque); }

}  // namespace

// QEMU counts the dirty pages (a pass) before it decides to stop the guest, and then reports the
// switch at once. So a pass between a stop and the switch shows that the stop was not its own.
void HaltEvents::on_event(std::string_view event, std::string_view details,
                          std::chrono::microseconds at) {
  if (decided_) return;  // libvirt resumes the guest after a failure
  if (event.starts_with("MIGRATION")) sending_ = true;
  if (event == "MIGRATION") {
    on_status(details, at);
  } else if (event == "STOP") {
    stopped_at_ = at;
    if (!sending_) on_foreign_stop();  // the target is still being prepared
  } else if (event == "RESUME") {
    resumed_ = true;
    stop_unseen_ = passed_since_unseen_stop_ = false;
    stopped_at_.reset();
    state_ = port::RunState::running;
  } else if (event == "MIGRATION_PASS") {
    // The switch has a last pass of its own.
    passed_since_unseen_stop_ = stopped_at_ && stop_unseen_;
    if (stopped_at_ && !stop_unseen_) on_foreign_stop();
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
  if (passed_since_unseen_stop_ && names_any(details, {"pre-switchover"})) on_foreign_stop();
  // QEMU undoes a stop of its own before it reports "cancelled", but after it reports "failed".
  if (stopped_at_ &&
      (cancelled || ((cancelling || failed) && at - *stopped_at_ > kSwitchFollowsStop)))
    on_foreign_stop();
  decided_ = cancelled || failed || (cancelling && state_ != port::RunState::running) ||
             names_any(details, {"pre-switchover", "device", "completed"});
}

void HaltEvents::on_unseen_stop(std::chrono::microseconds at) {
  sending_ = stop_unseen_ = true;
  stopped_at_ = at;
}

void HaltEvents::on_foreign_stop() {
  if (state_ == port::RunState::running) state_ = port::RunState::paused;
}

port::RunState HaltWatch::Shared::state() {
  const std::lock_guard lock(mutex);
  return events.state();
}

void HaltWatch::Shared::update_marker() const {
  if (marker.empty()) return;
  std::error_code ignored;
  if (events.state() == port::RunState::paused)
    std::ofstream(marker) << "paused\n";
  else
    std::filesystem::remove(marker, ignored);
}

HaltWatch::HaltWatch(virDomainPtr guest, const std::string& marker_dir, Job job)
    : connection_(virDomainGetConnect(guest)) {
  const auto marker = marker_of(marker_dir, id_of(guest));
  const bool taken_over = job == Job::is_taken_over;
  const bool sending = taken_over && may_have_been_sent(guest);
  auto* opaque = new SharedHalt(shared_);
  callback_ = virConnectDomainQemuMonitorEventRegister(
      connection_, guest, kHaltEvents, on_monitor_event, opaque, release_halt,
      VIR_CONNECT_DOMAIN_QEMU_MONITOR_EVENT_REGISTER_REGEX);
  if (callback_ < 0) delete opaque;
  int state = VIR_DOMAIN_NOSTATE;
  int reason = 0;
  virDomainGetState(guest, &state, &reason, 0);
  const std::lock_guard lock(shared_->mutex);
  auto& events = shared_->events;
  const auto now = std::chrono::duration_cast<std::chrono::microseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  std::error_code ignored;
  if (state == VIR_DOMAIN_RUNNING) {
    if (taken_over && is_recent(marker))
      events.on_event("RESUME", "", now);
    else if (sending)
      events.on_sending();
  } else if (taken_over ? std::filesystem::exists(marker, ignored) : state == VIR_DOMAIN_PAUSED) {
    events.on_paused();
  } else if (sending && state == VIR_DOMAIN_PAUSED && reason == VIR_DOMAIN_PAUSED_MIGRATION) {
    events.on_unseen_stop(now);  // whose, the next events tell
  }
  shared_->marker = marker;
  shared_->update_marker();
}

void HaltWatch::restore_pause(virDomainPtr guest, bool resumed) {
  int state = VIR_DOMAIN_NOSTATE;
  int reason = 0;
  virDomainGetState(guest, &state, &reason, 0);
  std::unique_lock lock(shared_->mutex);
  shared_->update_marker();
  if (state != VIR_DOMAIN_RUNNING && state != VIR_DOMAIN_PAUSED) return;  // not known, or gone
  const bool by_libvirt =
      state == VIR_DOMAIN_RUNNING && reason == VIR_DOMAIN_RUNNING_MIGRATION_CANCELED;
  const bool by_person =
      state == VIR_DOMAIN_RUNNING && reason == VIR_DOMAIN_RUNNING_UNPAUSED && !resumed;
  const bool paused = (!by_person && shared_->events.state() == port::RunState::paused) ||
                      (by_libvirt && shared_->events.resumed_unsent());
  const auto marker = std::exchange(shared_->marker, {});
  lock.unlock();
  std::error_code ignored;
  if (!paused || virDomainSuspend(guest) == 0) std::filesystem::remove(marker, ignored);
}

HaltWatch::~HaltWatch() {
  if (callback_ >= 0) virConnectDomainQemuMonitorEventDeregister(connection_, callback_);
}

bool left_paused(const std::string& marker_dir, const GuestId& guest) {
  std::error_code ignored;
  return std::filesystem::exists(marker_of(marker_dir, guest), ignored);
}

}  // namespace wardom::libvirt
