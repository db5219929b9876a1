// What a wardomd hands on to the next one of the same boot: facts that the state volume does not
// hold, or that are needed while it cannot be read (decision 0085). Each change is stored before
// any order of its turn is carried out. A daemon without a journal is as safe, but knows less.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

// Of one member, this host included. The fields follow MemberEvidence.
struct JournalHost {
  HostId host;
  Incarnation newest;  // by beats or slot
  bool has_verdict{false};

  // Its slot, as read last.
  Incarnation slot_boot;
  Bits128 machine_id;
  Bits128 dmi_uuid;
  bool knows_machines{false};
  bool on_other_copy{false};
  Sequence stands_at;  // while it is on another copy

  // Its daemon that has said that it knows BootJournal::own.
  Incarnation knows_me_in;
  DaemonEpoch knows_me_epoch;
  Instant promised_until;

  std::string bmc;  // its address, of which the next two speak
  Bits128 bmc_guid;
  bool bmc_credible{false};  // for the present silence
  std::uint64_t bmc_lied_in{0};
  std::uint16_t bmc_turn{0};

  bool stays_off{false};  // says an operator
  friend bool operator==(const JournalHost&, const JournalHost&) = default;
};

// A stop that was cancelled after the guest's power button had been pressed (guests/stopper.hpp).
struct JournalStop {
  GuestId guest;
  std::string why;
  RecoveryId recovery;
  Anew anew{Anew::no};
  bool writes_late{false};
  Instant until;
  Instant killed_until;
  friend bool operator==(const JournalStop&, const JournalStop&) = default;
};

struct BootJournal {
  Bits128 volume;  // the state volume, which numbers the incarnations
  Incarnation own;
  Level level;  // the domain's
  std::vector<JournalHost> hosts;
  std::vector<Proposer> directory;  // of the domain lock
  std::vector<std::uint64_t> own_directories;
  HostId long_grant_from;
  Instant long_grant_at;
  std::uint64_t override_serial{0};
  Instant held_until;
  // `bmc_credible` and an operator's override need a daemon that watches, and are void after this.
  Instant watched_until;
  std::vector<JournalStop> cancelled_stops;
  friend bool operator==(const BootJournal&, const BootJournal&) = default;
};

}  // namespace wardom::core
