// A domain of three as host 1 sees it, with a state volume in memory: what the decider's parts and
// their collaborators are tested on. Host 1 owns version 1 of the lock; every host is in boot 5.
#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "core_samples.hpp"
#include "libha/core/detect/liveness.hpp"

namespace wardom::core::sample {

inline GuestId guest_id(std::uint8_t number) {
  GuestId id;
  id.bytes[0] = number;
  return id;
}

// A running guest of 1 GiB, held by boot 5 of its host.
inline GuestEntry held_guest(std::uint8_t number, std::int32_t priority = 0) {
  GuestEntry entry;
  entry.guest = guest_id(number);
  entry.name = "vm" + std::to_string(number);
  entry.generation = Generation{1};
  entry.phase = GuestPhase::holding;
  entry.holder = boot(5);
  entry.xml = "<domain/>";
  entry.memory_kib = 1024 * 1024;
  entry.vcpus = 1;
  entry.priority = priority;
  return entry;
}

inline Verdict verdict_on(HostId host, Proof proof = Proof::power_off, std::uint64_t number = 5) {
  Verdict verdict;
  verdict.host = host;
  verdict.incarnation = boot(number);
  verdict.proof = proof;
  verdict.recovery.bytes[0] = static_cast<std::uint8_t>(host.value);
  return verdict;
}

inline VolumeReady own_volume() {
  VolumeReady ready;
  ready.incarnation = boot(5);
  return ready;
}

// Supplies turns, and keeps what the last one ordered.
struct Turns {
  Orders orders;
  Ticket last_ticket;
  Random random{1};
  Turn current{{}, orders, last_ticket, random};

  Turn& turn(std::int64_t ms) {
    orders.clear();
    current.now = {at(ms), {ms}};
    return current;
  }
  bool noted(const std::string& text) const {
    return std::any_of(orders.notes.begin(), orders.notes.end(),
                       [&](const Note& note) { return note.text.find(text) != std::string::npos; });
  }
};

struct Cluster : Turns {
  Evidence evidence{{kSelf, kPeer, kThird}, kSelf, Timing{.power_off_after = seconds{3}}};
  Board board{{kSelf, kPeer, kThird}};
  OwnCell<Decision> cell;
  Liveness liveness{evidence, board, cell};
  // The volume.
  Ballot lock;
  std::map<HostId, Decision> decisions;
  std::map<HostId, HostTable> tables;
  std::uint64_t sequence{0};

  Cluster() {
    lock.decided = LockVersion{1};
    lock.value = {{kSelf, boot(5), {}}, {{kSelf}, {kPeer}, {kThird}}};
    Decision first;
    first.version = lock.decided;
    cell.adopt(first);
    liveness.on_ready(own_volume());
    liveness.set_volume_ok(true);
    evidence.on_observer(true);
    read_all(0);
  }

  void read_all(std::int64_t ms) {
    auto hosts = evidence.members();
    for (const auto& one : lock.value.directory)
      if (!evidence.has(one.host)) hosts.push_back(one.host);
    for (HostId host : hosts) {
      CellSeen seen;
      seen.health = CellHealth::valid;
      seen.incarnation = boot(5);
      seen.sequence = Sequence{++sequence};
      const auto read = [&](Region region, const auto& record) {
        seen.cell = {region, host.value};
        seen.content = record;
        seen.level = decisions[host].level;
        board.on_read(seen, at(ms));
      };
      read(Region::ballot, lock);
      read(Region::decision, decisions[host]);
      read(Region::table, tables[host]);
    }
    board.take_wanted();
  }
  // Writes the own decision, and reads everything back.
  void store(std::int64_t ms) {
    decisions[kSelf] = cell.wanted();
    cell.adopt(cell.wanted());
    read_all(ms);
  }
  void give(HostId host, const GuestEntry& entry, std::int64_t ms = 0) {
    tables[host].guests.push_back(entry);
    read_all(ms);
  }
  void bury(HostId host, Proof proof = Proof::power_off, std::int64_t ms = 0) {
    cell.change().verdicts.push_back(verdict_on(host, proof));
    store(ms);
  }
  // A healthy host beats on both links, and its slot grows.
  void hear(HostId host, std::int64_t ms, std::uint64_t free_mib = 8192) {
    evidence.on_slot(slot(host, ++sequence), at(ms), at(ms));
    evidence.on_slot(slot(host, ++sequence), at(ms), at(ms));
    for (const Link link : {Link::mgmt, Link::storage}) {
      auto heard = beat(host, link, ++sequence);
      heard.volume_ok = heard.hypervisor_ok = true;
      heard.load = {0, 8, 8192, free_mib};
      evidence.on_beat(heard, at(ms));
    }
  }
  // The slot is read unchanged, and corosync has dropped the host.
  void miss(HostId host, std::int64_t ms) {
    evidence.on_slot(slot(host, evidence.of(host).disk.sequence.value), at(ms), at(ms));
    const std::vector ring{kSelf, host == kPeer ? kThird : kPeer};
    evidence.on_ring_members(ring);
    evidence.on_quorum(true, ring);
  }
  const GuestFacts& facts(std::uint8_t guest) const { return board.guests().at(guest_id(guest)); }
};

}  // namespace wardom::core::sample
