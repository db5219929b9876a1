#include "libha/adapters/libvirt/pre_copy.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "libha/adapters/libvirt/cut_disk_copies.hpp"
#include "libha/adapters/libvirt/departure_watch.hpp"
#include "libha/core/migration/steering.hpp"

namespace wardom::libvirt {
namespace {

bool set_max_downtime(virDomainPtr guest, Duration downtime) {
  const auto ms = static_cast<unsigned long long>(whole_ms(downtime));
  return virDomainMigrateSetMaxDowntime(guest, ms, 0) == 0;
}

class PreCopyPilot {
 public:
  explicit PreCopyPilot(const MigrationJob& job)
      : spec_(job.spec()), steering_(core::steering_limits(spec_, job.policy())) {}

  // Also after libvirt has refused it once.
  bool apply_downtime(virDomainPtr guest) {
    if (applied_ != steering_.downtime() && set_max_downtime(guest, steering_.downtime()))
      applied_ = steering_.downtime();
    return applied_ == steering_.downtime();
  }

  void on_reading(virDomainPtr guest, core::MigrationProgress& reading, std::uint64_t rate_mib) {
    const auto order = steering_.steer(reading, rate_mib);
    apply_downtime(guest);
    if (order.kind != core::SteeringOrder::Kind::give_up) return;
    given_up_ = order.why;
    abort(guest);
  }

  void abort(virDomainPtr guest) const {
    cut_disk_copies(guest, spec_);
    virDomainAbortJob(guest);  // refused: the job is about to end, or the order comes again
  }

  const std::string& given_up() const { return given_up_; }

 private:
  core::MigrationSpec spec_;
  core::Steering steering_;
  Duration applied_{0};
  std::string given_up_;
};

bool is_lasting_refusal(int code) {
  switch (code) {
    case VIR_ERR_MIGRATE_UNSAFE:
    case VIR_ERR_CONFIG_UNSUPPORTED:
    case VIR_ERR_CPU_INCOMPATIBLE:
    case VIR_ERR_ARGUMENT_UNSUPPORTED:
    case VIR_ERR_OPERATION_UNSUPPORTED:
    case VIR_ERR_NO_SUPPORT:
    case VIR_ERR_NO_NETWORK:
    case VIR_ERR_AUTH_FAILED:
      return true;
    default:
      return false;
  }
}

}  // namespace

std::optional<PreCopyFailure> run_pre_copy(virDomainPtr guest, MigrationJob& job,
                                           const MigrationPlan& plan, const HaltWatch& halt) {
  const auto pilot = std::make_shared<PreCopyPilot>(job);
  if (!pilot->apply_downtime(guest))
    return PreCopyFailure{"limit its downtime: " + last_fault().text};
  std::optional<DepartureWatch> departure;
  if (const auto& around = job.surroundings(); !around.pid_dir.empty())
    departure.emplace(job.guest(), virDomainGetName(guest), around.pid_dir,
                      [tell = around.departed, seen = halt.shared()] { tell(seen->state()); });
  const auto fault =
      job.run(guest, plan,
              [pilot, seen = halt.shared()](virDomainPtr watched, core::MigrationProgress& reading,
                                            std::uint64_t rate) {
                if (seen->state() == port::RunState::crashed)
                  pilot->abort(watched);
                else
                  pilot->on_reading(watched, reading, rate);
              });
  if (!fault) return std::nullopt;
  if (halt.state() == port::RunState::crashed) return PreCopyFailure{"the guest has crashed"};
  // Whatever the error: the abort closes the job's connections, and QEMU may report that first.
  if (!pilot->given_up().empty()) return PreCopyFailure{pilot->given_up(), true};
  return PreCopyFailure{"migrate: " + fault->text, false, is_lasting_refusal(fault->code)};
}

}  // namespace wardom::libvirt
