// What the subcommands of `wardomctl volume` print for --json. Unknown values are null.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "agents/wardomctl/volume_records.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/adapters/volume/disk/survey.hpp"

namespace wardom::disk {

BOOST_DESCRIBE_STRUCT(PlannedHold, (), (host, until))
inline void json_keys(mapping::Keys<PlannedHold>& keys) { keys.rename(&PlannedHold::host, "by"); }

BOOST_DESCRIBE_STRUCT(Damage, (), (cell, twin, offset, what))
inline void json_keys(mapping::Keys<Damage>& keys) {
  keys.rename(&Damage::twin, "extent").flatten(&Damage::cell);
}
BOOST_DESCRIBE_STRUCT(CheckReport, (), (extents, in_use, damages, remarks))

}  // namespace wardom::disk

namespace wardom::ctl {

struct VolumeTimes {
  double t_f_s{}, w_s{}, d_s{}, l_late_s{}, l_late_after_off_s{}, d_and_l_late_s{};
  double outage_kills_s{}, outage_resets_s{};
};
BOOST_DESCRIBE_STRUCT(VolumeTimes, (),
                      (t_f_s, w_s, d_s, l_late_s, l_late_after_off_s, d_and_l_late_s,
                       outage_kills_s, outage_resets_s))

struct VolumeGeometry {
  std::optional<std::string> path;  // not in a dump
  std::string uuid, cluster;
  std::uint16_t format_version{};
  WallTime formatted_ms;
  std::uint32_t hosts{}, domains{};
  std::uint64_t size_bytes{}, table_bytes{}, decision_bytes{};
  VolumeTimes profile;
};
BOOST_DESCRIBE_STRUCT(VolumeGeometry, (),
                      (path, uuid, cluster, format_version, formatted_ms, hosts, domains,
                       size_bytes, table_bytes, decision_bytes, profile))
inline void json_keys(mapping::Keys<VolumeGeometry>& keys) {
  keys.omit_default(&VolumeGeometry::path);
}

struct UseOfVolume {
  VolumeUse state{};
  std::uint64_t change{};
  std::string path, by;
  std::optional<std::string> until{};  // of a planned hold
};
BOOST_DESCRIBE_STRUCT(UseOfVolume, (), (state, change, path, by, until))
inline void json_keys(mapping::Keys<UseOfVolume>& keys) {
  keys.null_if_default().require(&UseOfVolume::state).omit_default(&UseOfVolume::until);
}

struct ShownSuperblock {
  VolumeGeometry geometry;
  UseOfVolume use;
};
BOOST_DESCRIBE_STRUCT(ShownSuperblock, (), (geometry, use))
inline void json_keys(mapping::Keys<ShownSuperblock>& keys) {
  keys.flatten(&ShownSuperblock::geometry);
}

struct ShownCell {
  std::uint32_t host{};
  std::string cell;  // its state
  bool twin_damaged{};
  std::optional<Incarnation> incarnation;
  std::optional<Sequence> sequence;
};
BOOST_DESCRIBE_STRUCT(ShownCell, (), (host, cell, twin_damaged, incarnation, sequence))

struct ShownSlot : ShownCell {
  std::optional<std::string> name{};
  std::optional<SlotState> state{};
  std::optional<std::string> machine_id{}, boot_id{};
  std::optional<double> t_f_s{}, w_s{};
  std::optional<bool> idle{};
  std::optional<DaemonEpoch> daemon_epoch{};
  std::optional<std::uint64_t> daemon_progress{};
};
BOOST_DESCRIBE_STRUCT(ShownSlot, (ShownCell),
                      (name, state, machine_id, boot_id, t_f_s, w_s, idle, daemon_epoch,
                       daemon_progress))

struct ShownLock {
  DomainId domain;
  LockVersion lock_version;
  std::optional<HostId> owner;
  std::optional<Incarnation> incarnation;
  std::optional<DaemonEpoch> daemon_epoch;
  bool released{}, doubtful{};
};
BOOST_DESCRIBE_STRUCT(ShownLock, (),
                      (domain, lock_version, owner, incarnation, daemon_epoch, released, doubtful))

struct ShownVerdict {
  HostId host;
  Incarnation incarnation;
  std::string proof;
  WallTime judged_ms;
  RecoveryId recovery;
  std::string detail;
};
BOOST_DESCRIBE_STRUCT(ShownVerdict, (), (host, incarnation, proof, judged_ms, recovery, detail))

struct ShownAssignment {
  GuestId guest;
  Generation generation;
  HostId to;
  Incarnation incarnation;
  std::optional<HostId> from;
  LockVersion lock_version;
};
BOOST_DESCRIBE_STRUCT(ShownAssignment, (), (guest, generation, to, incarnation, from, lock_version))

struct ShownDecision : ShownCell {
  std::optional<LockVersion> lock_version{};
  std::vector<ShownVerdict> verdicts{};
  std::vector<ShownAssignment> assignments{};
};
BOOST_DESCRIBE_STRUCT(ShownDecision, (ShownCell), (lock_version, verdicts, assignments))

struct ShownTable : ShownCell {
  std::optional<std::vector<GuestEntry>> guests;
};
BOOST_DESCRIBE_STRUCT(ShownTable, (ShownCell), (guests))

struct ShownVolume {
  ShownSuperblock superblock;
  std::vector<std::string> warnings;
  std::vector<ShownSlot> slots;
  std::vector<ShownLock> locks;
  std::vector<ShownDecision> decisions;
  std::vector<ShownTable> tables;
};
BOOST_DESCRIBE_STRUCT(ShownVolume, (), (superblock, warnings, slots, locks, decisions, tables))
inline void json_keys(mapping::Keys<ShownVolume>& keys) { keys.flatten(&ShownVolume::superblock); }

struct CheckedVolume {
  std::string path, uuid;
  disk::CheckReport report;
};
BOOST_DESCRIBE_STRUCT(CheckedVolume, (), (path, uuid, report))
inline void json_keys(mapping::Keys<CheckedVolume>& keys) { keys.flatten(&CheckedVolume::report); }

struct ChangedVolume {
  std::string state;  // a volume_admin::ChangeEnd
  std::string path;
  std::optional<std::string> new_path;
  std::vector<std::string> without;  // hosts
  std::optional<disk::PlannedHold> hold;
};
BOOST_DESCRIBE_STRUCT(ChangedVolume, (), (state, path, new_path, without, hold))
inline void json_keys(mapping::Keys<ChangedVolume>& keys) { keys.flatten(&ChangedVolume::hold); }

struct DumpedGuest {
  GuestEntry entry;
  std::uint64_t memory_kib{};
  std::uint32_t vcpus{};
  LockVersion lock_version;
  RecoveryId recovery;
  WallTime since_ms;
  std::string reason;
  std::vector<std::string> waived;
  boost::json::object settings;
  std::string xml;
};
BOOST_DESCRIBE_STRUCT(DumpedGuest, (),
                      (entry, memory_kib, vcpus, lock_version, recovery, since_ms, reason, waived,
                       settings, xml))
inline void json_keys(mapping::Keys<DumpedGuest>& keys) {
  keys.null_if_default(&DumpedGuest::recovery).flatten(&DumpedGuest::entry);
}

struct DumpedTable {
  std::vector<DumpedGuest> guests;
};
BOOST_DESCRIBE_STRUCT(DumpedTable, (), (guests))

struct DumpedBytes {
  std::string payload_hex;
};
BOOST_DESCRIBE_STRUCT(DumpedBytes, (), (payload_hex))

using DumpedRecord =
    std::variant<ShownSuperblock, Slot, Decision, DumpedTable, Ballot, DumpedBytes>;

struct CellOwner {
  std::optional<std::uint32_t> host{}, domain{};
};
BOOST_DESCRIBE_STRUCT(CellOwner, (), (host, domain))

// One line of `volume dump`.
struct DumpedExtent : Cell, CellOwner {
  wire::Twin extent;
  wire::Offset offset{};
  std::string state, fault;
  std::optional<HostId> writer{};
  std::optional<Incarnation> incarnation{};
  std::optional<Bits128> incarnation_id{};
  std::optional<Sequence> sequence{};
  std::optional<Level> level{};
  std::optional<std::uint32_t> payload_bytes{};
  std::optional<DumpedRecord> record{};
  std::string raw_hex{};
};
BOOST_DESCRIBE_STRUCT(DumpedExtent, (Cell, CellOwner),
                      (extent, offset, state, fault, writer, incarnation, incarnation_id, sequence,
                       level, payload_bytes, record, raw_hex))
inline void json_keys(mapping::Keys<DumpedExtent>& keys) {
  keys.null_if_default(&DumpedExtent::fault).omit_default(&DumpedExtent::raw_hex);
}

}  // namespace wardom::ctl
