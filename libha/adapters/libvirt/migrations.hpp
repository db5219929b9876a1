// Carries out migrate and abort_migration: beside the pool of short calls, each on a connection and
// in a thread of its own, so that neither a kill nor another guest's call waits for minutes.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "libha/adapters/libvirt/job_lane.hpp"
#include "libha/adapters/libvirt/migration_calls.hpp"
#include "libha/port/hypervisor.hpp"

namespace wardom::libvirt {

class Migrations : public std::enable_shared_from_this<Migrations> {
 public:
  // life: a number of the connection to libvirtd that counts now, 0 where there is none.
  Migrations(MigrationOptions options, std::string uri, std::chrono::milliseconds give_up_after,
             std::shared_ptr<DefinitionReader> reader, std::function<std::uint64_t()> life,
             std::function<void(port::ActDone)> done,
             std::function<void(core::MigrationProgress)> progress);

  void migrate(Ticket ticket, const GuestId& guest, HostId to, const core::MigrationSpec& spec);
  void limit(const GuestId& guest, std::uint64_t rate_mib);
  void note_paused(const GuestId& guest);  // by libvirt, for the switch
  void abort(Ticket ticket, const GuestId& guest);
  bool busy(const GuestId& guest) const { return outgoing_->busy(guest); }
  // libvirt forgets a job's final statistics with the guest's definition. Blocks for a short time.
  void await_last_reading(const GuestId& guest);
  // What of the guest's has not begun is answered, and not made.
  void call_off(const GuestId& guest) { outgoing_->drop(guest); }
  // What waits is answered. What runs goes on in libvirtd, and is not answered any more.
  void stop();

 private:
  using Work = std::function<port::ActDone(virConnectPtr)>;
  using Tell = std::function<void(port::ActDone)>;
  Tell answer_once(port::Act act, Ticket ticket);
  void submit(const std::shared_ptr<JobLane>& lane, const Tell& tell, const GuestId& guest,
              Work work);
  port::ActDone carry_out(const GuestId& guest, std::uint64_t life, const Work& work) const;
  Connect connect() const;
  void answer(port::ActDone done);
  void hand_on(const std::function<void()>& event);
  std::shared_ptr<MigrationJob> job_of(const GuestId& guest);
  bool pause();

  const MigrationOptions options_;
  const std::string uri_;
  const std::chrono::milliseconds give_up_after_;
  const std::shared_ptr<DefinitionReader> reader_;
  const std::function<std::uint64_t()> life_;
  const std::function<void(port::ActDone)> done_;
  const std::function<void(core::MigrationProgress)> progress_;
  const std::shared_ptr<JobLane> outgoing_;
  const std::shared_ptr<JobLane> ends_;

  std::mutex mutex_;  // guards what follows
  std::condition_variable wake_;
  std::set<GuestId> by_post_copy_;  // guests whose last job was of that method
  bool stopped_{false};
  int answering_{0};  // threads that are in done_ or progress_ now
  std::map<GuestId, std::weak_ptr<MigrationJob>> jobs_;  // the newest of each guest
};

}  // namespace wardom::libvirt
