// One outgoing migration in libvirt: the blocking call, and beside it a thread that reads the job's
// statistics, has a pilot act on them, and reports them.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/adapters/libvirt/migration_plan.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/port/hypervisor.hpp"

namespace wardom::libvirt {

// Called for each reading, in the watching thread and with the guest on that thread's connection.
// It may add to the reading. rate_mib: the job's limit, or 0.
using Pilot = std::function<void(virDomainPtr guest, core::MigrationProgress& reading,
                                 std::uint64_t rate_mib)>;

class MigrationJob : public std::enable_shared_from_this<MigrationJob> {
 public:
  struct Surroundings {
    std::function<Connect()> connect;  // to this host's libvirtd; may fail
    std::function<void(core::MigrationProgress)> progress;
    // For DepartureWatch: libvirtd's status files, and who is told. Empty: nothing is watched.
    std::string pid_dir{};
    std::function<void(port::RunState sent_as)> departed{};
    std::string marker_dir{};  // for HaltWatch
  };
  MigrationJob(GuestId guest, core::MigrationSpec spec, MigrationWay way,
               core::MigrationPolicy policy, Surroundings surroundings);

  const GuestId& guest() const { return guest_; }
  const MigrationWay& way() const { return way_; }
  const core::MigrationPolicy& policy() const { return policy_; }
  const Surroundings& surroundings() const { return surroundings_; }
  core::MigrationSpec spec() const;  // with the newest rate limit

  // From any thread.
  void limit(std::uint64_t rate_mib);
  void forbid_post_copy();  // before it begins: pre-copy is steered as if none could follow
  void note_paused();       // libvirt has stopped the guest's processors for the switch
  // An abort is ordered. libvirt cannot take it before its job has begun.
  void note_aborted() { aborted_ = true; }
  bool aborted() const { return aborted_; }

  // In place of the peer-to-peer call, with the plan's parameters.
  using Call = std::function<std::optional<Fault>(virTypedParameterPtr, unsigned count)>;
  // Blocks as long as libvirt does; the result is libvirt's error. After an error the pilot has
  // ended. After a success it is not waited for, since the guest stands still: it must own what it
  // uses. No reading is reported after the return; the last one of a success is `completed`.
  std::optional<Fault> run(virDomainPtr guest, const MigrationPlan& plan, Pilot pilot,
                           const Call& call = {});

 private:
  void watch(const Pilot& pilot, std::uint64_t applied_mib);
  bool await_next_reading();
  bool has_ended() const;
  void report(core::MigrationProgress reading);
  void report_completion(virDomainPtr guest);

  const GuestId guest_;
  const MigrationWay way_;
  const core::MigrationPolicy policy_;
  const Surroundings surroundings_;
  std::atomic<bool> aborted_{false};

  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable wake_;
  core::MigrationSpec spec_;
  bool encrypted_{false};
  bool ended_{false};
  std::optional<WallTime> paused_at_;
  std::chrono::steady_clock::time_point quiet_until_{};

  std::mutex report_mutex_;  // guards what follows; held while a reading is reported
  core::MigrationProgress last_{};
};

}  // namespace wardom::libvirt
