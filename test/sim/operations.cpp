#include "test/sim/operations.hpp"

#include <algorithm>
#include <string>

#include "libha/core/migration/planner.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

bool takes_commands(const Host& host) {
  return host.powered && !host.frozen && host.loop && !host.daemon_hung &&
         host.loop->member().ready();
}

bool has_libvirt(const Host& host) { return host.libvirt_up && !host.libvirt_hung && !host.frozen; }

// An announcement comes too late for it (docs/reference/guests.md).
bool has_claimed(const Host& host, GuestId guest) {
  return std::ranges::any_of(host.loop->member().own_table().guests, [&](const GuestEntry& own) {
    return own.guest == guest &&
           (own.phase == GuestPhase::claimed || own.phase == GuestPhase::starting);
  });
}

std::string host_words(const Host& host) { return "host " + std::to_string(host.id.value); }

}  // namespace

// ---- what is done -------------------------------------------------------------------------------

void Operations::begin() {
  for (auto& guest : d_.guests) operate(guest, Stream(d_.options.seed, 4400U + guest.id.bytes[2]));
  for (auto& host : d_.hosts)
    restart_daemons(*host, Stream(d_.options.seed, 4700U + host->id.value));
  watch();
}

void Operations::operate(GuestTruth& guest, Stream stream) {
  const auto pause = stream.between(ms(50), stream.chance(400) ? ms(700) : ms(6000));
  d_.clock.in(pause, [this, &guest, stream]() mutable {
    auto* host = d_.runner(guest.id);
    if (!d_.healed && guest.is_protected && host != nullptr)
      operate_on_running(*host, guest, stream);
    else if (!d_.healed && guest.is_protected && !guest.wanted)
      command(*d_.hosts[stream.below(d_.hosts.size())], guest, Verb::start);
    operate(guest, stream);
  });
}

void Operations::operate_on_running(Host& host, GuestTruth& guest, Stream& stream) {
  const auto drawn = stream.below(100);
  const HostId other = d_.hosts[stream.below(d_.hosts.size())]->id;
  if (drawn < 40) {
    if (takes_commands(host)) migrate(host, guest, stream.chance(500) ? other : kNoHost);
  } else if (drawn < 50) {
    if (takes_commands(host))
      d_.to_daemon(host, us(10),
                   core::Input{core::CancelMigration{ask(host, {Verb::cancel, guest.id}), guest.id,
                                                     "somebody"}});
  } else if (drawn < 67) {
    toggle_pause(host, guest.id);
  } else if (drawn < 87) {
    if (!host.sending.contains(guest.id) && !host.partial.contains(guest.id)) d_.redefine(guest);
  } else if (drawn < 95) {
    backups_[guest.id] = d_.clock.now() + stream.between(ms(500), ms(12000));
  } else {
    command(host, guest, Verb::stop);
  }
}

HostId Operations::migrate(Host& from, const GuestTruth& guest, HostId to) {
  const auto& member = from.loop->member();
  const auto view = member.guest_called(guest.name);
  if (!view || view->owner != from.id) return kNoHost;
  const auto plan = member.plan_migration(
      {view->entry, from.id, core::MigrationCause::command, to, d_.hosts.size()},
      from.loop->now().at);
  ++d_.marks[plan.targets.empty() ? "operations: no target" : "operations: migrations planned"];
  if (plan.targets.empty()) return kNoHost;
  core::MigrateGuest order{Ticket{1}, guest.id, plan.best(), ms(20000)};
  order.other_targets.assign(plan.targets.begin() + 1, plan.targets.end());
  order.spec.allow_post_copy = d_.options.post_copies && requests_ % 3 == 0;
  if (!member.why_refused(order, from.loop->now()).empty()) return kNoHost;
  order.request = ask(from, {.verb = Verb::migrate, .guest = guest.id, .to = to});
  d_.trace(guest.name + " is to migrate to host " + std::to_string(order.to.value));
  d_.to_daemon(from, us(10), core::Input{order});
  return order.to;
}

void Operations::command(Host& host, GuestTruth& guest, Verb verb) {
  if (!takes_commands(host) || awaits_command(guest.id)) return;
  const bool stops = verb == Verb::stop;
  d_.trace(guest.name + (stops ? " is to stop on " : " is to start on ") + host_words(host));
  stopped_.erase(guest.id);
  guest.wanted = false;  // until a start has succeeded
  d_.to_daemon(
      host, us(10),
      core::Input{core::GuestCommand{ask(host, {verb, guest.id}), guest.id,
                                     stops ? core::GuestVerb::stop : core::GuestVerb::start,
                                     ms(20000), ms(2000), "somebody"}});
}

// Not between the offer and the job, where the order of two threads would decide.
void Operations::toggle_pause(Host& host, GuestId guest) {
  if (!has_libvirt(host) || !takes_commands(host) || host.partial.contains(guest)) return;
  const auto queue = host.loop->member().migration_queue(host.loop->now().at);
  const auto view = host.loop->member().guest_called(d_.truth(guest)->name);
  if (host.sending.contains(guest))
    toggled_in_job_.insert(guest);
  else if (std::ranges::count(queue, guest, &core::QueuedMigration::guest) != 0 || !view ||
           view->entry.hand_over)
    return;
  if (paused_.erase(guest) == 0) paused_.insert(guest);
  d_.trace(d_.truth(guest)->name + (is_paused(guest) ? " is paused" : " is resumed"));
  d_.from_libvirt(host, us(100), port::GuestChanged{d_.state_of(host, guest)});
}

// As an upgrade or a push of wardom.toml does.
void Operations::restart_daemons(Host& host, Stream stream) {
  d_.clock.in(stream.between(ms(1000), ms(70000)), [this, &host, stream]() mutable {
    const auto away = stream.between(ms(50), ms(1500));
    if (!d_.healed && takes_commands(host) && stream.chance(500)) {
      d_.restart_libvirt(host, away);
    } else if (!d_.healed && takes_commands(host)) {
      d_.to_daemon(host, us(10), core::Input{core::Leaving{}});
      d_.on_host(host, ms(1300), [this, &host, away, life = host.daemon_life] {
        if (host.daemon_life != life) return;
        d_.kill_daemon(host);
        d_.on_host(host, away, [this, &host] { d_.start_daemon(host); });
      });
    }
    restart_daemons(host, stream);
  });
}

Ticket Operations::ask(const Host& host, Asked asked) {
  const Ticket request{++requests_ | (7ULL << 61U)};
  asked.daemon_life = host.daemon_life;
  if (host.has_qemu(asked.guest) || host.sending.contains(asked.guest))
    asked.ran_on.insert(host.id);
  asked_.emplace(std::pair{host.id, request}, std::move(asked));
  return request;
}

bool Operations::awaits_command(GuestId guest) const {
  return std::ranges::any_of(asked_, [&](const auto& one) {
    return one.second.guest == guest && one.second.verb >= Verb::start;
  });
}

bool Operations::is_backed_up(GuestId guest) const {
  const auto found = backups_.find(guest);
  return found != backups_.end() && d_.clock.now() < found->second;
}

// ---- what libvirt and the rest of wardomd do ----------------------------------------------------

void Operations::watch() {
  std::erase_if(asked_, [&](const auto& one) {
    return d_.hosts[one.first.first.value - 1U]->daemon_life != one.second.daemon_life;
  });
  for (auto& host : d_.hosts) {
    take_paused_arrivals(*host);
    if (host->loop && !host->frozen && !host->daemon_hung) announce(*host);
  }
  d_.clock.in(ms(50), [this] { watch(); });
}

void Operations::take_paused_arrivals(Host& host) {
  if (!d_.options.operates || !host.loop) return;
  for (const auto& own : host.loop->member().own_table().guests) {
    const auto arrival = host.arrivals.find(own.guest);
    if (own.phase != GuestPhase::holding || own.holder != host.incarnation ||
        arrival == host.arrivals.end() || !arrival->second.whole)
      continue;
    if (toggled_in_job_.erase(own.guest) == 0 && !is_paused(own.guest))
      return d_.fail(129, "KeepsState: " + own.name + " ran, and arrives paused");
    ++d_.marks["operations: arrived paused"];
    paused_.insert(own.guest);
    d_.run_arrival(host, own.guest);
  }
}

// As definition_exchange.cpp does: its own, and those that it keeps.
void Operations::announce(Host& host) {
  auto definitions = host.loop->member().unrecorded_definitions();
  for (const auto& [key, kept] : announced_)
    if (key.first == host.id) definitions.push_back(kept.told);
  for (const auto& told : definitions)
    for (auto& peer : d_.hosts) {
      const bool hears = host.ring_formed && host.ring == host.ring_pending &&
                         host.ring.test(peer->index) && takes_commands(*peer);
      if (!hears || has_claimed(*peer, told.definition.guest)) continue;
      auto& kept = announced_[{peer->id, told.definition.guest}];
      const auto version = Domain::version_of(told.definition.xml);
      if (version <= kept.version) continue;
      kept = {told, version};
      d_.to_daemon(*peer, ms(1), core::Input{told});
    }
}

void Operations::on_daemon_start(Host& host) {
  for (const auto& [key, kept] : announced_)
    if (key.first == host.id) d_.to_daemon(host, us(10), core::Input{kept.told});
}

// ---- what must hold -----------------------------------------------------------------------------

bool Operations::take_reply(const Host& host, const core::Reply& reply) {
  const auto found = asked_.extract({host.id, reply.request});
  if (found.empty()) return false;
  const auto& asked = found.mapped();
  auto& guest = *d_.truth(asked.guest);
  d_.trace("  [" + std::to_string(host.id.value) + "] reply about " + guest.name + ": " +
           (reply.ok ? "ok" : reply.text));
  const auto require = [&](bool holds, const std::string& otherwise) {
    if (!holds) d_.fail(129, "CommandIsTrue: " + guest.name + " " + otherwise);
  };
  if (!reply.ok) return true;
  switch (asked.verb) {
    case Verb::migrate:
      ++d_.marks["operations: migrated"];
      require(!host.qemus.contains(guest.id), "has migrated, and runs on its source");
      require(std::ranges::any_of(d_.hosts,
                                  [&](const auto& one) {
                                    return one->id != host.id &&
                                           (asked.to == kNoHost || asked.to == one->id) &&
                                           (asked.ran_on.contains(one->id) ||
                                            one->arrivals.contains(guest.id) ||
                                            is_paused(guest.id));
                                  }),
              "has migrated, and has not been on its target");
      break;
    case Verb::cancel:
      ++d_.marks["operations: cancelled"];
      break;
    case Verb::start:
      ++d_.marks["operations: started"];
      require(asked.ran_on.contains(host.id), "is started, and has not run");
      guest.wanted = d_.runner(guest.id) != nullptr;
      break;
    case Verb::stop:
      ++d_.marks["operations: stopped"];
      if (guest.wanted) break;  // `virsh start` has overtaken the reply
      require(d_.runner(guest.id) == nullptr, "is stopped, and runs");
      stopped_.insert(guest.id);
      break;
  }
  return true;
}

void Operations::on_runs(const Host& host, GuestId guest) {
  for (auto& [key, asked] : asked_)
    if (asked.guest == guest) asked.ran_on.insert(host.id);
}

void Operations::on_boot(const Host& host, GuestId guest, std::uint32_t version, bool by_wardom) {
  const auto& name = d_.truth(guest)->name;
  if (stopped_.erase(guest) != 0 && by_wardom)
    d_.fail(129, "StoppedStaysOff: " + name + " is started on " + host_words(host));
  const auto told = announced_.find({host.id, guest});
  if (by_wardom && told != announced_.end() && version < told->second.version)
    d_.fail(129, "NewestDisk: " + name + " starts by version " + std::to_string(version) +
                     ", and " + host_words(host) + " was told of " +
                     std::to_string(told->second.version));
  std::erase_if(announced_, [&](const auto& one) { return one.first.second == guest; });
  paused_.erase(guest);
  toggled_in_job_.erase(guest);
  backups_.erase(guest);
}

void Operations::on_resume(const Host& host, GuestId guest) {
  const bool toggled = toggled_in_job_.erase(guest) != 0;
  if (paused_.erase(guest) != 0 && !toggled)
    d_.fail(129, "KeepsState: " + d_.truth(guest)->name + " was paused, and is resumed on " +
                     host_words(host));
}

}  // namespace wardom::sim
