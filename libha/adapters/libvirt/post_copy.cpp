#include "libha/adapters/libvirt/post_copy.hpp"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/limits.hpp"
#include "libha/adapters/libvirt/migration_calls.hpp"
#include "libha/adapters/libvirt/states.hpp"
#include "libha/adapters/libvirt/versions.hpp"

namespace wardom::libvirt {
namespace {

// From the first reading in which QEMU sends. The switch needs about 100 ms.
constexpr std::chrono::seconds kSwitchTimeout{5};
// From the call, or from the last reading that showed nothing sent: this bounds what a job can send
// before its switch. The core has the same limit, but acts only while it has the volume.
constexpr std::chrono::seconds kBeginTimeout{30};
// From the call: so long such readings count, while the target starts its QEMU.
constexpr std::chrono::seconds kPrepareTimeout{120};
// A reading that took longer does not count, since QEMU may have begun to send meanwhile.
constexpr std::chrono::seconds kFreshReading{2};
constexpr std::chrono::seconds kPostCopyStallsAfter{2};
constexpr std::chrono::seconds kTargetKeepAlive{10};
// So long one call of continue_post_copy() tries, at this interval.
constexpr std::chrono::seconds kContinueTime{10};
constexpr std::chrono::milliseconds kContinueInterval{500};

constexpr const char* kCalledOff = "it was called off before the switch to post-copy";

// libvirt recognises post-copy by the reason of the pause, which it sets only from these states.
// From any other, a job may have switched unnoticed.
bool shows_switch(const Condition& condition) {
  return condition.now.state == port::RunState::running ||
         (condition.now.state == port::RunState::paused &&
          condition.reason == VIR_DOMAIN_PAUSED_MIGRATION);
}

class PostCopyPilot {
 public:
  PostCopyPilot(const MigrationJob& job, bool switched) : job_(&job), switched_(switched) {}

  void on_reading(virDomainPtr guest, core::MigrationProgress& reading) {
    const auto now = std::chrono::steady_clock::now();
    if (!switched_) request_switch(guest, now, reading.passes > 0);
    if (reading.passes == 0) {
      reading.advances = still_prepares(reading);
      return;
    }
    reading.advances = switched_ && remaining_ && reading.remaining_bytes < *remaining_;
    if (reading.advances || !switched_) advanced_at_ = now;
    remaining_ = reading.remaining_bytes;
    reading.stalled = stalled();
    reading.action = switched_ ? "switched to post-copy" : "switching to post-copy";
    if (switched_ && !reading.stalled && reading.bytes_per_second > 0)
      reading.time_left =
          std::chrono::milliseconds(reading.remaining_bytes * 1000 / reading.bytes_per_second);
  }

  // From any thread.
  bool stalled() const {
    return std::chrono::steady_clock::now() - advanced_at_.load() >= kPostCopyStallsAfter;
  }
  // These three, once the watching thread has ended.
  const std::string& given_up() const { return given_up_; }
  bool requested() const { return requested_; }
  // The guest was paused for another reason after QEMU had taken the request.
  bool halted() const { return halted_; }

 private:
  using Moment = std::chrono::steady_clock::time_point;

  // The reading was taken after the previous one had been dealt with.
  bool still_prepares(const core::MigrationProgress& reading) {
    const auto now = std::chrono::steady_clock::now();
    const auto taken_after = std::exchange(last_reading_at_, now);
    if (switched_ || asked_at_ || !given_up_.empty() || reading.sent_bytes > 0 ||
        now - taken_after > kFreshReading || now - began_ >= kPrepareTimeout)
      return false;
    unsent_at_ = taken_after;
    return true;
  }

  // A guest that is paused for another reason must not switch. But QEMU may have switched it since
  // it took the request, and then an abort would have libvirt resume it after it ran at the target.
  void request_switch(virDomainPtr guest, Moment now, bool sends) {
    Condition condition;
    int state = 0;
    if (virDomainGetState(guest, &state, &condition.reason, 0) != 0) return;
    condition.now = from_state(state, condition.reason);
    halted_ = requested_ && !condition.now.in_post_copy && is_active(condition.now.state) &&
              !shows_switch(condition);
    switched_ = condition.now.in_post_copy || halted_;
    if (switched_) return;
    if (sends && !asked_at_) asked_at_ = now;
    if (!shows_switch(condition))
      given_up_ = "it was paused before the switch to post-copy";
    else if (!requested_ && job_->aborted())
      given_up_ = kCalledOff;
    else if (now - unsent_at_ >= kBeginTimeout || (asked_at_ && now - *asked_at_ >= kSwitchTimeout))
      given_up_ = "QEMU did not switch to post-copy in time";
    else if (sends && given_up_.empty())  // QEMU forgets a request that precedes its job
      send_request(guest);
    if (!given_up_.empty()) virDomainAbortJob(guest);  // refused once it has switched
  }

  void send_request(virDomainPtr guest) {
    if (virDomainMigrateStartPostCopy(guest, 0) == 0)
      requested_ = true;
    else
      given_up_ = "switch to post-copy: " + last_fault().text;
  }

  const MigrationJob* job_;  // it outlives its watching thread
  const Moment began_{std::chrono::steady_clock::now()};
  Moment last_reading_at_{began_};
  Moment unsent_at_{began_};  // QEMU had sent nothing by then
  bool switched_;
  bool requested_{false};
  bool halted_{false};
  std::optional<Moment> asked_at_;
  std::atomic<Moment> advanced_at_{std::chrono::steady_clock::now()};
  std::optional<std::uint64_t> remaining_;
  std::string given_up_;
};

Pilot pilot_of(const std::shared_ptr<PostCopyPilot>& pilot) {
  return [pilot](virDomainPtr guest, core::MigrationProgress& reading, std::uint64_t) {
    pilot->on_reading(guest, reading);
  };
}

// A libvirtd that crashes would also end the other jobs and starts of its host.
std::optional<Fault> why_not_resumable(virConnectPtr target, const MigrationJob& job) {
  const auto versions = versions_of(target);
  if (versions.libvirt == 0) return last_fault();
  if (core::has_capability(versions, core::Capability::post_copy_resumes)) return std::nullopt;
  return Fault{VIR_ERR_OPERATION_UNSUPPORTED, VIR_FROM_NONE,
               "it was not resumed, since " + job.way().name + " has " + core::to_text(versions) +
                   ", and that libvirt is not safe for it; migrate by pre-copy to that host"};
}

// This process conducts the job, and not libvirtd: the target runs the guest only by a call that
// this thread makes, and drops what has arrived if this process ends before that.
std::optional<Fault> migrate_managed(virDomainPtr guest, const MigrationJob& job,
                                     virTypedParameterPtr parameters, unsigned count,
                                     unsigned flags) {
  const std::string& uri = job.way().uri;
  const Connect target(virConnectOpen(uri.c_str()));
  if (!target || !set_keep_alive(target.get(), kTargetKeepAlive)) {
    Fault fault = last_fault();
    fault.text = "cannot connect to " + uri + ": " + fault.text;
    return fault;
  }
  if (job.spec().continues)
    if (auto fault = why_not_resumable(target.get(), job)) return fault;
  if (job.aborted() && !job.spec().continues)
    return Fault{VIR_ERR_OPERATION_ABORTED, VIR_FROM_NONE, kCalledOff};
  const Domain arrived(virDomainMigrate3(guest, target.get(), parameters, count, flags));
  if (arrived) return std::nullopt;
  return last_fault();
}

// A guest that libvirt has left paused for a migration may run at its target too, so it counts as
// switched.
port::ActDone post_copy_answer(virConnectPtr conn, const GuestId& guest, const std::string& error) {
  const auto now = condition_of(conn, guest).now;
  port::ActDone answer;
  answer.guest = guest;
  answer.state = now.state;
  answer.cause = now.cause;
  answer.settled = now.state != port::RunState::unknown;
  answer.in_post_copy = now.in_post_copy || now.paused_by_libvirt;
  answer.ok = now.cause == port::StopCause::migrated || (error.empty() && is_off(now.state));
  if (!answer.ok) answer.error = error.empty() ? "post-copy has not come to its end" : error;
  return answer;
}

// libvirt may have resumed the guest, with memory that is older than its disks. It is stopped, and
// reported as crashed, so that the core ends it.
port::ActDone halted_answer(virConnectPtr conn, virDomainPtr guest, const GuestId& id) {
  virDomainSuspend(guest);
  auto answer = post_copy_answer(conn, id, "it was paused as it switched to post-copy");
  if (is_active(answer.state)) answer.state = port::RunState::crashed;
  return answer;
}

// The target's QEMU refuses the capability before anything is sent.
bool lacks_userfaultfd(const Fault& fault) {
  return fault.text.contains("Postcopy is not supported") || fault.text.contains("serfaultfd");
}

}  // namespace

port::ActDone run_post_copy(virConnectPtr conn, virDomainPtr guest, MigrationJob& job,
                            const MigrationPlan& plan) {
  // With the plan's rate, this keeps the job from converging before its switch.
  unsigned long long downtime_before = 0;
  virDomainMigrateGetMaxDowntime(guest, &downtime_before, 0);
  if (virDomainMigrateSetMaxDowntime(guest, 1, 0) != 0)
    return failed(conn, job.guest(), "limit its downtime: " + last_fault().text);
  const auto pilot = std::make_shared<PostCopyPilot>(job, false);
  const auto fault =
      job.run(guest, plan, pilot_of(pilot), [&](virTypedParameterPtr parameters, unsigned count) {
        return migrate_managed(guest, job, parameters, count, plan.flags);
      });
  if (!fault) return post_copy_answer(conn, job.guest(), {});
  if (pilot->halted()) return halted_answer(conn, guest, job.guest());
  const bool aborted = fault->code == VIR_ERR_OPERATION_ABORTED && !pilot->given_up().empty();
  std::string error = aborted ? pilot->given_up() : "migrate: " + fault->text;
  if (lacks_userfaultfd(*fault))
    error = "QEMU on " + job.way().name +
            " cannot use userfaultfd, which post-copy needs; set the sysctl "
            "vm.unprivileged_userfaultfd = 1 there, or migrate by pre-copy (" +
            fault->text + ")";
  auto answer = post_copy_answer(conn, job.guest(), error);
  if (answer.ok && !pilot->requested()) {  // another job has sent it
    answer.ok = false;
    answer.error = error;
  }
  answer.would_repeat = lacks_userfaultfd(*fault);
  if (answer.state == port::RunState::running && downtime_before > 0)
    virDomainMigrateSetMaxDowntime(guest, downtime_before, 0);
  return answer;
}

port::ActDone continue_post_copy(virConnectPtr conn, MigrationJob& job, bool encrypted) {
  const GuestId id = job.guest();
  const auto latest = std::chrono::steady_clock::now() + kContinueTime;
  const auto wait = [&] {
    std::this_thread::sleep_for(kContinueInterval);
    return std::chrono::steady_clock::now() < latest;
  };
  const auto never = [] { return false; };
  if (auto left = abort_post_copy(conn, id, never, wait);
      !left.in_post_copy || left.state == port::RunState::running) {
    left.ok = false;
    if (left.error.empty()) left.error = "its post-copy job is over";
    return left;
  }
  const Found found = find(conn, id);
  if (!found.guest) return post_copy_answer(conn, id, "look-up: " + found.fault.text);
  const auto plan = plan_migration(job.spec(), job.policy(), job.way(), {encrypted});
  const auto pilot = std::make_shared<PostCopyPilot>(job, true);
  const auto resume = [&](virTypedParameterPtr parameters, unsigned count) -> std::optional<Fault> {
    for (;;) {
      // libvirt refuses a resume while either QEMU takes the old connection for sound. It would
      // miss the end of a job that came during the attempt, so a job that advances is left alone.
      std::optional<Fault> fault = Fault{VIR_ERR_OK, VIR_FROM_NONE, "QEMU still sends"};
      if (pilot->stalled())
        fault = migrate_managed(found.guest.get(), job, parameters, count, plan.flags);
      const bool goes_on = fault && (wait() || !pilot->stalled());
      const auto now = condition_of(conn, id).now;
      if (!fault || now.cause == port::StopCause::migrated) return std::nullopt;
      if (!goes_on || !now.in_post_copy || now.state == port::RunState::running) return fault;
    }
  };
  const auto fault = job.run(found.guest.get(), plan, pilot_of(pilot), resume);
  const bool unsafe =
      fault && fault->code == VIR_ERR_OPERATION_UNSUPPORTED && fault->domain == VIR_FROM_NONE;
  auto answer =
      post_copy_answer(conn, id, fault ? (unsafe ? "" : "resume post-copy: ") + fault->text : "");
  answer.would_repeat = unsafe;
  return answer;
}

port::ActDone abort_post_copy(virConnectPtr conn, GuestId guest,
                              const std::function<bool()>& expected,
                              const std::function<bool()>& wait) {
  const auto error = end_outgoing_job(conn, guest, expected, wait, shows_switch);
  auto answer = post_copy_answer(conn, guest, {});
  answer.settled = answer.settled && !error;
  answer.ok = answer.settled;
  answer.error = error.value_or("");
  return answer;
}

}  // namespace wardom::libvirt
