// Corosync's rings among the simulated hosts.
#include <algorithm>

#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {
constexpr Duration kRingLook = ms(100);
// So long the adapter may not know yet that another host has begun.
constexpr Duration kJoinUnseen = ms(10);

Duration token_of(const Domain& d) { return d.bent() ? d.options.token : ms(1000); }

// The token's timeout, and the consensus: 1.2 times as long, or half as long.
Duration reform_time(const Domain& d, const Host& host) {
  return token_of(d) * (host.ring_hurried ? 15 : 22) / 10;
}
}  // namespace

void Domain::begin_ring(Host& host, Duration silent) {
  const auto token = token_of(*this);
  if (!host.ring_formed || !host.ring_hurried || silent >= token) return;
  if (clock.now() - host.ring_begun < kJoinUnseen)
    return fail(129, "OneBegins: host " + std::to_string(host.id.value) +
                         " begins a new ring just as another one does");
  if (clock.now() - host.ring_begun < token) return;
  ++marks["a ring begun before the token was missed"];
  for (auto& one : mates(host)) {
    if (!host.ring_pending.test(one->index)) continue;
    one->ring_begun = clock.now();
    one->ring_pending_since = std::min(one->ring_pending_since, clock.now() - token);
  }
}

void Domain::ring_tick() {
  const auto up = [](const Host& h) { return h.powered && !h.frozen && h.corosync_up && h.joined; };
  const auto joined = [&](std::size_t a, std::size_t b) {
    if (hosts[a]->ring_apart || hosts[b]->ring_apart) return false;
    for (Link l : {Link::mgmt, Link::storage})
      if (link(a, b, l) && link(b, a, l)) return true;
    return false;
  };
  for (auto& host : hosts) {
    if (!up(*host)) continue;
    Places component;
    component.set(host->index);
    for (bool grown = true; grown;) {
      grown = false;
      for (auto& other : mates(*host)) {
        if (component.test(other->index) || !up(*other)) continue;
        for (const auto& one : mates(*host))
          if (component.test(one->index) && joined(one->index, other->index)) {
            component.set(other->index);
            break;
          }
        grown = grown || component.test(other->index);
      }
    }
    if (component != host->ring_pending) {
      host->ring_pending = component;
      host->ring_pending_since = clock.now();
    }
    const bool settled = clock.now() - host->ring_pending_since >= reform_time(*this, *host);
    if (settled && (component != host->ring || !host->ring_formed)) {
      const auto others = mates(*host);
      const auto there = std::find_if(others.begin(), others.end(), [&](const auto& one) {
        return one != host && component.test(one->index) && up(*one) && one->ring_formed &&
               one->ring == component && one->votes.ring.sequence > host->ring_sequence;
      });
      if (there != others.end()) {
        enter_ring(*host, component, (*there)->votes.ring);
      } else {
        const RingId ring{host->id.value, ++rings_formed};
        enter_ring(*host, component, ring);
        // One that has left and come back: nobody stays in the ring as it was.
        for (auto& one : others)
          if (one != host && component.test(one->index) && up(*one) && one->ring_formed &&
              one->ring == component)
            enter_ring(*one, component, ring);
      }
    }
  }
  check_quorum();
  for (auto& host : hosts)
    if (host->ring_formed && host->loop) {
      connect_device(*host);
      Places daemons;
      for (const auto& one : mates(*host))
        if (host->ring.test(one->index) && one->loop) daemons.set(one->index);
      if (daemons != host->daemons_told) tell_ring(*host);
    }
  clock.in(kRingLook, [this] { ring_tick(); });
}

void Domain::enter_ring(Host& host, const Places& nodes, const RingId& ring) {
  host.ring = nodes;
  host.ring_formed = true;
  host.ring_sequence = ring.sequence;
  host.daemons_told.reset();
  form_ring(host, ring);
  tell_ring(host);
  for (auto& message : std::exchange(host.ring_held, {}))
    if (host.hands) host.hands->send(std::move(message));
}

void Domain::tell_ring(Host& host) {
  if (!host.ring_formed || !host.loop || !host.corosync_up || host.votes.syncing) return;
  port::RingQuorum quorum;
  quorum.quorate = options.quorum ? host.votes.quorate : host.ring.count() * 2 > mates(host).size();
  port::RingMembers members;
  host.daemons_told.reset();
  for (const auto& one : mates(host)) {
    if (!host.ring.test(one->index)) continue;
    quorum.nodes.push_back(one->id);
    if (one->loop) {
      members.daemons.push_back(one->id);
      host.daemons_told.set(one->index);
    }
  }
  to_daemon(host, us(100), quorum);
  to_daemon(host, us(100), members);
}

}  // namespace wardom::sim
