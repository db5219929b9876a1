// A libvirtd that hangs, at once or at a step of its next start, and wakes later; and how a start
// is ended without it.
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

constexpr Duration kSilenceNoticed = ms(2000);

}  // namespace

void Domain::hang_libvirt(Host& host, StartStep step, Duration lasts) {
  if (!host.powered || !host.libvirt_up || host.libvirt_hung) return;
  if (step != StartStep::none) {
    host.hangs_at = {step, lasts};
    return;
  }
  trace("libvirtd " + std::to_string(host.id.value) + " hangs");
  host.libvirt_hung = true;
  const auto hang = ++host.libvirt_hangs;
  on_host(host, kSilenceNoticed, [this, &host, hang] {
    if (host.libvirt_hung && host.libvirt_hangs == hang)
      from_libvirt(host, us(100), port::HypervisorSilent{true});
  });
  on_host(host, lasts, [this, &host, hang] {
    if (host.libvirt_hangs == hang) wake_libvirt(host);
  });
}

void Domain::wake_libvirt(Host& host) {
  if (!std::exchange(host.libvirt_hung, false)) return;
  trace("libvirtd " + std::to_string(host.id.value) + " wakes");
  from_libvirt(host, us(100), port::HypervisorSilent{false});
  for (auto& step : std::exchange(host.libvirt_queue, {}))
    in_libvirt(host, StartStep::none, std::move(step));
}

void Domain::in_libvirt(Host& host, StartStep step, std::function<void()> what) {
  if (step != StartStep::none && host.hangs_at.first == step) {
    ++marks["libvirtd hung in a start"];
    hang_libvirt(host, StartStep::none, std::exchange(host.hangs_at, {}).second);
  }
  if (host.libvirt_hung)
    host.libvirt_queue.push_back(std::move(what));
  else
    what();
}

void Hands::abort_start(Ticket ticket, GuestId guest, std::string) {
  auto& d = domain;
  auto& h = host;
  d.on_host(h, d.virt.between(ms(1), ms(100)), [&d, &h, ticket, guest, life = h.daemon_life] {
    if (h.daemon_life != life) return;
    ++d.marks["start aborted without libvirt"];
    if (d.options.planted != Planted::spawn_unblocked) h.blocked.insert(guest);
    core::ActDone done;
    if (h.qemus.contains(guest) && d.options.planted != Planted::abort_spares_qemu) {
      done.stopped = core::Stopped::by_admin;
      ++d.marks["QEMU killed without libvirt"];
      d.written_until[guest] = {h.id, d.clock.now() + kLate, !h.storage_ok};
      d.guest_store.on_kill(h, guest);
      d.stop_qemu(h, guest, port::StopCause::failed);
    }
    done.ticket = ticket;
    done.act = core::Act::abort_start;
    done.guest = guest;
    done.ok = true;
    done.running = core::Running::no;
    d.to_daemon(h, us(50), core::Input{done});
  });
}

}  // namespace wardom::sim
