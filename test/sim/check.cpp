// What must hold, whatever happens. Only the truth is looked at: machines, QEMUs, the storage.
#include <algorithm>

#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/no_lease.hpp"
#include "libha/wire/ballot.hpp"
#include "libha/wire/decision.hpp"
#include "libha/wire/slot.hpp"
#include "libha/wire/table.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {

bool Domain::verdict_seen(HostId host, const Incarnation& incarnation) const {
  return std::any_of(verdicts.begin(), verdicts.end(), [&](const auto& verdict) {
    return verdict.first == host && (verdict.second == incarnation ||
                                     verdict.second.number > incarnation.number);
  });
}

// OneOwner: a version of the lock has one owner, whoever says so and whenever.
void Domain::check_ballot(DomainId domain, const Ballot& ballot) {
  if (ballot.decided == LockVersion{}) return;
  const auto [found, fresh] = owners[domain].try_emplace(ballot.decided, ballot.value);
  if (fresh) ++marks["lock versions decided"];
  if (fresh) no_harm.on_lock_value(domain, directory_digest(ballot.value.directory));
  if (!fresh && found->second != ballot.value)
    fail(129, "OneOwner: lock version " + std::to_string(ballot.decided.value) +
                  " is decided twice");
}

// What a host orders to be written, whatever becomes of it. A decision is taken only while the own
// lease allows it; DECIDED says what this host will never deny again.
void Domain::check_submitted(Host& host, Cell cell,
                             const std::vector<std::uint8_t>& payload, Level level) {
  if (host.loop && !host.partial.empty())
    for (const auto& entry : host.loop->member().own_table().guests)
      if (entry.phase == GuestPhase::refused && host.partial.contains(entry.guest))
        return fail(129, "RefusedIsGone: " + truth(entry.guest)->name + " is refused by host " +
                             std::to_string(host.id.value) + ", and runs there");
  if (cell.region == Region::decision && clock.now() > host.may_decide_until)
    fail(129, "ActsInTime: host " + std::to_string(host.id.value) +
                  " decides later than T_F/2 after its newest acknowledged heartbeat");
  if (cell.region == Region::decision)
    if (const auto stored = wire::decode_decision(payload, level)) {
      check_budgets(stored.value());
      ailments.check_decision(host, stored.value());
      balancing.check_decision(host, stored.value());
    }
  if (cell.region == Region::table) host.tables_ordered.emplace_back(payload, level);
  if (cell.region != Region::ballot) return;
  const auto ballot = wire::decode_ballot(payload, level);
  if (ballot) check_ballot(host.domain, ballot.value());
}

// WithinBudgets: no decision has more migrations from a host, to a host or on a link than allowed.
void Domain::check_budgets(const Decision& decision) {
  const auto& policy = options.migration;
  std::map<HostId, unsigned> from, to;
  std::map<Link, unsigned> on;
  for (const auto& one : decision.assignments)
    if (one.cause == Cause::migrate &&
        (++from[one.from] > policy.max || ++to[one.target] > policy.max_incoming ||
         ++on[one.link.value_or(policy.link)] > policy.max_per_link))
      return fail(129, "WithinBudgets: a migration from host " + std::to_string(one.from.value) +
                           " to host " + std::to_string(one.target.value) + " is one too many");
}

// OneActing: no two hosts whose wardomd works count themselves the decider.
void Domain::check_one_acts(const Host& of) {
  const Host* acting = nullptr;
  for (const auto& host : mates(of)) {
    const bool works = host->powered && !host->frozen && host->loop && !host->daemon_hung;
    if (!works || host->clone || !host->loop->member().lock(host->loop->now().at).mine) continue;
    // A barred one may not have been told yet, but its right to act must have run out.
    if (host->barred && host->loop->now().at >= host->loop->member().act_until()) continue;
    if (acting != nullptr)
      return fail(129, "OneActing: hosts " + std::to_string(acting->id.value) + " and " +
                           std::to_string(host->id.value) + " both decide");
    acting = host.get();
  }
}

// It has had the time to be heard by whoever can hear it.
bool Domain::makes_itself_known(const Host& host) const {
  const Time then = clock.now() - ms(1000);
  if (host.keeper_up && host.keeper_since < then) return true;
  if (!host.loop || host.daemon_hung || host.frozen || host.daemon_since > then) return false;
  for (const auto& to : mates(host))
    for (const Link path : {Link::mgmt, Link::storage})
      if (!link(host.index, to->index, path) ||
          loss[host.index][to->index][static_cast<std::size_t>(path)] > 0)
        return false;
  return true;
}

// FenceHonest: whoever is told that a host is fenced starts at once what has run there.
void Domain::fenced(Host& host, const core::Reply& reply) {
  const auto asked = host.fencings.at(reply.request.value);
  host.fencings.erase(reply.request.value);
  auto& victim = *hosts[asked.victim];
  const auto name = "host " + std::to_string(victim.id.value);
  trace("  [" + std::to_string(host.id.value) + "] reply about " + name + ": " +
        (reply.ok ? "fenced, " : "") + reply.text);
  if (!reply.ok) return void(++marks["fencings in vain"]);
  ++marks["fencings by " + reply.text.substr(0, reply.text.find(':'))];
  // With a BMC that says nothing, or lies, a machine is called fenced that is in no ring and not
  // heard, though it may be booting (docs/internals/decisions/0016).
  const auto patience = options.timing.bmc_timeout;
  const bool mute = clock.now() - victim.bmc.heard >= 2 * patience ||
                    clock.now() - victim.bmc.speaks_again < patience;  // that answer is on its way
  const bool booting = !victim.joined && !makes_itself_known(victim);
  if (victim.powered && victim.life == asked.life && !((mute || victim.bmc.lies_off) && booting))
    return fail(129, "FenceHonest: " + name + " is told to be fenced, and has had power all the "
                     "time: " + reply.text);
  for (const auto& [guest, last] : written_until)
    if (last.from == victim.id && last.until > clock.now())
      return fail(129, "FenceHonest: " + name + " is told to be fenced, and what it wrote to " +
                           truth(guest)->name + " may still land");
  if (asked.switches_on && victim.bmc.powered && victim.bmc.reachable)
    power_on(victim, machine.between(ms(300), ms(8000)));
}

void Domain::check_landed(Host& host, const Flight& flight) {
  const auto& [cell, payload, level] = std::tie(flight.cell, flight.payload, flight.level);
  for (auto byte : payload) hash = (hash ^ byte) * 1099511628211ULL;
  if (cell.region == Region::table) {
    auto& ordered = host.tables_ordered;
    if (const auto it = std::ranges::find(ordered, std::pair(payload, level)); it != ordered.end())
      ordered.erase(ordered.begin(), it + 1);
    const auto table = packer.decode(payload, level);
    if (!table) return fail(129, "a table that cannot be read was written");
    if (const auto& fence = table.value().owner_fence) ceph.check_landed(*fence);
    for (const auto& entry : table.value().guests) {
      // The answer that tells of it may be lost.
      if (core::is_tombstone(entry) && core::recorded_by(entry) > held[entry.guest] &&
          std::exchange(truth(entry.guest)->unprotect_asked, false))
        truth(entry.guest)->is_protected = false;
      if (entry.holder != host.incarnation || entry.phase != GuestPhase::holding) continue;
      const auto [found, fresh] = holders.try_emplace({entry.guest, entry.generation}, host.id);
      if (!fresh && found->second != host.id)
        return fail(129, "TokenMonotone: generation " + std::to_string(entry.generation.value) +
                             " of " + truth(entry.guest)->name + " is held by two hosts");
      auto& top = held[entry.guest];
      if (fresh && entry.generation < top)
        return fail(129, "TokenMonotone: an older generation of " + truth(entry.guest)->name +
                             " is held anew");
      if (entry.generation < top) continue;  // lands late: somebody else has it since
      top = entry.generation;
      if (verdict_seen(host.id, entry.holder) && claimed_after(entry)) continue;  // or starts it
      auto& version = recorded[entry.guest];
      version = std::max(version, version_of(entry.xml));
    }
    return;
  }
  if (cell.region == Region::ballot) {
    const auto ballot = wire::decode_ballot(payload, level);
    if (!ballot) return fail(129, "a ballot that cannot be read was written");
    return check_ballot(host.domain, ballot.value());
  }
  check_one_acts(host);
  const auto decision = wire::decode_decision(payload, level);
  if (!decision) return fail(129, "a decision that cannot be read was written");
  for (const auto& fence : decision.value().fences) ceph.check_landed(fence);
  for (const auto& verdict : decision.value().verdicts) {
    if (!verdicts.insert({verdict.host, verdict.incarnation}).second) continue;
    ++marks[std::string("verdicts by ") + core::to_text(verdict.proof)];
    if (on_verdict) on_verdict(verdict);
    const auto& victim = *hosts[verdict.host.value - 1u];
    // An idle host is not reset, and Pacemaker takes any other proof for a fenced node.
    const bool idle = victim.ladder && victim.ladder->kept().idle;
    const bool not_reset = verdict.proof == Proof::lease_expired && ceph.stops_watchdog(victim);
    if (not_reset && victim.frozen) ++marks["leases expire beside a hung watchdog"];
    const bool may_live = not_reset || (idle ? verdict.proof == Proof::released : harmless(victim));
    if (victim.powered && victim.incarnation == verdict.incarnation && victim.joined && !may_live)
      return fail(129, "DeadMeansStopped: host " + std::to_string(verdict.host.value) +
                           " lives, and a verdict says that it is dead");
    // Where blind hosts decide behind another bug, that one is looked for.
    if (flight.blind &&
        (options.planted == Planted::decides_blind || !removed(Barrier::reads_in_time)))
      return fail(129, "NoBlindVerdict: the decider had not read the volume for long");
  }
  for (const auto& takeover : decision.value().takeovers) {
    if (!takeover.stands) continue;
    bool dead = takeover.guests.empty();
    for (const auto& one : takeover.guests)
      if (one.bid == BidNumber{})
        dead = true;
      else if (given.insert({one.guest, one.bid.version, one.bid.count}).second)
        ++marks["guests without a place taken over"];
    if (dead && taken_over.insert({takeover.domain, takeover.version}).second)
      ++marks["dead domains taken over"];
  }
  // EvidenceHonest: distrust slows a recovery down, so a BMC that told the truth is not convicted.
  for (const auto& liar : decision.value().lying_bmcs)
    if (!hosts[liar.host.value - 1u]->bmc_lied)
      return fail(129, "EvidenceHonest: the BMC of host " + std::to_string(liar.host.value) +
                           " is distrusted, and has told the truth all the time");
  // VerdictStable: what was once said still stands somewhere.
  if (verdicts.empty()) return;
  std::map<HostId, std::uint64_t> stand;  // up to which incarnation
  for (const auto& one : mates(host)) {
    const auto* newest = store.cell({Region::decision, one->id.value}).newest();
    if (newest == nullptr) continue;
    const auto other = wire::decode_decision(newest->payload, newest->level);
    for (const auto& verdict : other.value().verdicts) {
      auto& number = stand[verdict.host];
      number = std::max(number, verdict.incarnation.number);
    }
  }
  for (const auto& [victim, incarnation] : verdicts)
    if (const auto one = stand.find(victim);
        hosts[victim.value - 1u]->domain == host.domain &&
        (one == stand.end() || one->second < incarnation.number))
      return fail(129, "VerdictStable: the verdict on incarnation " + to_text(incarnation) +
                           " of host " + std::to_string(victim.value) + " is gone");
}

bool Domain::claimed_after(const GuestEntry& entry) {
  return std::ranges::any_of(hosts, [&](const auto& host) {
    const auto* table = table_of(*host);
    return table != nullptr && std::ranges::any_of(table->guests, [&](const GuestEntry& one) {
             return one.guest == entry.guest && core::is_active(one.phase) &&
                    one.generation > entry.generation;
           });
  });
}

// It stays up after the ladder, and nothing is left of its guests.
bool Domain::harmless(const Host& host) const {
  const auto& ladder = host.ladder;
  const bool quiet = host.quiet == host.incarnation;  // a keeper that starts anew has to find out
  return ladder && (ladder->quiet_since() || ladder->released() || quiet) &&
         std::none_of(host.listed.begin(), host.listed.end(), [&](const auto& listed) {
           return host.has_qemu(listed.first);
         });
}

// YieldFirst: where a boot goes on under a new incarnation, its table shows no guest of an earlier.
void Domain::check_yielded(const Host& host, const Incarnation& incarnation) {
  if (incarnation != host.incarnation || host.earlier.empty()) return;
  const auto* table = table_of(host);
  if (table == nullptr) return;
  for (const auto& entry : table->guests)
    if (core::is_active(entry.phase) && host.earlier.contains(entry.holder))
      return fail(129, "YieldFirst: host " + std::to_string(host.id.value) +
                           " goes on, and still has " + truth(entry.guest)->name +
                           " by an incarnation that is over");
}

// Started again by hand, but it ends before the volume could be told: it stays off. The word that
// it was shut down may itself be under way still.
void Domain::lose_untold_wishes(const Host& host, std::optional<GuestId> only) {
  if (host.qemus.empty()) return;
  const auto go_by = [&](const HostTable& table) {
    for (const auto& entry : table.guests)
      if (host.qemus.contains(entry.guest) && entry.wanted == Wanted::stopped &&
          entry.holder == host.incarnation && entry.guest == only.value_or(entry.guest))
        truth(entry.guest)->wanted = false;
  };
  if (const auto* table = table_of(host)) go_by(*table);
  for (const auto& [payload, level] : host.tables_ordered)
    go_by(packer.decode(payload, level).value());
}

// The table as it stands on the storage now; nullptr: none.
const HostTable* Domain::table_of(const Host& host) {
  const auto* newest = store.cell({Region::table, host.id.value}).newest();
  if (newest == nullptr) return nullptr;
  auto& known = tables[host.id];
  if (known.first != newest->sequence)
    known = {newest->sequence, packer.decode(newest->payload, newest->level).value()};
  return &known.second;
}

// The boot published a lease, and so its silence proves its end sooner or later: unless it names
// who would have to judge, the decider or all who are left, as one that it does not ask for grants.
bool Domain::leased(HostId host, const Incarnation& incarnation) {
  const auto* newest = store.cell({Region::slot, host.value}).newest();
  if (newest == nullptr || newest->incarnation != incarnation) return false;
  const auto slot = wire::decode_slot(newest->payload, newest->level).value();
  const auto judges = [&](const Host& judge) {
    return std::find(slot.unasked.begin(), slot.unasked.end(), judge.id) == slot.unasked.end();
  };
  const auto& owned = owners[hosts[host.value - 1u]->domain];
  const auto& decider = *hosts[owned.empty() ? 0 : owned.rbegin()->second.owner.host.value - 1u];
  const bool decides = decider.powered && decider.id != host;
  // A new host is not asked until the directory has it.
  const auto proposes = [&](const Host& one) {
    return !slot.rides_out || owned.empty() ||
           std::ranges::count(owned.rbegin()->second.directory, one.id, &Proposer::host) > 0;
  };
  const bool some = std::any_of(hosts.begin(), hosts.end(), [&](const auto& one) {
    return one->powered && !one->barred && one->id != host && one->file.members.test(one->index) &&
           judges(*one) && proposes(*one);
  });
  // A daemon that began after a change of the hosts does not know whom the slot's terms have named.
  const auto has_other_hosts = [&](const auto& one) {
    return one->powered && one->majority.directory != 0 &&
           (one->majority.directory != slot.majority.directory ||
            one->majority.machines != slot.majority.machines);
  };
  if (options.next_file && slot.rides_out && slot.majority.directory != 0 &&
      std::ranges::any_of(hosts, has_other_hosts))
    return false;
  return (slot.w_ms != 0 || says(slot, NoLease::idle)) && some && (!decides || judges(decider));
}

// The domain lock is of a host that is gone for good, or is no member any more, and nothing but a
// person's deed ends that: nobody may decide.
bool Domain::lock_unproved(DomainId domain) {
  const auto& owned = owners[domain];
  if (owned.empty()) return false;
  const auto& [version, value] = *owned.rbegin();
  const auto& owner = value.owner;
  const auto& host = *hosts[owner.host.value - 1u];
  // Who is no member any more has to be named again: no other host asks about it.
  const bool member = is_member(host);
  if ((host.powered && member) || verdict_seen(owner.host, owner.incarnation)) return false;
  for (const auto& one : mates(host)) {
    const auto* newest = store.cell({Region::ballot, one->ballot_base + one->id.value}).newest();
    if (newest == nullptr) continue;
    const auto ballot = wire::decode_ballot(newest->payload, newest->level).value();
    if (ballot.decided == version && ballot.released) return false;
  }
  return !member || !leased(owner.host, owner.incarnation);
}

// Its whole domain is off, and one host went without a lease or a verdict: the guardian waits for a
// person.
bool Domain::ward_unproved(const Host& of) {
  const auto lacks_proof = [&](const auto& host) {
    const auto* newest = store.cell({Region::slot, host->id.value}).newest();
    return newest != nullptr && !verdict_seen(host->id, newest->incarnation) &&
           wire::decode_slot(newest->payload, newest->level).value().state != SlotState::left &&
           !leased(host->id, newest->incarnation);
  };
  return options.domains > 1 &&
         std::ranges::none_of(mates(of), [](const auto& host) { return host->powered; }) &&
         std::ranges::any_of(mates(of), lacks_proof);
}

// And that owner went before its first decision, for which every claim waits.
bool Domain::never_decides(DomainId domain) {
  if (!lock_unproved(domain)) return false;
  const auto& [version, value] = *owners[domain].rbegin();
  const auto* newest = store.cell({Region::decision, value.owner.host.value}).newest();
  return newest == nullptr ||
         wire::decode_decision(newest->payload, newest->level).value().version < version;
}

// Of a guest on its way: it goes on, or is refused. Else its source's end has to be proved first.
bool Domain::source_lives(const GuestEntry& incoming) const {
  const auto& source = *hosts[incoming.hand_over->other.value - 1u];
  return source.powered && source.joined && is_member(source);
}

// Its source still has what is on record of it.
bool Domain::source_holds(const GuestEntry& incoming) {
  const auto* table = table_of(*hosts[incoming.hand_over->other.value - 1u]);
  return table != nullptr &&
         std::any_of(table->guests.begin(), table->guests.end(), [&](const GuestEntry& entry) {
           return entry.guest == incoming.guest &&
                  entry.generation == incoming.hand_over->generation;
         });
}

// Of a migration from another domain that is over. It would keep its guest from that host.
std::string Domain::left_over_copy() {
  // As its guest does, the copy then waits for a person's word.
  const auto source_unproved = [&](const IncomingCopy& copy) {
    const auto& source = *hosts[copy.from.value - 1u];
    const auto* table = table_of(source);
    return lock_unproved(source.domain) ||
           (table != nullptr && std::ranges::any_of(table->guests, [&](const GuestEntry& entry) {
              return entry.guest == copy.guest && core::is_active(entry.phase) &&
                     entry.holder != source.incarnation && !leased(source.id, entry.holder) &&
                     !verdict_seen(source.id, entry.holder);
            }));
  };
  for (const auto& host : hosts) {
    const auto* table = host->powered && host->joined ? table_of(*host) : nullptr;
    if (table == nullptr || lock_unproved(host->domain)) continue;
    for (const auto& copy : table->incoming)
      if (copy.is_open() && !source_unproved(copy))
        return "host " + std::to_string(host->id.value) + " still has a copy of " +
               truth(copy.guest)->name;
  }
  return {};
}

// After the faults have ended. Empty: every protected guest is where it should be.
std::string Domain::unsettled_guests() {
  if (std::ranges::any_of(hosts, [](const auto& host) { return host->clone != nullptr; }))
    return "a host uses a clone of the volume";
  if (auto copy = left_over_copy(); !copy.empty()) return copy;
  // What was refused, or is on its way, is elsewhere, if anywhere.
  using Rank = std::tuple<bool, Generation, bool>;
  std::set<GuestId> awaited;  // nothing proves the end of who was to take it in
  std::map<GuestId, std::pair<Rank, std::string>> owner;
  for (const auto& host : hosts) {
    const auto* table = table_of(*host);
    if (table == nullptr) continue;
    for (const auto& entry : table->guests) {
      const bool live = host->powered && entry.holder == host->incarnation && host->joined;
      const auto name = truth(entry.guest)->name;
      const bool works = live && is_member(*host);
      const bool under_way = entry.phase == GuestPhase::claimed ||
                             entry.phase == GuestPhase::starting ||
                             (entry.phase == GuestPhase::claimed_incoming && source_lives(entry));
      if (works && under_way && !never_decides(host->domain))
        return name + " is still claimed by host " + std::to_string(host->id.value);
      auto& top = owner[entry.guest];
      const bool incoming = entry.phase == GuestPhase::claimed_incoming;
      const bool here = !core::never_held(entry) && !(incoming && source_holds(entry));
      const Rank rank{here, core::recorded_by(entry), !core::is_tombstone(entry)};
      const bool gone = incoming && !works && !verdict_seen(host->id, entry.holder);
      // Who was taken out of wardom.toml before it had the guest is asked about by nobody.
      if (gone && (!is_member(*host) || !leased(host->id, entry.holder)))
        awaited.insert(entry.guest);
      if (rank < top.first) continue;
      const bool proved = verdict_seen(host->id, entry.holder) || ceph.frees(host->id, entry);
      const bool must = proved || !core::is_active(entry.phase) ||
                        (is_member(*host) && (live || leased(host->id, entry.holder)));
      // Started again by hand, but its host died before the volume could be told: it stays off.
      if (core::is_tombstone(entry) || (!live && entry.wanted == Wanted::stopped)) {
        top = {rank, "off"};
        continue;
      }
      top = {rank, must ? core::to_text(entry.phase) : std::string("unproved")};
    }
  }
  bool unproved_lock = false;
  for (std::size_t at = 0; at < hosts.size(); at += hosts.size() / options.domains)
    unproved_lock = unproved_lock || lock_unproved(hosts[at]->domain) || ward_unproved(*hosts[at]);
  if (auto barred = ceph.unsettled(); !barred.empty() && !unproved_lock) return barred;
  if (auto copies = drbd.unsettled(); !copies.empty() && !unproved_lock) return copies;
  for (const auto& guest : guests) {
    const auto found = owner.find(guest.id);
    if (!guest.is_protected || !guest.wanted || found == owner.end()) continue;
    if (found->second.second == "off") continue;
    const bool waits = found->second.second == "unproved" || awaited.contains(guest.id) ||
                       drbd.awaits_its_copy(guest.id);
    if (waits || unproved_lock) {
      if (runner(guest.id) == nullptr) unproved.insert(guest.id);
      continue;
    }
    if (const auto* runs = runner(guest.id); runs != nullptr && runs->partial.contains(guest.id))
      return guest.name + " still waits for its memory";
    if (runner(guest.id) == nullptr)
      return guest.name + " runs nowhere; its newest record is " + found->second.second +
             ", generation " + std::to_string(std::get<Generation>(found->second.first).value);
  }
  return {};
}

}  // namespace wardom::sim
