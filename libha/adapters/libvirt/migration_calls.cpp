#include "libha/adapters/libvirt/migration_calls.hpp"

#include <algorithm>
#include <cstdlib>
#include <thread>

#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/guest_calls.hpp"
#include "libha/adapters/libvirt/guest_log.hpp"
#include "libha/adapters/libvirt/guest_state_files.hpp"
#include "libha/adapters/libvirt/migration_overrides.hpp"
#include "libha/adapters/libvirt/post_copy.hpp"
#include "libha/adapters/libvirt/pre_copy.hpp"
#include "libha/adapters/libvirt/states.hpp"
#include "libha/adapters/libvirt/versions.hpp"

namespace wardom::libvirt {

using port::ActDone;
using port::RunState;
using port::StopCause;

namespace {

enum class Job { none, outgoing, backup, other, unknown };

// What libvirt is doing with the guest that takes long.
Job job_of(virDomainPtr guest) {
  int type = VIR_DOMAIN_JOB_NONE;
  virTypedParameterPtr stats = nullptr;
  int count = 0;
  if (virDomainGetJobStats(guest, &type, &stats, &count, 0) != 0) {
    const int code = last_fault().code;
    // Of a guest that is off, or that arrives here just now, libvirt refuses to tell.
    if (code == VIR_ERR_OPERATION_INVALID) return Job::other;
    return code == VIR_ERR_NO_DOMAIN ? Job::none : Job::unknown;
  }
  int operation = VIR_DOMAIN_JOB_OPERATION_UNKNOWN;
  virTypedParamsGetInt(stats, count, VIR_DOMAIN_JOB_OPERATION, &operation);
  virTypedParamsFree(stats, count);
  if (type == VIR_DOMAIN_JOB_NONE) return Job::none;
  if (operation == VIR_DOMAIN_JOB_OPERATION_BACKUP) return Job::backup;
  return operation == VIR_DOMAIN_JOB_OPERATION_MIGRATION_OUT ? Job::outgoing : Job::other;
}

// libvirt stops the guest for a migration's last moments, and lets it run again when that fails;
// but not always. At the end of a job this only repeats libvirt's own attempt; any later resume is
// the core's decision. A guest that libvirt reports as paused for another reason stays paused.
bool resume_if_left_paused(virConnectPtr conn, const GuestId& guest) {
  if (!condition_of(conn, guest).now.paused_by_libvirt) return false;
  const Found found = find(conn, guest);
  return found.guest && job_of(found.guest.get()) == Job::none &&
         virDomainResume(found.guest.get()) == 0;
}

// What the state tells is what a call has come to: without it, nothing is known.
ActDone state_now(virConnectPtr conn, const GuestId& guest) {
  ActDone answer = done(conn, guest);
  answer.settled = answer.state != RunState::unknown;
  answer.ok = answer.settled;
  return answer;
}

unsigned idle_cores() {
  double load = 0;
  if (getloadavg(&load, 1) != 1) return 0;
  return static_cast<unsigned>(std::max(std::thread::hardware_concurrency() - load, 0.0));
}

// The target is asked for its versions only where they matter.
core::Transport transport_of(virConnectPtr conn, const MigrationJob& job,
                             const core::TransportFacts& facts) {
  const auto spec = job.spec();
  if (core::wanted_transport(spec, job.policy(), facts).plain()) return {};
  return core::choose_transport(spec, job.policy(), facts,
                                core::older_of(versions_of(conn), versions_at(job.way().uri)));
}

// nullopt: the job may use post-copy, or does not mean to. Evacuations come here without a plan,
// and retries go to other targets than the planned one.
std::optional<ActDone> refusal_of_post_copy(virConnectPtr conn, const MigrationJob& job,
                                            std::uint64_t encrypted_bytes) {
  const auto spec = job.spec();
  const bool wanted =
      spec.method == core::MigrationMethod::post_copy || spec.allow_post_copy == true;
  if (!wanted || job.policy().accept_post_copy_risk) return std::nullopt;
  const auto source = versions_of(conn);
  const auto target = versions_at(job.way().uri);
  if (!source.known() || !target.known())
    return failed(conn, job.guest(),
                  "post-copy needs the versions of libvirt and QEMU here and at " + job.way().uri +
                      ", and one of the two does not answer");
  const auto why =
      core::post_copy_refusal(core::post_copy_faults(source, target, encrypted_bytes), false);
  if (why.empty()) return std::nullopt;
  ActDone refused = failed(conn, job.guest(), why + "; " + core::kPostCopyRiskRemedy);
  refused.would_repeat = true;
  return refused;
}

}  // namespace

std::string job_in_the_way(virDomainPtr guest) {
  const Job job = job_of(guest);
  if (job != Job::backup && job != Job::other) return {};
  return std::string("the end of its ") + (job == Job::backup ? "backup" : "job in libvirt") +
         " (`virsh domjobinfo " + virDomainGetName(guest) + "`)";
}

// QEMU opens the disks of a guest that arrives paused when it is resumed. Before version 10 it
// aborts if such a guest is migrated again, and only its counters tell.
std::string why_not_migrated_paused(virDomainPtr guest) {
  int state = VIR_DOMAIN_NOSTATE;
  virDomainGetState(guest, &state, nullptr, 0);
  if (state == VIR_DOMAIN_PMSUSPENDED) return "it is suspended to RAM";
  auto* conn = virDomainGetConnect(guest);
  if (core::has_capability(versions_of(conn), core::Capability::migrates_inactive_disks) ||
      disk_requests(conn, id_of(guest)).value_or(0) > 0)
    return {};
  return "it is paused, and may not have run on this host; QEMU before 10.0 can crash if such a "
         "guest is migrated";
}

ActDone migrate_guest(virConnectPtr conn, MigrationJob& job, bool encrypted,
                      DefinitionReader& reader) {
  if (job.spec().continues) return continue_post_copy(conn, job, encrypted);
  const GuestId guest = job.guest();
  const Found found = find(conn, guest);
  if (!found.answered) return failed(conn, guest, "look-up: " + found.fault.text);
  const auto state = condition_of(conn, guest).now;
  const bool paused = state.state == RunState::paused && !state.paused_by_libvirt &&
                      !state.in_post_copy && job.spec().method == core::MigrationMethod::pre_copy;
  if (!found.guest || (state.state != RunState::running && !paused))
    return failed(conn, guest, "it does not run here, and only a running guest is migrated");
  if (auto why = paused ? why_not_migrated_paused(found.guest.get()) : ""; !why.empty())
    return failed(conn, guest, why + "; " + kPausedRemedy);
  if (job_of(found.guest.get()) == Job::outgoing)
    return failed(conn, guest, "somebody else is migrating it; see `virsh domjobinfo`");
  if (auto other = job_in_the_way(found.guest.get()); !other.empty()) {
    ActDone busy = failed(conn, guest, std::move(other));
    busy.busy = true;
    return busy;
  }
  const core::TransportFacts sending{
      encrypted, idle_cores(), std::uint64_t{virDomainGetMaxMemory(found.guest.get())} * 1024};
  const auto no_post_copy = refusal_of_post_copy(conn, job, sending.encrypted_bytes());
  if (no_post_copy && job.spec().method == core::MigrationMethod::post_copy) return *no_post_copy;
  if (no_post_copy) job.forbid_post_copy();
  if (auto error = keep_tpm_state(found.guest.get()))
    return failed(conn, guest, "define it, so that its TPM state is kept: " + *error);
  keep_tpm_state_at(job.way().uri, found.guest.get());
  const auto recorded =
      reader.recorded_xml(found.guest.get(), DefinitionReader::Purpose::migration);
  if (!recorded) return failed(conn, guest, "read its definition: " + last_fault().text);
  if (auto error = copy_checkpoints_to(job.way().uri, found.guest.get(), *recorded))
    return failed(conn, guest, "its checkpoints cannot be defined at the target: " + *error);
  const JobFacts facts{encrypted, sending.memory_bytes, *recorded,
                       transport_of(conn, job, sending)};
  const auto spec = job.spec();
  if (!spec.copy_images.empty()) {
    const CText running(virDomainGetXMLDesc(found.guest.get(), 0));
    if (auto why = images_changed(running ? running.get() : "", spec.copy_images); !why.empty())
      return failed(conn, guest, why);
  }
  const auto plan = plan_migration(spec, job.policy(), job.way(), facts);
  if (spec.method == core::MigrationMethod::post_copy)
    return run_post_copy(conn, found.guest.get(), job, plan);
  HaltWatch halt(found.guest.get(), job.surroundings().marker_dir, HaltWatch::Job::is_new);
  unsigned long long downtime_before = 0;
  virDomainMigrateGetMaxDowntime(found.guest.get(), &downtime_before, 0);
  if (const auto failure = run_pre_copy(found.guest.get(), job, plan, halt)) {
    halt.restore_pause(found.guest.get(), resume_if_left_paused(conn, guest));
    // QEMU ends its throttle with the job, but keeps this. It comes after the pause, since libvirt
    // holds it up for 30 s behind a backup that has waited for the job's end.
    if (downtime_before > 0) virDomainMigrateSetMaxDowntime(found.guest.get(), downtime_before, 0);
    ActDone answer = failed(conn, guest, failure->error);
    answer.not_converging = failure->not_converging;
    answer.would_repeat = failure->would_repeat || (failure->not_converging && no_post_copy);
    return answer;
  }
  ActDone answer = done(conn, guest);
  answer.ok = answer.state == RunState::absent ||
              (answer.state == RunState::shut_off && answer.cause == StopCause::migrated);
  answer.sent_as = halt.state();
  if (answer.ok) return answer;
  resume_if_left_paused(conn, guest);
  answer =
      failed(conn, guest, "migrate: libvirt says that it is done, and not that the guest has gone");
  if (is_off(answer.state)) answer.settled = false;  // this job may have sent it
  return answer;
}

std::optional<std::string> end_outgoing_job(virConnectPtr conn, GuestId guest,
                                            const std::function<bool()>& expected,
                                            const std::function<bool()>& wait,
                                            bool (*abortable)(const Condition&)) {
  for (;;) {
    const bool may_begin = expected();
    const Found found = find(conn, guest);
    if (!found.answered) return "look-up: " + found.fault.text;
    const auto now = condition_of(conn, guest).now;
    if (now.in_post_copy) return std::nullopt;
    if (!may_begin && now.state != RunState::unknown && !is_active(now.state)) return std::nullopt;
    const Job job = found.guest ? job_of(found.guest.get()) : Job::none;
    if (job == Job::unknown) return "job: " + last_fault().text;
    if (job == Job::outgoing && (abortable == nullptr || abortable(condition_of(conn, guest))))
      virDomainAbortJob(found.guest.get());  // refused: it is about to end
    if (job != Job::outgoing && !may_begin) return std::nullopt;
    if (!wait()) return "the migration was told to stop, and goes on";
  }
}

ActDone abort_migration(virConnectPtr conn, GuestId guest, const std::string& marker_dir,
                        const std::function<bool()>& expected, const std::function<bool()>& wait) {
  const Found before = find(conn, guest);
  std::optional<HaltWatch> halt;
  if (before.guest && !expected())
    halt.emplace(before.guest.get(), marker_dir, HaltWatch::Job::is_taken_over);
  if (const auto error = end_outgoing_job(conn, guest, expected, wait)) {
    ActDone answer = failed(conn, guest, *error);
    answer.settled = false;
    return answer;
  }
  if (halt) halt->restore_pause(before.guest.get(), false);
  ActDone answer = state_now(conn, guest);
  if (is_off(answer.state) && left_paused(marker_dir, guest)) answer.sent_as = RunState::paused;
  // A libvirtd that is told to stop finishes the job first, and the next one knows no reason.
  if (answer.state == RunState::shut_off && answer.cause == StopCause::unknown)
    if (const Found found = find(conn, guest);
        found.guest && was_ended_by_migration(virDomainGetName(found.guest.get())))
      answer.cause = StopCause::migrated;
  return answer;
}

ActDone resume_paused_source(virConnectPtr conn, GuestId guest) {
  resume_if_left_paused(conn, guest);
  return state_now(conn, guest);
}

ActDone resume_guest(virConnectPtr conn, GuestId guest) {
  const Found found = find(conn, guest);
  if (!found.answered) return failed(conn, guest, "look-up: " + found.fault.text);
  const auto condition = condition_of(conn, guest);
  if (condition.now.state == RunState::running) return done(conn, guest);
  // The reason that libvirt gives to a guest that has arrived whole and is to stay paused; while it
  // still arrives, the reason is VIR_DOMAIN_PAUSED_MIGRATION.
  const bool arrived =
      condition.now.state == RunState::paused && condition.reason == VIR_DOMAIN_PAUSED_USER;
  if (!arrived && condition.now.state != RunState::paused_io_error)
    return failed(conn, guest, "resume: it is not here, paused, with all of it arrived");
  if (virDomainResume(found.guest.get()) != 0)
    return failed(conn, guest, "resume: " + last_fault().text);
  return done(conn, guest);
}

}  // namespace wardom::libvirt
