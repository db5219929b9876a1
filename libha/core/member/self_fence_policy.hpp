// Whether a host that lacks the state volume asks for grants, and so keeps its guests. It stops,
// and lets its lease end, only where a restart elsewhere would help them (decision 0077). Safety
// rests on nothing here: without grants the keeper fences the host, and with them nobody judges it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

class Capacity;
class Target;

class SelfFencePolicy {
 public:
  SelfFencePolicy(const MemberSettings& settings, const Evidence& evidence, const Board& board,
                  const OwnLease& lease, const Target& target, const Capacity& capacity)
      : settings_(settings),
        evidence_(evidence),
        board_(board),
        lease_(lease),
        target_(target),
        capacity_(capacity) {}

  void recall(const std::map<HostId, HostTable>& tables) { recalled_ = tables; }
  // held: an operator wants no restarts.
  void tick(bool held, Instant now);

  bool asks(Instant now) const;
  // Whether a takeover of the whole domain would help this host's guests.
  GuestDisks guest_disks() const { return guest_disks_; }
  // nullopt: this host has the volume, or no other host has it.
  std::optional<Problem> problem(Instant now) const;
  // Guests that are down or paused here until this host can record again.
  void add_guest_problems(std::vector<Problem>& list, Instant now) const;

 private:
  enum class Reason : std::uint8_t {
    not_alone,
    held,
    disks_work,
    no_guest,
    no_taker,
    idle,  // the end of its lease harms nothing
    restart_helps,
  };

  const Beat* beat_of(HostId peer, Instant now) const;
  bool outage_is_common(Instant now) const;
  Reason weigh(bool held, Instant now) const;
  bool knows_its_guests() const;
  GuestDisks weigh_for_guardian(bool held, Instant now) const;
  Reason weigh_blindly(Instant now) const;
  const HostTable& recalled(HostId host) const;
  std::vector<const GuestEntry*> own_guests() const;
  bool is_recorded_running(GuestId guest) const;
  bool is_to_run(const GuestEntry& entry, Instant now) const;
  bool has_lost_disks(GuestId guest, Instant now) const;
  bool has_left_by_post_copy(GuestId guest, Instant now) const;
  bool works_here(GuestId guest, Instant now) const;
  bool another_takes(const std::vector<const GuestEntry*>& guests, Instant now) const;
  std::optional<Instant> gives_up_at() const;

  const MemberSettings& settings_;
  const Evidence& evidence_;
  const Board& board_;
  const OwnLease& lease_;
  const Target& target_;
  const Capacity& capacity_;

  std::map<HostId, HostTable> recalled_;  // until the own table is read
  Reason reason_{Reason::not_alone};
  Instant reason_since_;
  GuestDisks guest_disks_{GuestDisks::work};
  Instant late_at_;              // when this host's heartbeats were last seen to be late
  bool common_{false};           // most hosts have shared this outage
  bool disks_outlasted_{false};  // they have worked for T_F without the volume
};

}  // namespace wardom::core
