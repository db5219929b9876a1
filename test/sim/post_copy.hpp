// Post-copy as libvirt 9 and QEMU 7.2 carry it out for a managed call (decision 0047).
//
//   asking -> preparing -> sending -> stopping -> stopped -> running
//
// Up to `stopping`, any failure lets the source go on. From `stopped` on libvirt never resumes it.
// The target runs the guest by the caller's next call. Then the two QEMUs need nobody: they stall
// while their link is cut, and have to be resumed if their connection has broken.
//
// With Options::newer_libvirt no job can be resumed, and QEMU runs the source again when a job
// fails after its last page. That source must be killed at once.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/port/hypervisor.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct Host;

class PostCopies {
 public:
  enum class Step : std::uint8_t { asking, preparing, sending, stopping, stopped, running, over };

  explicit PostCopies(Domain& domain) : d_(domain) {}

  // As port::Hypervisor::migrate(), without and with MigrationSpec::continues.
  void begin(Host& source, Host& target, Ticket ticket, GuestId guest);
  void go_on(Host& source, Ticket ticket, GuestId guest);
  // As abort_migration(). false: the guest has no such job there.
  bool abort(Host& source, Ticket ticket, GuestId guest);

  Step step_of(const Host& source, GuestId guest) const;
  // The guest's job, which runs, fails as after its last page.
  void fail_at_end(Host& source, GuestId guest);

 private:
  // A call of a daemon that waits for its answer.
  struct Call {
    Ticket ticket;
    port::Act act{port::Act::migrate};
    std::uint64_t daemon{0};
    std::uint64_t libvirt{0};
    Time until{Time::max()};
    bool cannot_resume{false};
  };
  struct Job {
    std::uint64_t id{0};
    GuestId guest;
    Host* source{nullptr};
    Host* target{nullptr};
    std::uint64_t source_life{0};
    std::uint64_t target_libvirt{0};
    std::uint64_t qemu{0};  // the source's, by its number
    std::uint32_t version{0};
    std::optional<Call> call;
    Step step{Step::asking};
    Duration left{0};  // of sending
    bool aborted{false};
    bool broken{false};       // the QEMUs' connection
    std::uint64_t daemon{0};  // the source's, and its libvirtd, at the job's begin
    std::uint64_t libvirt{0};
    Duration ran_again_for{0};  // while those two could have killed it
  };

  void schedule(Job& job);
  void advance(Job& job);
  bool can_proceed(const Job& job) const;
  void proceed(Job& job);
  void fail_unswitched(Job& job);
  void start_target(Job& job);
  void send_memory(Job& job);
  void check_ran_again(Job& job);
  void complete(Job& job);
  void attend(Job& job);
  void drop_arrival(const Job& job);

  bool memory_flows(const Job& job) const;
  Job* find(const Host& source, GuestId guest);
  static Call call_of(const Host& host, Ticket ticket, port::Act act);
  static bool is_open(const Host& host, const Call& call);
  void await_unswitched(Host& host, GuestId guest, const Call& call);
  void answer(Job& job, const std::string& error);
  void answer(Host& host, GuestId guest, const Call& call, const std::string& error);
  void tell_state(Host& host, GuestId guest);

  Domain& d_;
  std::list<Job> jobs_;
};

}  // namespace wardom::sim
