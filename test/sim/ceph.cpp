#include "test/sim/ceph.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/needs.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

using core::StoreAction;
using core::StoreState;

constexpr const char* kCephStore = "ceph:simulated";
constexpr Duration kHelperTimeout = ms(28000);

}  // namespace

Ceph::Ceph(Domain& domain) : d_(domain), draw_(domain.options.seed, 47) {}

void Hands::submit(const core::StoreOrder& order, Duration within) {
  domain.ceph.submit(host, order, within);
}

void Ceph::on_daemon_start(Host& host) {
  if (!d_.options.ceph) return;
  const StoreKeys store{kCephStore, {"192.0.2." + std::to_string(host.id.value)}, true};
  d_.to_daemon(host, ms(800), core::Input{StoreAccess{{store}, ""}});
}

std::vector<std::string> Ceph::needs_of(GuestId guest) const {
  if (!d_.options.ceph || d_.options.off_ceph.contains(d_.truth(guest)->name)) return {};
  return {need::make(need::kFenceable, kCephStore)};
}

// The victim wakes just as its fence is on the way, and its fencer may hang in turn.
Duration Ceph::stage_duel(Host& asker, const core::StoreOrder& order) {
  if (!d_.options.duels || d_.healed || order.action == StoreAction::verify || !draw_.chance(600))
    return {};
  auto& victim = *d_.hosts[order.host.value - 1U];
  if (order.action == StoreAction::fence && victim.frozen && !victim.suspended) {
    ++d_.marks["a host wakes as it is fenced"];
    d_.thaw(victim);
    if (draw_.chance(400)) {
      d_.clock.in(draw_.between(ms(0), ms(100)), [this, &asker] { d_.freeze(asker); });
      d_.clock.in(draw_.between(ms(2000), ms(15000)), [this, &asker] { d_.thaw(asker); });
    }
  }
  if (order.action == StoreAction::lift && &victim == &asker) {
    ++d_.marks["a host hangs as it lifts its own fence"];
    d_.clock.in(ms(100), [this, &asker] { d_.freeze(asker); });
    d_.clock.in(ms(22000), [this, &asker] { d_.thaw(asker); });
  }
  return draw_.between(ms(0), ms(order.action == StoreAction::lift ? 20000 : 5000));
}

// A blocklisted host can still command the monitors, and a command outlives its sender.
void Ceph::submit(Host& asker, const core::StoreOrder& order, Duration within) {
  if (on_order) on_order(asker, order);
  const auto daemon = asker.daemon_life;
  const auto delay = draw_.between(ms(5), ms(1000)) + command_delay + stage_duel(asker, order);
  const auto fail = [this, &asker, ticket = order.ticket](Duration after, const char* why) {
    d_.to_daemon(asker, after, core::Input{core::StoreAnswer{ticket, StoreState::unknown, why}});
  };
  d_.on_host(asker, ms(50), [=, this, &asker, not_after = d_.clock.now() + within] {
    if (asker.daemon_life != daemon) return;
    if (!monitors_answer || !asker.storage_ok) return fail(ms(3000), "Ceph does not answer");
    if (order.action == StoreAction::verify) return answer(asker, daemon, order);
    if (d_.clock.now() >= not_after) return fail(ms(1), "the own heartbeat is too old");
    d_.clock.in(delay, [=, this, &asker] {
      set_listed(*d_.hosts[order.host.value - 1U], order.action == StoreAction::fence);
      if (asker.daemon_life == daemon) answer(asker, daemon, order);
    });
  });
}

void Ceph::answer(Host& asker, std::uint64_t daemon, const core::StoreOrder& order) {
  const bool listed = listed_.contains(order.host);
  const bool lifts = order.action == StoreAction::lift;
  const bool barrier =
      listed && !lifts && !(d_.options.planted == Planted::no_barrier && d_.bent());
  const auto wait = barrier ? std::max(osd_cut_until_ - d_.clock.now(), Duration{0}) : Duration{0};
  d_.on_host(asker, std::min(wait, kHelperTimeout) + ms(30), [=, this, &asker] {
    if (asker.daemon_life != daemon) return;
    auto state = listed ? StoreState::fenced : StoreState::open;
    const bool passes = d_.clock.now() >= osd_cut_until_ && !asker.barred && asker.storage_ok;
    if ((barrier && !passes) || (order.action != StoreAction::verify && listed == lifts))
      state = StoreState::unknown;
    if (barrier && passes) tell_osd();
    d_.to_daemon(asker, us(100),
                 core::Input{core::StoreAnswer{order.ticket, state,
                                               state == StoreState::unknown ? "no answer" : ""}});
  });
}

void Ceph::set_listed(Host& host, bool listed) {
  if (listed ? !listed_.insert(host.id).second : listed_.erase(host.id) == 0) return;
  d_.trace(core::host_text(host.id) + (listed ? " is blocklisted" : " is no longer blocklisted"));
  ++d_.marks[listed ? "hosts blocklisted" : "blocklist entries removed"];
  d_.clock.in(draw_.between(us(100), ms(25)), [this] { tell_osd(); });
  if (listed && d_.options.planted == Planted::fence_expires && d_.bent())
    d_.clock.in(ms(8000), [this, &host] { set_listed(host, false); });
}

void Ceph::cut_osd(Duration time) {
  osd_cut_until_ = std::max(osd_cut_until_, d_.clock.now() + time);
  d_.clock.at(osd_cut_until_, [this] { tell_osd(); });
}

void Ceph::clear_blocklist() {
  overtaken_.clear();  // that is outside the promise
  for (auto& host : d_.hosts) set_listed(*host, false);
}

// OneWriter: a host is let in again only when nothing is left of the guests that were taken from
// it.
void Ceph::tell_osd() {
  if (d_.clock.now() < osd_cut_until_) return;
  for (auto& host : d_.hosts) {
    host->barred = listed_.contains(host->id);
    if (host->barred) continue;
    for (const auto& guest : std::exchange(overtaken_[host->id], {})) {
      const auto last = d_.written_until.find(guest);
      if (host->qemus.contains(guest) ||
          (last != d_.written_until.end() && last->second.from == host->id &&
           last->second.until > d_.clock.now()))
        d_.fail(129, "OneWriter: " + core::host_text(host->id) + " can write to " +
                         d_.truth(guest)->name + " again, which has started elsewhere");
    }
  }
}

bool Ceph::bars(const Host& host, GuestId guest) const {
  return host.barred && !needs_of(guest).empty();
}

bool Ceph::overtakes(const Host& host, GuestId guest) {
  if (!bars(host, guest)) return false;
  if (overtaken_[host.id].insert(guest).second) ++d_.marks["guests started beside a barred copy"];
  return true;
}

bool Ceph::is_stale(const Host& host, GuestId guest) const {
  const auto found = host.barred ? overtaken_.find(host.id) : overtaken_.end();
  return found != overtaken_.end() && found->second.contains(guest);
}

bool Ceph::frees(HostId host, const GuestEntry& entry) const {
  const auto fence = landed_.find(host);
  return fence != landed_.end() && fence->second.stage == FenceStage::fenced &&
         fence->second.boot == entry.holder && core::is_ended_by(entry, fence->second);
}

bool Ceph::stops_watchdog(const Host& host) const {
  const auto fence = landed_.find(host.id);
  return d_.options.soft_dogs && fence != landed_.end() &&
         fence->second.stage == FenceStage::fenced && fence->second.boot == host.incarnation;
}

void Ceph::check_landed(const StorageFence& fence) {
  const auto known = landed_.find(fence.host);
  if (known != landed_.end() && !fence.follows(known->second)) return;
  landed_[fence.host] = fence;
  ++d_.marks[std::string("storage fences ") + to_text(fence.stage)];
  if (on_stage) on_stage(fence);
}

void Ceph::on_heal() {
  if (d_.options.ceph) d_.clock.in(ms(12000), [this] { reboot_barred(); });
}

void Ceph::reboot_barred() {
  if (!d_.healed) return;
  for (auto& host : d_.hosts) {
    if (!host->barred || !host->powered) continue;
    if (!host->joined) {
      d_.start_daemon(*host);
      continue;
    }
    ++d_.marks["barred hosts rebooted"];
    d_.power_off(*host, false, kLateAfterOff);
    d_.power_on(*host, ms(2000));
  }
  d_.clock.in(ms(20000), [this] { reboot_barred(); });
}

std::string Ceph::unsettled() const {
  // Only a person lifts the fence of a removed host.
  for (const auto& host : d_.hosts)
    if (host->barred && host->powered && d_.is_member(*host))
      return core::host_text(host->id) + " is still barred";
  return {};
}

}  // namespace wardom::sim
