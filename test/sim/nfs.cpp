#include "test/sim/nfs.hpp"

#include <string>

#include "libha/core/base/host_text.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {

void Hands::release(const core::ReleaseLocks& order) { domain.nfs.release(host, order); }

Nfs::Nfs(Domain& domain) : d_(domain), draw_(domain.options.seed, 301) {}

void Nfs::on_daemon_start(Host& host) {
  if (!d_.options.nfs) return;
  const NfsClient client{"192.0.2.200", 2049, 2, std::to_string(host.id.value), ""};
  d_.to_daemon(host, ms(1), core::Input{core::NfsClients{{client}}});
}

void Nfs::on_power_off(const Host& host) {
  started_protected_.erase(host.id);
  if (!d_.options.nfs) return;
  for (const auto& [guest, qemu] : host.qemus) stale_[guest] = {host.id, d_.clock.now() + lease};
}

void Nfs::on_runs(const Host& host, GuestId guest) {
  if (d_.truth(guest)->is_protected)
    started_protected_[host.id].insert(guest);
  else
    started_protected_[host.id].erase(guest);
}

bool Nfs::is_locked(GuestId guest) const {
  const auto lock = stale_.find(guest);
  return lock != stale_.end() && d_.clock.now() < lock->second.until;
}

void Nfs::drop_locks(const Host& host) {
  std::erase_if(stale_, [&](const auto& one) { return one.second.host == host.id; });
}

// The sender may stall for any time between its last check and the request.
void Nfs::release(Host& asker, const core::ReleaseLocks& order) {
  using core::ReleaseOutcome;
  auto& victim = *d_.hosts[std::stoul(order.client.owner) - 1];
  const auto stalls =
      sender_delay.value_or(draw_.between(ms(1), draw_.chance(200) ? ms(40000) : ms(200)));
  const auto travels =
      network_delay.value_or(draw_.between(ms(1), draw_.chance(200) ? ms(40000) : ms(20)));
  d_.on_host(asker, stalls, [=, this, &asker, &victim, daemon = asker.daemon_life] {
    if (asker.daemon_life != daemon) return;
    const auto answer = [&](Duration after, ReleaseOutcome outcome) {
      d_.to_daemon(asker, after, core::Input{core::LocksReleased{order.ticket, outcome, "no"}});
    };
    if (refuses) return answer(ms(1), ReleaseOutcome::failed);
    d_.clock.in(travels, [this, &victim] { take_effect(victim); });
    if (travels < core::kLockReleaseTimeout)
      answer(travels + ms(1), ReleaseOutcome::released);
    else
      answer(core::kLockReleaseTimeout, ReleaseOutcome::unanswered);
  });
}

void Nfs::take_effect(Host& victim) {
  d_.trace("the NFS server drops the locks of " + core::host_text(victim.id));
  ++d_.marks[victim.joined ? "NFS locks released after a reboot" : "NFS locks released"];
  drop_locks(victim);
  for (const auto& guest : started_protected_[victim.id])
    if (victim.qemus.contains(guest))
      d_.fail(129, "LocksKept: a release takes the locks of " + d_.truth(guest)->name +
                       ", which runs on " + core::host_text(victim.id));
}

}  // namespace wardom::sim
