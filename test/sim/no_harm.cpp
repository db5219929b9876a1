#include "test/sim/no_harm.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

// For a daemon to read the lock, and for its slot to say so.
constexpr Duration kStartUp = ms(3000);
// For a stamp, a request and its grant.
constexpr Duration kExchange = ms(1200);
// Lossy links and dead hosts stay so until the round is healed.
constexpr Duration kRound = ms(40000);

bool spares_grants(FaultKind kind) {
  switch (kind) {
    case FaultKind::storage_stall:
    case FaultKind::volume_cut:
    case FaultKind::store_stall:
    case FaultKind::volume_outage:
    case FaultKind::daemon_restart:
    case FaultKind::keeper_restart:
    case FaultKind::libvirt_restart:
    case FaultKind::libvirt_away:
    case FaultKind::libvirt_hang:
    case FaultKind::corosync_down:
    case FaultKind::guest_crash:
    case FaultKind::image_lock:
      return true;
    default:
      return kind >= FaultKind::bmc_unreachable && kind <= FaultKind::protect;
  }
}

bool strikes_all(FaultKind kind) {
  return kind == FaultKind::volume_flaps || kind == FaultKind::volume_move ||
         kind == FaultKind::volume_hold || kind == FaultKind::volume_rollback;
}

}  // namespace

void NoHarm::on_fault(const Fault& fault) {
  if (fault.kind == FaultKind::daemon_restart || fault.kind == FaultKind::keeper_restart) {
    const auto& host = *d_.hosts.at(fault.host);
    if (host.level >= kFourthLevel && host.loop && host.volume_told)
      restarts_[host.id] = {running_since(host), d_.clock.now() + fault.lasts};
  }
  if (fault.kind == FaultKind::cut_domain) {
    domains_cut_until_ = std::max(domains_cut_until_, d_.clock.now() + fault.lasts);
    return;
  }
  if (spares_grants(fault.kind)) return;
  const Time until = d_.clock.now() + (fault.kind == FaultKind::lossy ? kRound : 2 * fault.lasts);
  for (const auto& host : d_.hosts)
    if (strikes_all(fault.kind) || host->index == fault.host ||
        (fault.kind == FaultKind::cut_pair && host->index == fault.other))
      impaired_until_[host->id] = std::max(impaired_until_[host->id], until);
}

void NoHarm::on_lock_value(DomainId domain, std::uint64_t directory) {
  auto& last = directories_[domain];
  if (last.first != directory) last = {directory, d_.clock.now()};
}

// Restarts do not count.
Time NoHarm::running_since(const Host& host) const {
  const Time started = std::max(host.keeper_since, host.daemon_since);
  const auto restart = restarts_.find(host.id);
  return restart != restarts_.end() && started <= restart->second.ends ? restart->second.ran_since
                                                                       : started;
}

bool NoHarm::is_sound(const Host& host, Time since) const {
  const auto impaired = impaired_until_.find(host.id);
  const Time sound_since =
      std::max({running_since(host), directories_.at(host.domain).second,
                impaired == impaired_until_.end() ? Time{} : impaired->second});
  const bool served = host.volume_told || (host.keeper_waits && host.level >= kFourthLevel);
  return host.powered && host.loop && served && !host.leaving && !host.shuts_down &&
         host.level >= kThirdLevel && host.hold.use == VolumeUse::in_use &&
         !d_.options.fenced.contains(host.index) && !d_.verdict_seen(host.id, host.incarnation) &&
         sound_since + kStartUp < since;
}

// Sound since before `since`, and without the volume early enough to grant in time.
bool NoHarm::takes_part(const Host& host, Time since) const {
  return is_sound(host, since) && !host.storage_ok &&
         host.stalled_since + kExchange < since + d_.options.timing.feed_window / 2;
}

// Or there is none. It is not asked if it has storage and the guests have lost theirs.
bool NoHarm::guardian_grants(const Host& host, GuestId guest, Time since) const {
  const auto guardian = d_.guardian_of(host.domain);
  if (guardian == DomainId{}) return true;
  if (d_.options.upgrades || !directories_.contains(guardian) ||
      domains_cut_until_ + d_.options.timing.feed_window > since)
    return false;
  const bool works = d_.guest_store.has_worked_since(host, since);
  return std::ranges::all_of(d_.hosts, [&](const auto& other) {
    return other->domain != guardian ||
           (is_sound(*other, since) && !other->ladder->kept().killing &&
            ((works && host.qemus.contains(guest)) || takes_part(*other, since)));
  });
}

void NoHarm::check_lone_kill(const Host& host, GuestId guest, Time written) {
  const auto& options = d_.options;
  const auto window = options.timing.feed_window;
  const auto mates = d_.mates(host);
  std::size_t sound = 0;
  std::size_t shared = 0;
  for (const auto& other : mates) {
    if (!is_sound(*other, written) || other->level < kFourthLevel ||
        (other->id != host.id && other->ladder->kept().killing))
      continue;
    ++sound;
    const auto back = other->storage_ok ? other->storage_back : d_.clock.now();
    if (other->stalled_since <= written + window / 4 && back > written + window / 2 + kExchange)
      ++shared;
  }
  const bool in_time = d_.clock.now() - written < options.majority;
  const auto fail = [&](const std::string& although) {
    d_.fail(129, "NoHarm: host " + std::to_string(host.id.value) + " kills its guests, although " +
                     although);
  };
  if (in_time && 2 * shared > mates.size()) return fail("most hosts shared the outage");
  const bool heard =
      (options.ride_out && sound == mates.size() && guardian_grants(host, guest, written)) ||
      (in_time && 2 * sound > mates.size());
  if (heard && host.qemus.contains(guest) && d_.guest_store.has_worked_since(host, written))
    fail("their disks work, and " + std::to_string(sound) + " sound hosts hear it");
}

void NoHarm::on_kill(const Host& host, GuestId guest) {
  const auto& options = d_.options;
  if (options.majority == Duration{} || options.next_file || !directories_.contains(host.domain))
    return;
  const Time written = d_.when(host, host.ladder->kept().submitted);
  if (!takes_part(host, written)) return;
  if (host.level >= kFourthLevel) check_lone_kill(host, guest, written);
  // Who has lost the volume long before this host has been killed by right, and grants no more.
  const auto mates = d_.mates(host);
  const auto sound = static_cast<std::size_t>(std::ranges::count_if(mates, [&](const auto& other) {
    return takes_part(*other, written) &&
           (other->id == host.id || !other->ladder->kept().killing) &&
           other->stalled_since + options.timing.feed_window / 2 > host.stalled_since + kExchange;
  }));
  const bool unlimited =
      options.ride_out && sound == mates.size() && guardian_grants(host, guest, written);
  const bool in_time = d_.clock.now() - written < options.majority;
  if (unlimited || (2 * sound > mates.size() && in_time))
    d_.fail(129, "NoHarm: host " + std::to_string(host.id.value) + " kills its guests, although " +
                     std::to_string(sound) + " of " + std::to_string(mates.size()) +
                     " hosts could ride out the outage of the volume");
}

}  // namespace wardom::sim
