// How the core's records stand in `volume dump` and `volume show`. They are only written.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agents/wardomctl/volume_text.hpp"
#include "libha/api/words.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/failures.hpp"

namespace wardom {
namespace ctl {

template <class T>
std::optional<T> known_if(bool known, T value) {
  return known ? std::optional(std::move(value)) : std::nullopt;
}

// None where no watchdog is fed: the host publishes no lease.
inline std::optional<double> watchdog_s(const Slot& slot) {
  return known_if(slot.w_ms != 0, to_s(slot.w_ms));
}

const char* cause_text(Cause cause);
// Positions of members within their domain, sorted by id, from 0.
std::vector<std::size_t> member_positions(const MemberSet& set);
boost::json::object keys_by_store(const StorageFence& fence);

struct DumpedDisarming {
  std::string by;
  WallTime since_ms;
  std::chrono::milliseconds left_ms{};
};
BOOST_DESCRIBE_STRUCT(DumpedDisarming, (), (by, since_ms, left_ms))

}  // namespace ctl

namespace mapping {

template <class T, class Written>
struct NeverRead {
  using As = Written;
  static constexpr const char* kMustBe = "cannot be read";
  static std::optional<T> from(const As& /*written*/) { return std::nullopt; }
};
template <>
struct WrittenAs<Incarnation> : NeverRead<Incarnation, std::string> {
  static As to(const Incarnation& incarnation) { return wardom::to_text(incarnation); }
};
template <>
struct WrittenAs<MemberSet> : NeverRead<MemberSet, std::vector<std::size_t>> {
  static As to(const MemberSet& set) { return ctl::member_positions(set); }
};
template <>
struct WrittenAs<Disarmed> : NeverRead<Disarmed, ctl::DumpedDisarming> {
  static As to(const Disarmed& disarmed) { return {disarmed.by, disarmed.since, disarmed.left}; }
};

}  // namespace mapping

BOOST_DESCRIBE_ENUM(Region, superblock, directory, slot, ballot, decision, table)
BOOST_DESCRIBE_ENUM(VolumeUse, in_use, held, incoming, moved)
BOOST_DESCRIBE_ENUM(SlotState, joining, up, left, released)
BOOST_DESCRIBE_ENUM(PostCopy, no, committed, switched)
BOOST_DESCRIBE_ENUM(GuestPhase, assigned, claimed, starting, holding, yielded, refused,
                    claimed_incoming)

BOOST_DESCRIBE_STRUCT(Cell, (), (region, index))

BOOST_DESCRIBE_STRUCT(Load, (), (cpu_permille, cpus, memory_total_mib, memory_free_mib))
BOOST_DESCRIBE_STRUCT(Slot, (),
                      (host_name, state, machine_id, raw_ns, w_fingerprint, daemon_epoch,
                       daemon_progress, votes_under, held, reaches, seeks, sees_mgmt, sees_storage,
                       sees_disk, load))
inline void json_keys(mapping::Keys<Slot>& keys) {
  keys.rename(&Slot::host_name, "name")
      .null_if_default(&Slot::held)
      .derive_before(&Slot::machine_id, "boot_id", [](const Slot& s) { return to_uuid(s.boot_id); })
      .derive_before(
          &Slot::raw_ns, "dmi_uuid",
          [](const Slot& s) { return ctl::known_if(!s.dmi_uuid.is_zero(), to_uuid(s.dmi_uuid)); })
      .derive_before(&Slot::w_fingerprint, "t_f_s",
                     [](const Slot& s) { return ctl::to_s(s.t_f_ms); })
      .derive_before(&Slot::w_fingerprint, "w_s", ctl::watchdog_s);
}

BOOST_DESCRIBE_STRUCT(Owner, (), (host, incarnation, epoch))
inline void json_keys(mapping::Keys<Owner>& keys) { keys.rename(&Owner::epoch, "daemon_epoch"); }
BOOST_DESCRIBE_STRUCT(Proposer, (), (host, guardian, weight))
BOOST_DESCRIBE_STRUCT(LockValue, (), (owner, directory))
inline void json_keys(mapping::Keys<LockValue>& keys) { keys.flatten(&LockValue::owner); }
BOOST_DESCRIBE_STRUCT(Ballot, (), (decided, released, version, mbal, bal))
inline void json_keys(mapping::Keys<Ballot>& keys) {
  keys.rename(&Ballot::decided, "lock_version")
      .rename(&Ballot::version, "ballot_version")
      .derive_before(&Ballot::released, "owner",
                     [](const Ballot& b) { return ctl::known_if(b.decided.value != 0, b.value); })
      .derive("proposed", [](const Ballot& b) { return ctl::known_if(b.bal.value != 0, b.input); });
}

BOOST_DESCRIBE_STRUCT(Verdict, (),
                      (host, incarnation, version, recovery, first_sign, judged, detail))
inline void json_keys(mapping::Keys<Verdict>& keys) {
  keys.rename(&Verdict::version, "lock_version")
      .rename(&Verdict::first_sign, "first_sign_ms")
      .rename(&Verdict::judged, "judged_ms")
      .null_if_default(&Verdict::recovery)
      .derive_before(&Verdict::version, "proof",
                     [](const Verdict& v) { return std::string(core::to_text(v.proof)); });
}

BOOST_DESCRIBE_STRUCT(Assignment::Ended, (), (host, incarnation, generation))
BOOST_DESCRIBE_STRUCT(Assignment, (),
                      (guest, generation, target, target_incarnation, target_epoch, version, from,
                       recovery, priority, ended))
inline void json_keys(mapping::Keys<Assignment>& keys) {
  using A = Assignment;
  keys.rename(&A::target, "to")
      .rename(&A::target_incarnation, "incarnation")
      .rename(&A::target_epoch, "daemon_epoch")
      .rename(&A::version, "lock_version")
      .null_if_default(&A::from, &A::recovery)
      .derive_before(&A::from, "cause",
                     [](const A& a) { return std::string(ctl::cause_text(a.cause)); })
      .derive_before(&A::recovery, "from_incarnation", [](const A& a) {
        return ctl::known_if(a.from != kNoHost, a.from_incarnation);
      });
}

BOOST_DESCRIBE_STRUCT(BidNumber, (), (version, count))
inline void json_keys(mapping::Keys<BidNumber>& keys) {
  keys.rename(&BidNumber::version, "lock_version");
}
BOOST_DESCRIBE_STRUCT(Bid, (), (guest, domain, number))
inline void json_keys(mapping::Keys<Bid>& keys) {
  keys.rename(&Bid::number, "bid").null_if_default(&Bid::number);
}
BOOST_DESCRIBE_STRUCT(TakenGuest, (), (guest, generation, from, as, here, bid))
inline void json_keys(mapping::Keys<TakenGuest>& keys) {
  keys.rename(&TakenGuest::as, "counts_as").null_if_default(&TakenGuest::bid);
}
BOOST_DESCRIBE_STRUCT(Takeover, (), (domain, version, stands, guests))
inline void json_keys(mapping::Keys<Takeover>& keys) {
  keys.rename(&Takeover::version, "lock_version");
}
BOOST_DESCRIBE_STRUCT(CededGuest, (), (guest, generation, domain, to, there, asked_back, bid))
inline void json_keys(mapping::Keys<CededGuest>& keys) { keys.null_if_default(&CededGuest::bid); }

BOOST_DESCRIBE_STRUCT(LyingBmc, (), (host, boot))
inline void json_keys(mapping::Keys<LyingBmc>& keys) {
  keys.rename(&LyingBmc::boot, "incarnation_number").derive("lies", std::mem_fn(&LyingBmc::lies));
}

BOOST_DESCRIBE_STRUCT(StorageFence, (), (host, number, stage, boot, recovery))
inline void json_keys(mapping::Keys<StorageFence>& keys) {
  keys.rename(&StorageFence::boot, "incarnation")
      .null_if_default(&StorageFence::recovery)
      .derive("stores", ctl::keys_by_store);
}

BOOST_DESCRIBE_STRUCT(Decision, (),
                      (version, domain, guardian, looks_back, takeovers, ceded, seeks, bids,
                       lying_bmcs, groups, disarmed, verdicts, fences, assignments))
inline void json_keys(mapping::Keys<Decision>& keys) {
  keys.rename(&Decision::version, "lock_version")
      .rename(&Decision::seeks, "seeks_a_place")
      .rename(&Decision::groups, "split_groups")
      .rename(&Decision::fences, "storage_fences");
}

BOOST_DESCRIBE_STRUCT(HandOver, (), (other, generation, done, post_copy))
inline void json_keys(mapping::Keys<HandOver>& keys) { keys.omit_default(&HandOver::post_copy); }

// Whose a guest is and where it stands. ctl::DumpedGuest has the rest.
BOOST_DESCRIBE_STRUCT(GuestEntry, (),
                      (name, guest, generation, phase, holder, wanted, manager, isolation, failures,
                       parting, hand_over, priority))
inline void json_keys(mapping::Keys<GuestEntry>& keys) {
  keys.rename(&GuestEntry::guest, "uuid");
  for (const auto kind : core::kFailureKinds)
    keys.derive(core::key_of(kind), [kind](const GuestEntry& guest) {
      return guest.on_failure[static_cast<std::size_t>(kind)];
    });
}

}  // namespace wardom
