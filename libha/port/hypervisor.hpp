// Port: the guests of this host, by libvirt.
//
// Calls return at once; answers and events come from adapter threads. Calls about different guests
// run in parallel (bounded); calls about one guest run in order. libvirt may be away: calls made
// meanwhile are answered with an error, never queued for later, since a late start is a danger.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::port {

// libvirt's states, as far as they differ for us.
enum class RunState : std::uint8_t {
  absent,          // not defined and not running
  shut_off,
  running,
  paused,
  paused_io_error, // a failure, not "running"
  crashed,
  in_shutdown,     // its processors have stopped, and its QEMU ends; it need never have run
  unknown,
};

// Why a guest stopped, from the lifecycle event (type and detail together).
enum class StopCause : std::uint8_t {
  none, guest_shutdown, host_signal, destroyed, failed, crashed, migrated, saved, unknown
};

struct GuestState {
  GuestId guest;
  std::string name;
  RunState state{RunState::unknown};
  StopCause cause{StopCause::none};
  bool persistent{false};
  bool autostart{false};
  GuestProcess process;  // while it runs; all zero where libvirt does not tell
  bool in_post_copy{false};  // its post-copy job has switched, and is not over; at both hosts
  // For the switch of a migration, or since libvirt could not resume it.
  bool paused_by_libvirt{false};
  bool asleep{false};  // paused, since it has suspended itself to RAM
  bool paused_by_user{false};
  bool out_of_space{false};  // paused by an error, which is that its storage is full
};

// Lifecycle change, or the result of the resynchronisation after a (re)connect.
struct GuestChanged {
  GuestState now;
};

// What is to be recorded of a guest has changed: its definition, with the disks that it really uses
// (docs/internals/decisions/0034). Empty xml: it is neither defined nor running.
struct GuestDefined {
  GuestId guest;
  std::string name;
  std::string xml;  // VIR_DOMAIN_XML_INACTIVE | SECURE | MIGRATABLE
  std::uint64_t memory_kib{0};
  std::uint32_t vcpus{0};
  std::vector<std::string> needs{};  // GuestEntry::needs
};

// What a guest may need and find on this host (HostTable::offers), as libvirt and the kernel tell.
struct HostOffers {
  std::vector<std::string> names;
};

struct HypervisorUp {
  std::vector<GuestState> guests;  // all that libvirt knows now; nothing else is defined
};
struct HypervisorDown {
  std::string reason;
};
// Between `up` and `down`: libvirtd has not answered a probe for about two seconds (true), or
// answers again (false). The connection and the calls in flight are kept, and new calls are taken.
// `up` and `down` both end a silence without a further event.
struct HypervisorSilent {
  bool silent{false};
};

enum class Act : std::uint8_t {
  define, start, shutdown, kill, undefine, describe, mark, unmark, migrate, abort_migration, resume,
  resume_source
};

struct ActDone {
  Ticket ticket;
  Act act{Act::start};
  GuestId guest;
  bool ok{false};
  std::string error;       // libvirt's message
  bool settled{true};      // false: the call failed in a way that leaves its effect open
  RunState state{RunState::unknown};  // as read after the call
  StopCause cause{StopCause::none};   // of a guest that is off
  std::string xml;         // describe only
  std::string name;        // describe only
  std::uint64_t memory_kib{0};
  std::uint32_t vcpus{0};
  std::vector<std::string> needs{};
  // start only: it failed because another process holds a lock on one of the guest's images
  // (QEMU's own image locking, virtlockd or sanlock).
  bool image_locked{false};
  // migrate only: the steering has ended a pre-copy job that does not converge.
  bool not_converging{false};
  // migrate only: libvirt refuses this guest for this target, however often it is asked. With
  // `spec.continues`: the job cannot be resumed; with `not_converging`: post-copy may not follow.
  bool would_repeat{false};
  // migrate and abort_migration only: the guest has switched, and must never run here again.
  bool in_post_copy{false};
  bool paused_by_libvirt{false};  // as in GuestState
  // migrate only: the guest's own state when a pre-copy job had sent all of it.
  RunState sent_as{RunState::unknown};
  // migrate only: nothing was done, since the guest has another job, which `error` names.
  bool busy{false};
  // Of a call that took a job over: if the guest has migrated, a person's job may have sent it.
  bool sender_unknown{false};
};

struct HypervisorEvents {
  std::function<void(HypervisorUp)> up;
  std::function<void(HypervisorDown)> down;
  std::function<void(GuestChanged)> changed;
  std::function<void(GuestDefined)> defined;
  std::function<void(ActDone)> done;
  std::function<void(HostOffers)> offers{};  // after `up`, and when they have changed
  std::function<void(HypervisorSilent)> silent{};
  std::function<void(core::MigrationProgress)> progress{};  // a few times a second for each job
};

class Hypervisor {
 public:
  // Defines the guest from xml, clears autostart, and has libvirt find its pool volumes.
  virtual void define(Ticket ticket, GuestId guest, std::string xml) = 0;
  // define, then start. Never resumes a managed save, never starts a guest that runs.
  virtual void start(Ticket ticket, GuestId guest, std::string xml) = 0;
  // Presses the guest's power button. Answered once it is pressed, or the guest is off; whether and
  // when the guest goes by it, its state tells.
  virtual void shutdown(Ticket ticket, GuestId guest) = 0;
  // Ends the guest's QEMU now (destroy). ok: no process of it is left, so nothing that it has begun
  // to write can land any more.
  virtual void kill(Ticket ticket, GuestId guest) = 0;
  // Removes the definition of a guest that has gone on elsewhere, the metadata of its snapshots,
  // and a managed save, which would bring back old memory over newer disks; keeps NVRAM, TPM state
  // and disks. Never ends a QEMU.
  virtual void undefine(Ticket ticket, GuestId guest) = 0;
  // By name or UUID text; answers with xml, memory and state.
  virtual void describe(Ticket ticket, std::string name_or_uuid) = 0;
  // Writes into the definition, and into the running guest, that Wardom protects it since this
  // generation. A guest that has booted with its mark in both is left alone. The libvirt hook goes
  // by this mark while the daemon is away.
  virtual void mark(Ticket ticket, GuestId guest, Generation generation) = 0;
  // Takes the mark away. Done already, or no such guest: ok.
  virtual void unmark(Ticket ticket, GuestId guest) = 0;
  // Sends the running guest, live, to that host's libvirt, where it arrives whole and stays paused
  // until resume() there. Takes as long as it takes, beside other calls about the guest: a kill is
  // not kept waiting. ok: all of it has arrived, its QEMU here is gone or exiting, and what was
  // sent has not run on since. Otherwise it is here as it was (what libvirt left paused is
  // resumed), if it was not ended meanwhile. By post-copy it runs there as soon as it is paused
  // here, and a failure after that leaves it `in_post_copy`, for a call with `spec.continues`.
  virtual void migrate(Ticket ticket, GuestId guest, HostId to,
                       const core::MigrationSpec& spec) = 0;
  // A new rate limit for the guest's migrate(), in MiB/s; 0: none. Not answered.
  virtual void limit_migration(GuestId guest, std::uint64_t rate_mib) = 0;
  // Ends a migrate() that is under way, also one that an earlier daemon began. Answered, ok, once
  // none is: `state` and `cause` tell what is left of the guest here. It resumes nothing. A
  // post-copy job that has switched goes on.
  virtual void abort_migration(Ticket ticket, GuestId guest) = 0;
  // Lets a guest run that a failed pre-copy job has left paused here, if libvirt can. Any other
  // stays as it is. Answered, ok, with its state afterwards.
  virtual void resume_source(Ticket ticket, GuestId guest) = 0;
  // Lets a guest run that has arrived by migrate(), or that QEMU has paused on an I/O error.
  // Refused (settled, not ok) unless it is here and paused, and all of it has arrived. Runs
  // already: ok.
  virtual void resume(Ticket ticket, GuestId guest) = 0;

 protected:
  ~Hypervisor() = default;
};

}  // namespace wardom::port
