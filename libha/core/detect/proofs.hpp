// Proofs: what shows that an incarnation of a host can run nothing any more, and what is missing
// for it. The one place that knows every kind of proof; a verdict, and a take-over of a dead
// owner's lock, rest on what proof_about() says and on nothing else. Pure functions.
//
// A proof counts for the incarnation asked about and follows from evidence alone. A stored verdict
// (board.hpp) says the same for ever, also when the evidence has gone with the daemon that had it.
#pragma once

#include <optional>
#include <string>

#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// What each proof that is waited for lacks. Found in every turn while a host is silent, and seldom
// told: it holds no text of its own.
struct Missing {
  const char* power_off{nullptr};  // nullptr: the host has never been seen
  const char* lease{nullptr};      // nullptr: only time, `lease_left`
  Duration lease_left{};
};

struct ProofAbout {
  Proof proof{Proof::none};  // none: nothing is proved
  std::string detail;        // what the proof rests on; for the verdict and for people
  Missing lacks;             // without a proof
  // Without a proof: when `lease-expired` comes should the silence go on, on this host's clock.
  // nullopt: it cannot come by itself.
  std::optional<Instant> lease_expires;

  bool stands() const { return proof != Proof::none; }
  // Which proofs are waited for and what each lacks, for people; empty: one stands.
  std::string missing() const;
};

// What is proved about `incarnation` of `host`, which may be an earlier one than evidence shows
// now: what ended a later boot of a machine, or followed it, has ended the earlier ones.
// The quickest kind of proof that is complete is named. `incarnation` none: nothing is proved.
ProofAbout proof_about(const Evidence& evidence, HostId host, const Incarnation& incarnation,
                       Instant now);

// By its slot, that member counts this host among those who have to grant (outage.hpp).
bool asks_this_host(const Evidence& evidence, const MemberEvidence& member);

// A sign that the newest incarnation of `host` lives, as a sentence; empty: there is none. Not
// being able to look is a reason too: an operator's word is not taken against either.
std::string life_sign(const Evidence& evidence, HostId host, Instant now);
// The same without regard to the state volume.
std::string life_sign_on_links(const Evidence& evidence, HostId host, Instant now);

// The host has power, and this daemon has never seen it write the state volume. It may run its
// guests by another copy of the volume, so its silence here proves nothing. Not if the hosts that
// write this volume outnumber such hosts: one that hangs in its firmware must not keep guests down.
bool may_use_other_copy(const Evidence& evidence, HostId host, Instant now);

// For Verdict::unrecorded. Its last slot shows no wardomd; or it shows a hold, and its wardomd was
// not heard to the end; or its last wardomd could never read its table.
bool died_unrecorded(const Evidence& evidence, HostId host, const Incarnation& incarnation);

const char* to_text(Proof proof);  // "power-off", "lease-expired", …

// D as an observer counts it for the host that wrote `slot` (docs/reference/proofs.md, the
// observer's side). nullopt: the slot publishes no lease that could expire: no watchdog, `left`, or
// a feed window that is not the one of this cluster's profile.
std::optional<Duration> published_lease(const Slot& slot, const Timing& timing);

}  // namespace wardom::core
