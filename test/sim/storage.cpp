// The keeper and the storage path of each simulated host.
#include <algorithm>
#include <bitset>
#include <span>

#include "libha/core/base/third_level.hpp"
#include "libha/core/decider/decider.hpp"
#include "libha/wire/ballot.hpp"
#include "libha/wire/layout.hpp"
#include "libha/wire/slot.hpp"
#include "test/sim/bandwidth.hpp"
#include "test/sim/run.hpp"

namespace wardom::sim {
namespace {

// A volume in good health answers within milliseconds.
constexpr Duration kIoMin = us(150);
constexpr Duration kIoMax = ms(4);

// Cells of one block in one request for each region, else both heads
// (libha/adapters/volume/disk/cell_reader.hpp).
std::uint64_t requests_for(const std::vector<Cell>& cells) {
  std::bitset<8> batches;
  std::uint64_t heads = 0;
  for (const auto& cell : cells) {
    if (cell.region == Region::decision || cell.region == Region::table)
      heads += 2;
    else
      batches.set(static_cast<std::size_t>(cell.region));
  }
  return heads + batches.count();
}

Cell own_cell(const Host& host, Region region) {
  return {region, host.id.value + (region == Region::ballot ? host.ballot_base : 0)};
}

}  // namespace

// How long these wait for what came before them.
Duration Domain::storage_queue(std::uint64_t requests) {
  if (options.volume_rate == 0) return {};
  const auto each = std::chrono::nanoseconds(1'000'000'000 / options.volume_rate);
  storage_free = std::max(storage_free, clock.now()) + static_cast<std::int64_t>(requests) * each;
  return storage_free - clock.now();
}

// Meanwhile it keeps the lease of its predecessor, and serves a daemon for grants.
void Domain::await_volume(Host& host) {
  if (host.ladder && !std::exchange(host.keeper_waits, true)) {
    resume_lease(host);
    tend_lease(host);
    greet(host);
  }
  on_host(host, ms(50), [this, &host, keeper = host.keeper_life] {
    if (host.keeper_life == keeper) start_keeper(host);
  });
}

void Domain::start_keeper(Host& host) {
  if (host.keeper_up || !host.powered) return;
  // The run directory's lock is held until the last I/O of the predecessor has ended.
  const bool forgets = options.planted == Planted::keeper_forgets && bent();
  if ((host.flying > 0 && !forgets) || !host.storage_ok || host.io_fails())
    return await_volume(host);
  // Nobody can say what an earlier boot had in flight: it is waited for (agents/keeper/join.cpp).
  const auto settled = when(host, Instant{counted_by_clock(kLate)});
  const bool waits = !(options.planted == Planted::boot_waits_for_nothing && bent());
  if (!host.joined && host.life > 1 && clock.now() < settled && waits)
    return on_host(host, settled - clock.now(), [this, &host] { start_keeper(host); });
  if (!may_join(host)) return on_host(host, ms(250), [this, &host] { start_keeper(host); });
  // What a later release has written is refused (agents/keeper/join.cpp): until that is back.
  for (Region region : {Region::slot, Region::ballot, Region::decision, Region::table})
    for (const auto& twin : store_of(host).cell(own_cell(host, region)).twins) {
      if (!twin.written) continue;
      host.level = std::max(host.level, twin.level);
      const auto* newest = store_of(host).cell(own_cell(host, region)).newest();
      const bool early = newest == &twin && twin.level < host.speaks.oldest;
      if (twin.level <= host.speaks.newest && !early) continue;
      ++marks[early ? "keeper of a release too early refused"
                    : "keeper of an older release refused"];
      return on_host(host, ms(1000), [this, &host] { start_keeper(host); });
    }
  ++host.keeper_life;
  host.keeper_up = true;
  host.keeper_since = clock.now();
  host.cares.clear();
  if (forgets)
    std::erase_if(host.in_flight,
                  [](const auto& one) { return one.first.first == Region::ballot; });
  const Instant now{local(host, clock.now())};
  for (auto& [extent, listed] : host.in_flight)
    if (!listed.until) listed.until = now + counted_by_clock(kLate);
  for (Region region : {Region::slot, Region::ballot, Region::decision, Region::table}) {
    auto& care = host.cares[region];
    care.writer = disk::TwinWriter(counted_by_clock(kLate), region == Region::slot
                                                                ? disk::Tearing::impossible
                                                                : disk::Tearing::possible);
    disk::Doubts doubts;
    for (int twin = 0; twin < 2; ++twin)
      if (const auto listed = host.in_flight.find({region, twin}); listed != host.in_flight.end())
        doubts[static_cast<std::size_t>(twin)] =
            disk::Doubt{listed->second.sequence, *listed->second.until};
    const auto found = extents_of(host, region);
    care.writer.recover(found[0], found[1], doubts,
                        rollbacks.mark(host, own_cell(host, region)).sequence);
  }
  host.pulse.emplace(options.timing.feed_window / 2);
  host.overdue = host.leaving = false;
  host.looks = 0;
  host.beaten = {};
  host.fresh = !host.joined || std::exchange(host.renewed, false);
  if (!host.joined) {
    const auto* newest = store_of(host).cell({Region::slot, host.id.value}).newest();
    host.incarnation.number = newest == nullptr ? 1 : newest->incarnation.number + 1;
    for (auto& byte : host.incarnation.id.bytes) byte = static_cast<std::uint8_t>(ids.next());
    if (newest != nullptr && options.site_events) host.follows_own_boot = host.incarnation;
    host.joined = true;
  }
  trace("keeper " + std::to_string(host.id.value) + " runs, incarnation " +
        to_text(host.incarnation));
  if (host.fresh) host.unasked.clear();
  begin_lease(host);
  heartbeat(host);
  greet(host);
}

void Domain::kill_keeper(Host& host) {
  if (!host.keeper_up && !host.keeper_waits) return;
  trace("keeper " + std::to_string(host.id.value) + " is killed");
  feed(host);
  host.keeper_up = host.keeper_waits = false;
  ++host.keeper_life;
  refuse_deferred(host);
  // What is open is answered, as not acknowledged, before the daemon hears of the loss.
  for (auto& [region, care] : host.cares) {
    if (region != Region::slot && care.done) std::exchange(care.done, nullptr)(false, {});
    for (auto& job : std::exchange(care.waiting, {})) job.done(false, {});
  }
  if (host.volume_told) to_daemon(host, us(100), port::VolumeLost{"the keeper is gone"});
  host.volume_told = false;
}

// The standing of a daemon that is gone ends: everybody may read so in the slot.
void Domain::end_epoch(Host& host) {
  host.greeted = 0;
  host.epoch = host.epoch.next();
}

// An orderly stop: nothing of this host is the domain's any more, and its watchdog is disarmed.
void Domain::leave(Host& host) {
  const bool may = host.listed.empty() || removed(Barrier::leaves_without_guests);
  if (!host.keeper_up || !may || host.frozen || host.ladder->released()) return;
  kill_daemon(host);
  on_host(host, ms(300), [this, &host, keeper = host.keeper_life] {
    if (host.keeper_life != keeper || host.loop || !own_writes_settled(host)) return;
    if (host.greeted != 0) end_epoch(host);
    write_cell(host, Region::slot,
               wire::encode_slot(slot_of(host, SlotState::left), host.level), host.level,
               [this, &host, keeper](bool ok, Sequence) {
                 if (!ok || host.keeper_life != keeper) return;
                 ++marks["host left"];
                 host.dog = {};
                 host.ladder->release_lease();
                 kill_keeper(host);
               });
    host.leaving = true;
  });
}

// A new daemon is greeted once nothing of its predecessor is in flight.
void Domain::greet(Host& host) {
  if (!host.loop || (!host.keeper_up && !host.keeper_waits) || host.volume_told ||
      host.hold.use != VolumeUse::in_use)
    return;
  const auto life = host.daemon_life;
  const auto keeper = host.keeper_life;
  on_host(host, disk.between(ms(1), ms(60)), [this, &host, life, keeper] {
    if (host.daemon_life != life || host.keeper_life != keeper || host.volume_told ||
        host.hold.use != VolumeUse::in_use)
      return;
    host.grants_only = host.keeper_waits || !host.may_serve ||
                       (!options.keeper_greets_at_once && !own_writes_settled(host));
    if (host.grants_only) {
      const auto asks = host.ride->takes_part() ? host.ladder->asks_from() : std::nullopt;
      if (!asks || Instant{local(host, clock.now())} < *asks) return greet(host);
      ++marks["daemon served for grants only"];
    } else {
      if (host.greeted != 0 && host.greeted != host.daemon_life) end_epoch(host);
      host.greeted = host.daemon_life;
    }
    host.volume_told = true;
    port::VolumeReady ready;
    ready.self = host.id;
    ready.epoch = host.epoch;
    ready.incarnation = host.incarnation;
    ready.geometry.hosts = volume_hosts();
    ready.geometry.domains = static_cast<std::uint32_t>(options.domains);
    ready.geometry.decision_blocks = 128;
    ready.geometry.table_blocks = 64;
    ready.geometry.t_f_ms = static_cast<std::uint32_t>(whole_ms(options.timing.feed_window));
    if (options.planted != Planted::late_writes_forgotten)
      ready.geometry.l_late_ms = static_cast<std::uint32_t>(whole_ms(kLate));
    ready.stays_up = options.stays_up;
    ready.level = host.level;
    for (const auto& [guest, one] : host.listed) ready.listed.push_back(one);
    to_daemon(host, us(50), ready);
    to_daemon(host, us(51), rights(host));
  });
}

bool Domain::own_writes_settled(const Host& host) const {
  for (Region region : {Region::ballot, Region::decision, Region::table}) {
    const auto& care = host.cares.at(region);
    if (care.writer.awaited() || !care.waiting.empty() || care.writer.quarantined() > 0)
      return false;
  }
  return host.no_lease.deferred.empty();
}

void Domain::heartbeat(Host& host) {
  const auto life = host.keeper_life;
  on_host(host, options.timing.disk_interval, [this, &host, life] {
    if (host.keeper_life == life) heartbeat(host);
  });
  settle_doubts(host);
  if (host.volume_told && host.grants_only && host.may_serve && own_writes_settled(host)) {
    to_daemon(host, us(100), port::VolumeLost{"the volume is served anew"});
    host.volume_told = false;
    greet(host);
  }
  if (!host.loop && host.greeted != 0 && own_writes_settled(host)) end_epoch(host);
  beat(host);
}

void Domain::beat(Host& host) {
  // Once its lease has ended, a host waits for the reset in silence.
  if (host.ladder->state() == LeaseState::ended || host.leaving || host.renew) return;
  const bool open = host.cares.at(Region::slot).writer.awaited();
  if (host.pulse->due(open, {local(host, clock.now())}) == keeper::Pulse::Step::ask) {
    host.overdue = true;
    return look_at_slot(host);
  }
  host.overdue = false;
  host.pulse->submitted();
  on_host(host, options.timing.disk_interval / 2, [this, &host, keeper = host.keeper_life] {
    if (host.keeper_life == keeper) ask_if_open(host);
  });
  host.votes_under.tick(host.volume_told, {local(host, clock.now())});
  auto slot = slot_of(host, SlotState::up);
  const auto stamp = mark_slot(*this, host, slot);
  const Duration submitted{static_cast<std::int64_t>(slot.raw_ns)};
  host.ride->submitted_slot({submitted}, slot);
  write_cell(host, Region::slot, wire::encode_slot(slot, host.level), host.level,
             [this, &host, submitted, stamp, votes = slot.votes_under,
              held = slot.held](bool ok, Sequence sequence) {
               beaten(host, ok, sequence, submitted, votes);
               if (ok && held != 0) held_acknowledged(host, held);
               if (ok) idle_acknowledged(*this, host, stamp);
             });
}

Slot Domain::slot_of(const Host& host, SlotState state) const {
  Slot slot;
  const bool over = host.released == host.incarnation;
  slot.state = over && state == SlotState::up ? SlotState::released : state;
  slot.boot_id = boot_id_of(host);
  slot.machine_id.bytes[0] = static_cast<std::uint8_t>(host.id.value);
  slot.dmi_uuid.bytes[1] = static_cast<std::uint8_t>(host.id.value);
  slot.raw_ns = static_cast<std::uint64_t>(local(host, clock.now()).count());
  slot.t_f_ms = static_cast<std::uint32_t>(whole_ms(options.timing.feed_window));
  const bool less = options.planted == Planted::watchdog_slower;
  const bool rests = host.ladder->rests() && options.planted != Planted::rests_unsaid;
  if (host.ladder->has_lease() && !rests && !over && !(host.fresh && !host.may_serve))
    slot.w_ms = static_cast<std::uint32_t>(whole_ms(options.timing.watchdog)) / (less ? 10 : 1);
  if (holds(host) && state == SlotState::up) {
    slot.held = host.hold.change;
    slot.w_ms = 0;
  }
  slot.daemon_progress = host.view.progress;
  slot.votes_under = host.votes_under.under();
  slot.sees_mgmt = host.view.sees_mgmt;
  slot.sees_storage = host.view.sees_storage;
  slot.sees_disk = host.view.sees_disk;
  slot.load = host.view.load;
  slot.seeks = host.view.seeks;
  slot.daemon_epoch = host.epoch;
  slot.start_listed = std::any_of(host.listed.begin(), host.listed.end(), [&](const auto& one) {
    return one.second.start && *one.second.start < host.epoch;
  });
  keeper::state_ride_out(slot, rides_out(host), host.guardian.value_or(guardian_of(host.domain)),
                         host.level);
  slot.watched = host.view.watched;
  slot.unasked = host.unasked;
  if (host.level >= kThirdLevel && !over) slot.majority = host.majority;
  slot.resets = !options.stays_up || (options.planted == Planted::stay_up_as_reset && bent());
  slot.follows_own_boot = host.follows_own_boot == host.incarnation;
  return slot;
}

void Domain::beaten(Host& host, bool ok, Sequence sequence, Duration submitted,
                    LockVersion votes) {
  if (sequence == Sequence{}) return;  // was not submitted
  const Instant now{local(host, clock.now())};
  host.pulse->ended(ok, now);
  if (!ok) {
    host.overdue = true;
    return look_at_slot(host);
  }
  if (sequence > host.beaten) {
    const bool first = host.beaten == Sequence{};
    host.beaten = sequence;
    if (first) look_at_slot(host);
    if (options.planted == Planted::no_latch && bent() && now >= host.ladder->feed_until())
      host.ladder.emplace(options.timing.feed_window).hold_lease();
    const bool late = options.planted == Planted::window_from_ack && bent();
    host.ladder->extend(late ? now : Instant{submitted}, now);
    const Instant until{submitted + options.timing.feed_window / 2};
    host.may_decide_until = std::max(host.may_decide_until, when(host, until));
    host.ride->acknowledged({submitted});
    if (options.rollbacks) rollbacks.mend(host);
    if (host.volume_told) {
      votes = host.votes_under.still_stated(votes, {submitted});
      to_daemon(host, us(50), port::HeartbeatDone{sequence, {submitted}, votes});
      to_daemon(host, us(51), rights(host));
    }
  }
  beat_if_overdue(host);
}

void Domain::ask_if_open(Host& host) {
  if (!host.cares.at(Region::slot).writer.awaited()) return;
  host.pulse->open({local(host, clock.now())});
  look_at_slot(host);
}

void Domain::beat_if_overdue(Host& host) {
  if (host.overdue && !host.pulse->asks()) beat(host);
}

// Whether the storage answers. A stuck one does when it goes on.
void Domain::look_at_slot(Host& host) {
  if (host.looks >= 2 || (options.planted == Planted::heartbeat_waits && bent())) return;
  ++host.looks;
  const Instant issued{local(host, clock.now())};
  auto look = [this, &host, issued, keeper = host.keeper_life,
               first_beat = host.beaten != Sequence{}] {
    if (host.keeper_life != keeper) return;
    --host.looks;
    host.pulse->read(!host.io_fails(), issued, {local(host, clock.now())});
    if (!host.io_fails()) look_at_use(host, first_beat);
    if (host.keeper_life != keeper) return;
    beat_if_overdue(host);
  };
  const auto takes = disk.between(kIoMin, kIoMax) + host.storage_slow;
  on_host(host, std::max(takes, host.answers_held - clock.now()), [&host, look] {
    if (host.storage_ok)
      look();
    else  // a keeper that hangs meanwhile does not get the answer, and so writes no heartbeat
      host.stalled.push_back([&host, look] {
        if (host.frozen) return host.deferred.push_back(look);
        look();
      });
  });
}

void Domain::write_cell(Host& host, Region region, std::vector<std::uint8_t> payload, Level level,
                        Care::Done done) {
  auto& care = host.cares[region];
  if (options.rollbacks)
    done = [this, &host, region, payload, level, done](bool ok, Sequence sequence) {
      if (ok)
        rollbacks.on_written(host, own_cell(host, region),
                             {true, false, host.id, host.incarnation, sequence, payload, level,
                              host.speaks});
      done(ok, sequence);
    };
  Care::Job job{std::move(payload), std::move(done), level};
  if (care.writer.awaited() && region == Region::slot) {
    care.overtaken[care.writer.last_used()] = std::exchange(care.done, nullptr);
    care.writer.expire({local(host, clock.now())}, Duration{0});
  }
  if (care.writer.awaited()) {
    care.waiting.push_back(std::move(job));
    return;
  }
  submit(host, region, std::move(job));
}

void Domain::submit(Host& host, Region region, Care::Job job) {
  auto& care = host.cares[region];
  const auto started = care.writer.begin({local(host, clock.now())});
  if (!started) return job.done(false, {});  // quarantined, or in doubt
  care.done = std::move(job.done);
  care.awaited = started->twin;
  host.in_flight[{region, started->twin.value}] = {started->sequence, {}};
  ++host.flying;
  ++volume.writes;
  // Not while the domain is built up: what was written then must stand in time.
  const bool ack_lost = disk.chance(host.acks_lost) && clock.now() >= kFaultsFrom;
  const bool blind = !host.last_read_done ||
                     clock.now() - *host.last_read_done > options.timing.feed_window / 2;
  const auto flight = std::make_shared<Flight>(
      Flight{region, own_cell(host, region), *started, host.incarnation, host.life,
             host.keeper_life, blind, std::move(job.payload), job.level,
             host.on_volume, host.clone});
  // The storage does not ask whether the host still thinks.
  auto takes = disk.between(kIoMin, kIoMax) + host.storage_slow + storage_queue(1) +
               transfer_write(*this, flight->payload.size());
  if (options.planted == Planted::late_writes && bent() && region == Region::table) {
    takes += 2 * core::kClaimTimeout;
    on_host(host, ms(1), [this, &host, flight] {
      if (host.keeper_life != flight->keeper) return;
      auto& c = host.cares[flight->region];
      if (c.done) std::exchange(c.done, nullptr)(true, {});
    });
  }
  clock.in(takes, [this, &host, flight, ack_lost] {
    if (host.storage_ok || host.life != flight->life) return arrive(host, flight, ack_lost);
    host.stalled.push_back([this, &host, flight, ack_lost] { arrive(host, flight, ack_lost); });
  });
  if (region == Region::slot) return;
  on_host(host, options.timing.feed_window / 4, [this, &host, flight] {
    if (host.keeper_life == flight->keeper) give_up(host, flight->region, flight->write.sequence);
  });
}

void Domain::arrive(Host& host, const std::shared_ptr<Flight>& flight, bool ack_lost) {
  if (host.life != flight->life)
    return clock.in(disk.chance(500) ? us(1) : disk.between(us(1), kLate),
                    [this, &host, flight] { land_late(host, *flight); });
  if (host.io_fails()) {
    end_write(host, *flight, disk.between(us(50), ms(1)), false);
    // The path has given it up, whatever still holds it has not.
    if (disk.chance(500))
      clock.in(disk.between(us(1), kLate), [this, &host, flight] {
        if (host.life != flight->life) return land_late(host, *flight);
        ++marks["write lands after it has failed"];
        land(host, *flight);
      });
    return;
  }
  land(host, *flight);
  if (options.planted == Planted::one_pair_for_two && bent() && flight->region == Region::ballot)
    ballot_for_another(host, *flight);
  // Whoever waits for a lost acknowledgement is told of an error, some time.
  const auto after = disk.between(us(50), ms(1)) + host.storage_slow / 4;
  const auto answers = ack_lost ? disk.between(ms(500), kLate / 2) : after;
  end_write(host, *flight, std::max(answers, host.answers_held - clock.now()), !ack_lost);
}

// Planted::one_pair_for_two: the keeper of the other domain's lock writes what it knows of DECIDED,
// and its own ballot, which says nothing to this one.
void Domain::ballot_for_another(Host& host, const Flight& flight) {
  auto ballot = wire::decode_ballot(flight.payload, flight.level).value();
  if (ballot.bal == BallotNumber{}) return;
  ballot.version = {};
  ballot.mbal = ballot.bal = {};
  ballot.input = {};
  on_host(host, us(100), [this, &host, level = flight.level,
                          payload = wire::encode_ballot(ballot, flight.level).value()] {
    if (host.keeper_up) write_cell(host, Region::ballot, payload, level, [](bool, Sequence) {});
  });
}

void Domain::end_write(Host& host, const Flight& flight, Duration after, bool ok) {
  on_host(host, after, [this, &host, region = flight.region, write = flight.write,
                        keeper = flight.keeper, ok] {
    --host.flying;
    if (host.keeper_life == keeper) answer(host, region, write, ok);
  });
}

void Domain::answer(Host& host, Region region, const disk::TwinWriter::Started& write, bool ok) {
  if (host.forgotten.contains({region, write.sequence})) return;
  auto& care = host.cares[region];
  const Instant now{local(host, clock.now())};
  const bool late = care.writer.finished(write, ok, now) == disk::TwinWriter::Ended::late;
  const std::pair<Region, int> extent{region, write.twin.value};
  if (ok)
    host.in_flight.erase(extent);
  else
    host.in_flight[extent].until = now + counted_by_clock(kLate);
  if (!ok && options.planted == Planted::failures_forgotten && bent())
    settle_cell(host, region, Instant::never());
  Care::Done done;
  if (!late) {
    done = std::exchange(care.done, nullptr);
  } else if (const auto found = care.overtaken.find(write.sequence);
             found != care.overtaken.end()) {
    done = std::move(found->second);
    care.overtaken.erase(found);
  }
  if (done) done(ok, write.sequence);
  while (!care.writer.awaited() && !care.waiting.empty()) {
    auto next = std::move(care.waiting.front());
    care.waiting.pop_front();
    submit(host, region, std::move(next));
  }
}

void Domain::give_up(Host& host, Region region, Sequence sequence) {
  auto& care = host.cares[region];
  if (!care.writer.awaited() || care.writer.last_used() != sequence) return;
  if (options.planted == Planted::timeouts_forgotten && bent()) {
    host.forgotten.insert({region, sequence});
    care.writer.cancel({*care.awaited, sequence});
  }
  care.writer.expire({local(host, clock.now())}, Duration{0});
  if (care.done) std::exchange(care.done, nullptr)(false, {});
  while (!care.writer.awaited() && !care.waiting.empty()) {
    auto next = std::move(care.waiting.front());
    care.waiting.pop_front();
    submit(host, region, std::move(next));
  }
}

// What was in doubt for long enough is read again.
void Domain::settle_doubts(Host& host) {
  const Instant issued{local(host, clock.now())};
  for (const auto& [region, care] : host.cares) {
    const auto at = care.writer.settles_at();
    if (!at || *at > issued) continue;
    on_host(host, disk.between(kIoMin, kIoMax),
            [this, &host, region = region, issued, keeper = host.keeper_life] {
              if (host.keeper_life != keeper || !host.storage_ok || host.io_fails()) return;
              ++marks["failed write settled"];
              settle_cell(host, region, issued);
            });
  }
}

void Domain::settle_cell(Host& host, Region region, Instant issued) {
  const auto found = extents_of(host, region);
  if (!host.cares[region].writer.settle(found[0], found[1], issued)) return;
  std::erase_if(host.in_flight, [&](const auto& listed) {
    return listed.first.first == region && listed.second.until && *listed.second.until <= issued;
  });
}

std::array<wire::Extent, 2> Domain::extents_of(const Host& host, Region region) {
  std::array<wire::Extent, 2> extents;
  for (std::size_t i = 0; i < 2; ++i) {
    const auto& twin = store_of(host).cell(own_cell(host, region)).twins[i];
    extents[i].state = twin.torn      ? wire::ExtentState::torn
                       : twin.written ? wire::ExtentState::valid
                                      : wire::ExtentState::empty;
    extents[i].head.sequence = twin.sequence;
    extents[i].head.level = twin.level;
  }
  return extents;
}

void Domain::land(Host& host, const Flight& flight) {
  if (host.barred) return;
  if (flight.volume < volumes) {
    ++marks["write lands on the volume that was moved"];
    return;
  }
  auto& state = (flight.clone ? *flight.clone : store).change(flight.cell);
  const auto* before = state.newest();
  const Sequence highest = before == nullptr ? Sequence{} : before->sequence;
  auto& twin = state.twins[flight.write.twin.value];
  twin = {true, false, host.id, flight.incarnation, flight.write.sequence, flight.payload,
          flight.level, common(host.speaks, host.view.speaks)};
  if (flight.clone) return;
  const auto* after = state.newest();
  if (flight.cell != own_cell(host, flight.cell.region))
    fail(129, "SingleWriter: another host's cell was written");
  if (after->sequence < highest)
    fail(129, wire::to_text(flight.cell) + ", extent " +
                  std::to_string(flight.write.twin.value) + ": sequence " +
                  std::to_string(flight.write.sequence.value) + " replaced the newest, " +
                  std::to_string(highest.value));
  if (flight.cell.region == Region::slot && after == &twin)
    check_yielded(host, flight.incarnation);
  if (flight.cell.region != Region::slot && after == &twin)
    check_landed(host, flight);
}

// Its host's power is gone. Within its time it may land whole, or torn, or not at all.
void Domain::land_late(Host& host, const Flight& flight) {
  if (flight.life != host.ended_life || flight.clone || host.barred || disk.chance(400)) return;
  const auto region = flight.cell.region;
  // What fits its head lands whole or not at all. (So do small decisions and tables; here they
  // stand for large ones.)
  const bool fits = (region == Region::slot || region == Region::ballot) &&
                    flight.payload.size() <= wire::kHeadPayload;
  const bool in_time = clock.now() <= host.late_until;
  if (in_time && (fits || disk.chance(600))) {
    ++marks["write lands after its host's death"];
    auto seen = flight;
    seen.blind = false;
    return land(host, seen);
  }
  if (fits || clock.now() > host.late_until + kIoMax || flight.volume < volumes) return;
  ++marks["cell torn by its host's death"];
  auto& at = store.change(flight.cell).twins[flight.write.twin.value];
  at.torn = true;
  at.sequence = flight.write.sequence;
}

void Domain::set_storage(Host& host, bool ok) {
  guest_store.set_path(host, ok);
  set_volume_path(host, ok);
}

void Domain::set_volume_path(Host& host, bool ok) {
  if (host.storage_ok == ok) return;
  trace("storage of host " + std::to_string(host.id.value) + (ok ? " is back" : " stalls"));
  host.storage_ok = ok;
  if (!ok) return void(host.stalled_since = clock.now());
  host.storage_back = clock.now();
  // A guest's connections go on with the volume's, unless they have backed off for long.
  const bool brief =
      clock.now() - host.stalled_since <= counted_by_clock(disk_silent_after(options.timing));
  for (auto& [guest, last] : written_until)
    if (last.from == host.id && std::exchange(last.in_stall, false) && brief)
      last.until = std::min(last.until, clock.now());
  for (auto& io : std::exchange(host.stalled, {})) clock.in(disk.between(us(10), ms(300)), io);
}

// ---- port::Volume -------------------------------------------------------------------------------

namespace {

// A daemon's request to read cells, until it is answered.
struct Reading {
  Ticket ticket;
  std::uint64_t daemon;  // the life that asks
  std::vector<Cell> cells;
  std::vector<port::CellRead> early;  // the first ones, as they stood when the request came
  std::vector<disk::WriteMark> known{};  // of each cell then, with Options::rollbacks
};

port::CellRead unanswered(const Cell& cell) {
  port::CellRead read;
  read.cell = cell;
  read.error = "no answer";
  return read;
}

}  // namespace

void Hands::read(Ticket ticket, std::vector<Cell> cells) {
  auto& d = domain;
  auto& h = host;
  const auto requests = requests_for(cells);
  d.volume.reads += requests;
  const auto reading = std::make_shared<Reading>(
      Reading{ticket, h.daemon_life, std::move(cells), {}});
  if (d.options.rollbacks)
    for (const auto& cell : reading->cells) reading->known.push_back(d.rollbacks.mark(h, cell));
  const auto answer = [&d, &h, reading](bool good) {
    if (h.daemon_life != reading->daemon) return;
    port::ReadDone done{reading->ticket, std::move(reading->early)};
    if (!good) done.cells.clear();
    for (const auto& cell : std::span(reading->cells).subspan(done.cells.size()))
      done.cells.push_back(good ? d.store_of(h).read(cell) : unanswered(cell));
    for (std::size_t i = 0; i < reading->known.size(); ++i)
      d.rollbacks.screen(h, done.cells[i], reading->known[i]);
    if (good && d.options.planted != Planted::none)
      for (auto& read : done.cells) read = d.bend(h, std::move(read));
    if (good) h.last_read_done = d.clock.now();
    d.to_daemon(h, us(50), std::move(done));
  };
  if (!h.keeper_up || !h.volume_told || h.grants_only)
    return d.on_host(h, us(50), [answer] { answer(false); });
  const auto latency =
      d.disk.between(kIoMin, kIoMax) + h.storage_slow + d.storage_queue(requests);
  const bool stuck = !h.storage_ok || h.reads_fail || h.answers_held > d.clock.now();
  const auto early = d.disk.below(reading->cells.size() + 1);  // so many cells are read at once
  auto served = [&d, &h, reading, early, latency, answer, stuck] {
    reading->early.reserve(reading->cells.size());
    for (std::size_t i = 0; i < early; ++i)
      reading->early.push_back(d.store_of(h).read(reading->cells[i]));
    const auto patience = d.options.timing.feed_window / 4;
    d.on_host(h, stuck ? patience : latency, [&d, &h, answer, stuck, patience] {
      if (h.storage_ok && h.keeper_up && !stuck && !h.io_fails()) return answer(true);
      d.on_host(h, stuck ? us(1) : patience, [answer] { answer(false); });
    });
  };
  if (d.options.volume_bytes == 0 || stuck) return d.clock.in(us(20), std::move(served));
  transfer_read(d, h, reading->cells, std::move(served));
}

void Hands::write(Ticket ticket, Cell cell, std::vector<std::uint8_t> payload, Level level) {
  auto& d = domain;
  auto& h = host;
  const auto life = h.daemon_life;
  const auto answer = [&d, &h, ticket, cell, life](bool ok, Sequence sequence) {
    if (h.daemon_life != life) return;
    d.to_daemon(h, us(30), port::WriteDone{ticket, cell, ok, sequence, ok ? "" : "no answer"});
  };
  if (!h.keeper_up || !h.volume_told || h.grants_only) return answer(false, {});
  if (!h.clone) d.check_submitted(h, cell, payload, level);
  through_gate(d, h, true, [&d, &h, cell, level, answer, payload = std::move(payload)](bool ok) {
    if (!ok) return answer(false, {});
    d.write_cell(h, cell.region, payload, level, answer);
  });
}

void Hands::publish(const port::SelfView& view) {
  if (host.volume_told && host.grants_only) return;
  host.view = view;
  host.unasked = view.unasked;
  host.guardian = view.guardian;
  if (host.speaks.has(view.level)) host.level = std::max(host.level, view.level);
  host.votes_under.on_published(view.votes_under, view.vote_lasts);
  if (view.majority.directory != 0) host.majority = view.majority;
  host.renew = host.released == host.incarnation && view.yielded == host.incarnation;
}

void Hands::list_start(Ticket ticket, GuestId guest) {
  auto& d = domain;
  auto& h = host;
  const auto life = h.daemon_life;
  const auto keeper = h.keeper_life;
  const auto list = [&d, &h, ticket, guest, life, keeper](bool passes) {
    if (h.daemon_life != life) return;
    const bool may = passes && h.keeper_up && h.keeper_life == keeper && h.volume_told &&
                     !h.grants_only && Instant{d.local(h, d.clock.now())} < h.ladder->act_until();
    if (may) {
      auto& listed = h.listed[guest];
      listed.guest = guest;
      listed.start = listed.start.value_or(h.epoch);
    }
    d.to_daemon(h, us(20), port::StartListed{ticket, guest, may, may ? "" : "no rights"});
  };
  d.on_host(h, us(20), [&d, &h, list] { through_gate(d, h, true, list); });
}

void Hands::settle_start(GuestId guest, const GuestProcess& process) {
  through_gate(domain, host, false, [&h = host, guest, process](bool) {
    h.listed[guest] = {guest, process, {}};
  });
}

void Hands::extend(const Grants& grants) {
  auto& d = domain;
  auto& h = host;
  d.on_host(h, us(30), [&d, &h, grants, keeper = h.keeper_life] {
    if ((h.keeper_up || h.keeper_waits) && h.keeper_life == keeper) d.extend(h, grants);
  });
}

void Hands::unlist(GuestId guest) {
  through_gate(domain, host, false, [&h = host, guest](bool) { h.listed.erase(guest); });
}

}  // namespace wardom::sim
