#include "test/sim/guest_store.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/model/needs.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

constexpr const char* kStoreNeed = "store:nbd:filer";
// A kill that comes sooner after the loss of the path is outside the promise.
constexpr Duration kStallNoticedWithin = ms(2500);

}  // namespace

void GuestStore::set_path(Host& host, bool ok) {
  auto& path = paths_[host.id];
  if (ok == !path.lost) return;
  if (ok) {
    path.lost.reset();
    path.back = d_.clock.now();
    path.keeps_writes = false;
    path.unsent.clear();
    return;
  }
  path.lost = d_.clock.now();
  if (!path.probed) probe(host, false);
  if (d_.options.store_stalls && !publishes_) publish();
}

bool GuestStore::has_worked_since(const Host& host, Time since) const {
  const auto path = paths_.find(host.id);
  return path == paths_.end() || (!path->second.lost && path->second.back <= since);
}

// reported: the last probe has found a guest waiting.
void GuestStore::probe(Host& host, bool reported) {
  constexpr Duration kInterval = ms(1000);
  auto& path = paths_[host.id];
  core::DisksWaiting waiting;
  using Writes = core::DiskWait::Writes;
  if (const auto time = waited(host); time >= kInterval)
    for (const auto& guest : d_.guests) {
      if (host.has_qemu(guest.id))
        waiting.guests[guest.id] = {"the store", time};
      else if (d_.options.store_stalls)
        waiting.guests[guest.id] = {"the store", time,
                                    path.unsent.contains(guest.id) ? Writes::queued : Writes::sent};
    }
  const bool waits = !waiting.guests.empty();
  // A host that thaws gets its events in any order, but StallWatch's reports never overtake each
  // other.
  const auto report = [this, &host, waiting, life = host.daemon_life, made = d_.clock.now()] {
    const bool outdated = paths_[host.id].back > made;
    d_.arrive(host, life, core::Input{outdated ? core::DisksWaiting{} : waiting});
  };
  if (host.loop && (waits || reported)) d_.on_host(host, us(50), report);
  path.probed = path.lost.has_value();
  if (path.probed) d_.clock.in(kInterval, [this, &host, waits] { probe(host, waits); });
}

Duration GuestStore::waited(const Host& host) {
  return d_.clock.now() - paths_[host.id].lost.value_or(d_.clock.now());
}

// What StallWatch has each host's table say.
void GuestStore::publish() {
  publishes_ = true;
  for (auto& host : d_.hosts) {
    if (!host->loop || !host->loop->member().ready()) continue;
    const auto& member = host->loop->member();
    core::HostOffers offers;
    core::HostMisses misses;
    const auto misses_store = [&](HostId other) {
      return other != kNoHost && other != host->id && !member.missing(other).empty();
    };
    if (waited(*host) >= kStallAfter / 2)
      misses.names = {kStoreNeed};
    else
      for (const auto& view : member.guests())
        if (misses_store(view.owner) || misses_store(view.arrives_on))
          offers.names.push_back(need::make(need::kReaches, to_uuid(view.entry.guest)));
    std::ranges::sort(offers.names);
    d_.to_daemon(*host, us(50), core::Input{std::move(offers)});
    d_.to_daemon(*host, us(50), core::Input{std::move(misses)});
  }
  d_.clock.in(ms(1000), [this] { publish(); });
}

void GuestStore::configure(core::FailurePolicy& policy) const {
  if (!d_.options.store_stalls) return;
  policy.stall_after = kStallAfter;
  policy.responses[static_cast<std::size_t>(Failure::io_error)] = FailureResponse::elsewhere;
}

std::vector<std::string> GuestStore::needs_of(GuestId guest) const {
  auto needs = d_.ceph.needs_of(guest);
  for (auto& one : d_.drbd.needs_of(guest)) needs.push_back(std::move(one));
  if (d_.options.store_stalls) needs.emplace_back(kStoreNeed);
  return needs;
}

void GuestStore::stall(Host& host, Duration lasts, bool keeps_writes) {
  set_path(host, false);
  paths_[host.id].keeps_writes = keeps_writes;
  d_.clock.in(lasts, [this, &host] { set_path(host, true); });
}

void GuestStore::on_kill(const Host& host, GuestId guest) {
  if (!d_.options.store_stalls || !host.storage_ok || !host.qemus.contains(guest) ||
      waited(host) < kStallNoticedWithin)
    return;
  ++d_.marks["guest killed by order while only its store stalls"];
  d_.written_until[guest] = {host.id, d_.clock.now() + kLate, false};
  if (auto& path = paths_[host.id]; path.keeps_writes) path.unsent[guest] = host.incarnation;
}

// A keeper that finds such a connection lets its host be reset before any verdict. Ceph refuses the
// write of a blocklisted host.
void GuestStore::on_runs(const Host& host, GuestId guest) {
  for (const auto& other : d_.hosts) {
    const auto& unsent = paths_[other->id].unsent;
    if (other->id != host.id && other->powered && unsent.contains(guest) &&
        unsent.at(guest) == other->incarnation && !d_.verdict_seen(other->id, other->incarnation) &&
        !d_.ceph.overtakes(*other, guest))
      d_.fail(129, "OneRunner: " + d_.truth(guest)->name + " starts while host " +
                       std::to_string(other->id.value) + " holds its last write");
  }
}

}  // namespace wardom::sim
