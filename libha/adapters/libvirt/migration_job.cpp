#include "libha/adapters/libvirt/migration_job.hpp"

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "libha/adapters/libvirt/guest_answers.hpp"
#include "libha/adapters/libvirt/guest_log.hpp"
#include "libha/adapters/libvirt/limits.hpp"
#include "libha/adapters/libvirt/small_thread.hpp"

namespace wardom::libvirt {
namespace {

class TypedParameters {
 public:
  TypedParameters() = default;
  ~TypedParameters() { virTypedParamsFree(list_, count_); }
  TypedParameters(const TypedParameters&) = delete;
  TypedParameters& operator=(const TypedParameters&) = delete;

  bool add(const char* name, const std::string& text) {
    return virTypedParamsAddString(&list_, &count_, &room_, name, text.c_str()) == 0;
  }
  bool add(const char* name, std::uint64_t number) {
    return virTypedParamsAddULLong(&list_, &count_, &room_, name, number) == 0;
  }
  bool add(const char* name, int number) {
    return virTypedParamsAddInt(&list_, &count_, &room_, name, number) == 0;
  }
  // False: there is no such job, or libvirt does not tell.
  bool read_job(virDomainPtr guest, unsigned flags) {
    int type = VIR_DOMAIN_JOB_NONE;
    return virDomainGetJobStats(guest, &type, &list_, &count_, flags) == 0 &&
           type != VIR_DOMAIN_JOB_NONE;
  }
  std::uint64_t unsigned_value(const char* name) const {
    unsigned long long value = 0;
    virTypedParamsGetULLong(list_, count_, name, &value);
    return value;
  }
  int int_value(const char* name) const {
    int value = 0;
    virTypedParamsGetInt(list_, count_, name, &value);
    return value;
  }
  virTypedParameterPtr list() const { return list_; }
  unsigned count() const { return static_cast<unsigned>(count_); }

 private:
  virTypedParameterPtr list_{nullptr};
  int count_{0};
  int room_{0};
};

std::optional<core::MigrationProgress> read_outgoing_job(virDomainPtr guest, unsigned flags) {
  TypedParameters stats;
  if (!stats.read_job(guest, flags) ||
      stats.int_value(VIR_DOMAIN_JOB_OPERATION) != VIR_DOMAIN_JOB_OPERATION_MIGRATION_OUT)
    return std::nullopt;
  const auto value = [&](const char* name) { return stats.unsigned_value(name); };
  core::MigrationProgress reading;
  reading.elapsed = std::chrono::milliseconds(value(VIR_DOMAIN_JOB_TIME_ELAPSED));
  reading.total_bytes = value(VIR_DOMAIN_JOB_DATA_TOTAL);
  reading.sent_bytes = value(VIR_DOMAIN_JOB_DATA_PROCESSED);
  reading.remaining_bytes = value(VIR_DOMAIN_JOB_DATA_REMAINING);
  reading.bytes_per_second = value(VIR_DOMAIN_JOB_MEMORY_BPS);
  reading.dirty_bytes_per_second =
      value(VIR_DOMAIN_JOB_MEMORY_DIRTY_RATE) * value(VIR_DOMAIN_JOB_MEMORY_PAGE_SIZE);
  reading.passes = static_cast<std::uint32_t>(value(VIR_DOMAIN_JOB_MEMORY_ITERATION));
  reading.throttle_percent =
      static_cast<unsigned>(std::max(stats.int_value(VIR_DOMAIN_JOB_AUTO_CONVERGE_THROTTLE), 0));
  // While the job runs, this is only what QEMU expects.
  if ((flags & VIR_DOMAIN_JOB_STATS_COMPLETED) != 0)
    reading.downtime = std::chrono::milliseconds(value(VIR_DOMAIN_JOB_DOWNTIME));
  return reading;
}

// libvirt's words for a connection that fails, as by ssh, seldom say to where.
bool is_of_the_way_there(const Fault& fault, virDomainPtr guest) {
  const bool of_a_connection = fault.domain == VIR_FROM_REMOTE || fault.domain == VIR_FROM_RPC ||
                               fault.domain == VIR_FROM_SSH || fault.domain == VIR_FROM_LIBSSH;
  return of_a_connection && virConnectIsAlive(virDomainGetConnect(guest)) == 1;
}

}  // namespace

MigrationJob::MigrationJob(GuestId guest, core::MigrationSpec spec, MigrationWay way,
                           core::MigrationPolicy policy, Surroundings surroundings)
    : guest_(guest),
      way_(std::move(way)),
      policy_(std::move(policy)),
      surroundings_(std::move(surroundings)),
      spec_(std::move(spec)) {}

core::MigrationSpec MigrationJob::spec() const {
  const std::lock_guard lock(mutex_);
  return spec_;
}

void MigrationJob::limit(std::uint64_t rate_mib) {
  const std::lock_guard lock(mutex_);
  spec_.rate_mib = rate_mib;
}

void MigrationJob::forbid_post_copy() {
  const std::lock_guard lock(mutex_);
  spec_.allow_post_copy = false;
}

void MigrationJob::note_paused() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const std::lock_guard lock(mutex_);
  if (paused_at_) return;
  paused_at_ = WallTime{std::chrono::duration_cast<std::chrono::milliseconds>(now).count()};
  quiet_until_ = std::chrono::steady_clock::now() + kMigrationSwitchQuiet;
}

std::optional<Fault> MigrationJob::run(virDomainPtr guest, const MigrationPlan& plan, Pilot pilot,
                                       const Call& call) {
  TypedParameters parameters;
  std::uint64_t planned_mib = 0;
  for (const auto& parameter : plan.parameters) {
    const auto add = [&](const auto& value) {
      return parameters.add(parameter.first.c_str(), value);
    };
    if (!std::visit(add, parameter.second)) return last_fault();
    if (parameter.first == VIR_MIGRATE_PARAM_BANDWIDTH ||
        parameter.first == VIR_MIGRATE_PARAM_BANDWIDTH_POSTCOPY)  // the later one
      planned_mib = std::get<std::uint64_t>(parameter.second);
  }
  {
    const std::lock_guard lock(mutex_);
    encrypted_ = (plan.flags & VIR_MIGRATE_TLS) != 0;
    ended_ = false;
  }
  const auto watcher =
      start_small_thread("libvirt-steer", [self = shared_from_this(), pilot = std::move(pilot),
                                           planned_mib] { self->watch(pilot, planned_mib); });
  if (!watcher) return Fault{VIR_ERR_SYSTEM_ERROR, VIR_FROM_NONE, "cannot create a thread"};

  std::optional<Fault> fault;
  if (call)
    fault = call(parameters.list(), parameters.count());
  else if (virDomainMigrateToURI3(guest, way_.uri.c_str(), parameters.list(), parameters.count(),
                                  plan.flags) != 0)
    fault = last_fault();
  if (fault && is_of_the_way_there(*fault, guest))
    fault->text += " (to " + way_.uri + ", by " +
                   (spec().overrides.uri.empty() ? "`migration.uri`" : "its resource") + ")";
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
  }
  wake_.notify_all();
  if (fault) {
    pthread_join(*watcher, nullptr);  // or its abort might hit the guest's next job
  } else {
    pthread_detach(*watcher);
    report_completion(guest);
  }
  return fault;
}

// On a connection of its own: libvirt 9 can crash when the keepalive ends one on which two threads
// wait.
void MigrationJob::watch(const Pilot& pilot, std::uint64_t applied_mib) {
  // The rate of a post-copy job before its switch must stay.
  const unsigned which_rate = spec().method == core::MigrationMethod::post_copy
                                  ? static_cast<unsigned>(VIR_DOMAIN_MIGRATE_MAX_SPEED_POSTCOPY)
                                  : 0U;
  Connect connection;
  Domain guest;
  constexpr std::chrono::milliseconds kThreadStart{20};
  const auto began = std::chrono::steady_clock::now();
  bool noted = spec().continues;
  while (await_next_reading()) {
    // A post-copy job outlives a restart of libvirtd, and its call waits at the target meanwhile.
    if (connection && virConnectIsAlive(connection.get()) != 1) {
      guest.reset();
      connection.reset();
    }
    if (!connection) connection = surroundings_.connect();
    if (connection && !guest) guest = find(connection.get(), guest_).guest;
    auto reading = guest ? read_outgoing_job(guest.get(), 0) : std::nullopt;
    if (!reading || has_ended()) continue;
    // An older job is a person's, behind which this one waits.
    if (reading->passes > 0 &&
        reading->elapsed <= std::chrono::steady_clock::now() - began + kThreadStart &&
        !std::exchange(noted, true))
      note_own_migration(surroundings_.marker_dir, guest_, virDomainGetName(guest.get()));
    // Before QEMU sends, libvirt would overwrite a new limit with the planned one.
    const auto rate_mib = rate_limit(spec().rate_mib, policy_);
    const auto wanted_mib = rate_mib > 0 ? rate_mib : kNoRateLimitMib;
    if (wanted_mib != applied_mib && reading->passes > 0 &&
        virDomainMigrateSetMaxSpeed(guest.get(), wanted_mib, which_rate) == 0)
      applied_mib = wanted_mib;
    pilot(guest.get(), *reading, applied_mib == kNoRateLimitMib ? 0 : applied_mib);
    report(std::move(*reading));
  }
}

// False: the job has ended. A reading competes with the switch for libvirt's lock on the guest.
bool MigrationJob::await_next_reading() {
  std::unique_lock lock(mutex_);
  const auto ended = [&] { return ended_; };
  if (wake_.wait_for(lock, kMigrationReadingInterval, ended)) return false;
  const auto quiet_until = quiet_until_;
  return !wake_.wait_until(lock, quiet_until, ended);
}

bool MigrationJob::has_ended() const {
  const std::lock_guard lock(mutex_);
  return ended_;
}

void MigrationJob::report(core::MigrationProgress reading) {
  const std::lock_guard reporting(report_mutex_);
  {
    const std::lock_guard lock(mutex_);
    if (ended_ && !reading.completed) return;
    reading.guest = guest_;
    reading.method = spec_.method;
    reading.encrypted = encrypted_;
    reading.paused_at = paused_at_;
  }
  last_ = reading;
  surroundings_.progress(std::move(reading));
}

// libvirt answers from memory, without asking QEMU. It forgets the job with a transient guest.
void MigrationJob::report_completion(virDomainPtr guest) {
  const auto stats = read_outgoing_job(guest, VIR_DOMAIN_JOB_STATS_COMPLETED);
  std::unique_lock reporting(report_mutex_);
  auto reading = stats.value_or(last_);
  reading.action = last_.action;
  reading.throttle_percent = std::max(reading.throttle_percent, last_.throttle_percent);
  reporting.unlock();
  reading.completed = true;
  reading.stalled = false;
  reading.remaining_bytes = 0;
  reading.time_left = Duration{0};
  report(std::move(reading));
}

}  // namespace wardom::libvirt
