// Host 1 of a domain of three, with the real parts that the other parts of a member build on.
// Times are milliseconds, as for sample::at.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/core/decider/decider.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/member/election.hpp"
#include "test/unit/core/core_samples.hpp"

namespace wardom::core::sample {

inline MemberSettings member_settings() {
  MemberSettings settings;
  settings.self = kSelf;
  settings.members = {kSelf, kPeer, kThird};
  settings.with_bmc = settings.members;
  settings.ride_out = true;
  return settings;
}

inline VolumeReady volume_ready(std::uint64_t boot_number = 5) {
  VolumeReady ready;
  ready.incarnation = boot(boot_number);
  ready.volume_hosts = 3;
  return ready;
}

inline Rights rights_until(std::int64_t ms, LeaseState lease = LeaseState::held) {
  Rights rights;
  rights.lease = lease;
  rights.act_until = at(ms);
  rights.feed_until = rights.act_until + Timing{}.feed_window / 2;
  return rights;
}

inline CellSeen empty_cell(Cell cell) {
  CellSeen seen;
  seen.cell = cell;
  seen.health = CellHealth::empty;
  return seen;
}

inline CellsRead empty_answer(const ReadCells& read) {
  CellsRead answer{read.ticket, {}};
  for (const Cell& cell : read.cells) answer.cells.push_back(empty_cell(cell));
  return answer;
}

inline bool mentions(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

struct MemberRig {
  MemberSettings settings{member_settings()};
  Evidence evidence{settings.members, kSelf, settings.timing};
  Board board{settings.members};
  DomainLock domain_lock{kSelf, settings.members, settings.timing, board};
  QuorumVote quorum{kSelf, settings.members, settings.timing, board};
  Decider decider{evidence, board, {}};
  Target target{evidence, board, decider.capacity(), settings.guests};
  OwnLease lease{settings, evidence, board};
  VolumePoller volume{evidence, board, lease};
  Election election{settings, evidence, board, domain_lock, quorum, decider, lease, volume};
  Orders orders;  // of the newest turn

  Turn& turn(std::int64_t ms) {
    orders.clear();
    return turn_.emplace(Turn{{at(ms), {}}, orders, last_ticket_, random_});
  }

  // The keeper has joined, and this host may act until then.
  void join(std::int64_t act_until_ms = 1'000'000) {
    const auto ready = volume_ready();
    lease.on_ready(ready);
    lease.on_rights(rights_until(act_until_ms), turn(0));
    evidence.set_own(ready.incarnation);
    board.set_domain(settings.domain);
    domain_lock.on_ready(ready, at(0));
    target.on_ready(ready, at(0));
  }

  // The next beat of a host that hears everybody and can use the volume.
  Beat next_beat(HostId from, Link link = Link::mgmt) {
    Beat next = beat(from, link, ++sequence_);
    next.sees_mgmt = next.sees_storage = MemberSet{0b111};
    next.volume_ok = true;
    return next;
  }
  void hear(HostId from, std::int64_t ms) {
    for (Link link : {Link::mgmt, Link::storage}) evidence.on_beat(next_beat(from, link), at(ms));
  }

  // A read of the slots, if one is due, that finds them never written.
  void read_slots(std::int64_t ms) {
    volume.read_slots(false, turn(ms));
    for (const auto& read : orders.reads) volume.on_slots(empty_answer(read), false, at(ms));
  }
  // Finds every record never written.
  void read_empty_records(std::int64_t ms) {
    board.want_all();
    for (const Cell& cell : board.take_wanted()) board.on_read(empty_cell(cell), at(ms));
  }

  void store(Region region, HostId writer, CellContent content) {
    CellSeen seen;
    seen.cell = {region, writer.value};
    seen.health = CellHealth::valid;
    seen.writer = writer;
    seen.incarnation = boot(5);
    seen.sequence = Sequence{++sequence_};
    seen.content = std::move(content);
    seen.domain = settings.domain;
    board.on_read(seen, at(0));
  }
  void store_lock(HostId owner, std::uint64_t version = 1,
                  const std::vector<HostId>& directory = {kSelf, kPeer, kThird}) {
    Ballot ballot;
    ballot.decided = LockVersion{version};
    ballot.value.owner = {owner, boot(5), {}};
    for (HostId host : directory) ballot.value.directory.push_back({host, false, 1});
    store(Region::ballot, owner, ballot);
  }
  // Host 2 has decided so under lock version 1.
  void store_decision(Decision decision) {
    decision.version = LockVersion{1};
    decision.domain = settings.domain;
    store(Region::decision, kPeer, decision);
  }
  void store_verdict(HostId dead, Proof proof = Proof::power_off) {
    Verdict verdict;
    verdict.host = dead;
    verdict.incarnation = boot(5);
    verdict.proof = proof;
    Decision decision;
    decision.verdicts.push_back(verdict);
    store_decision(decision);
  }

  bool noted(std::string_view part) const {
    return std::ranges::any_of(orders.notes,
                               [&](const Note& note) { return mentions(note.text, part); });
  }

 private:
  Ticket last_ticket_;
  Random random_{1};
  std::optional<Turn> turn_;
  std::uint64_t sequence_{0};
};

inline LockView as_decider() {
  LockView lock;
  lock.decider = lock.owner = kSelf;
  lock.mine = true;
  lock.ahead = MemberSet{};
  return lock;
}

// Host 2 decides, and this host is not its backup.
inline LockView as_bystander() {
  LockView lock;
  lock.decider = lock.owner = kPeer;
  return lock;
}

}  // namespace wardom::core::sample
