#include "libha/core/member/ring_control.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/member/peers.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {
namespace {

// A ring with a dead host is hurried for at most so long after that host's last sign of life: the
// node that is in a ring later may be its next boot, of which nothing else is known yet.
constexpr Duration kHurriedAtMost = std::chrono::seconds{10};

// The last beat on the link that has been silent for longer; nullopt: one link never had any.
std::optional<Instant> last_on_both_links(const BeatEvidence& beats) {
  return *std::min_element(beats.last.begin(), beats.last.end());
}

}  // namespace

void RingControl::on_members(const RingMembers& members, Turn& turn) {
  evidence_.on_ring_members(members.daemons);
  for (HostId host : members.gone_process)
    turn.note(host_note(Severity::notice, "ring", host, "its wardomd left the ring's group"));
  for (HostId host : members.gone_host)
    turn.note(host_note(Severity::notice, "ring", host, "its node left corosync's ring"));
}

void RingControl::on_quorum(const RingQuorum& quorum, Turn& turn) {
  if (quorum.quorate != evidence_.quorate())
    turn.note(
        host_note(Severity::notice, "ring", kNoHost,
                  quorum.quorate ? "corosync's ring has quorum" : "corosync's ring has no quorum"));
  evidence_.on_quorum(quorum.quorate, quorum.nodes);
  has_foreign_nodes_ =
      std::ranges::any_of(quorum.nodes, [&](HostId node) { return !evidence_.has(node); });
}

void RingControl::on_lost(const RingLost& lost, Turn& turn) {
  if (evidence_.ring_up())
    turn.note(
        host_note(Severity::warning, "ring", evidence_.self(), "no corosync here: " + lost.reason));
  evidence_.on_ring_lost();
}

void RingControl::tick(HostId decider, bool stopping, Turn& turn) {
  const bool hurry = may_hurry_ && waits_for_dead_host(turn.now.at);
  if (std::exchange(hurrying_, hurry) != hurry) turn.orders.hurries.push_back({hurry});
  if (!hurry) formation_ordered_ = false;
  if (!hurry || formation_ordered_ || stopping) return;
  if (const auto form = ring_to_form(decider, turn.now.at)) {
    formation_ordered_ = true;
    turn.orders.form_ring.push_back(*form);
  }
}

bool RingControl::waits_for_dead_host(Instant now) const {
  return std::ranges::any_of(evidence_.members(), [&](HostId host) {
    const auto& member = evidence_.of(host);
    if (host == evidence_.self() || !member.node_in_ring || !machine_is_dead(board_, member))
      return false;
    const auto life = member.last_life();
    return life && now - *life < kHurriedAtMost;
  });
}

// Whether this host ends the ring's wait for the token (decision 0031). Only if the death is all
// that has happened: every other node of the ring stays, they all hear one another on both links,
// and the hosts outside the ring are silent. One host does it, the living one with the highest id,
// and the decider only if it is alone: should it go wrong, that host is the likeliest to be left
// out.
std::optional<FormRing> RingControl::ring_to_form(HostId decider, Instant now) const {
  const HostId self = evidence_.self();
  const auto& timing = evidence_.timing();
  if (has_foreign_nodes_ || decider == kNoHost || !evidence_.of(self).node_in_ring) return {};
  const auto living = evidence_.fresh_on(Link::mgmt, now);
  FormRing form;
  HostId chosen = self;
  for (HostId host : evidence_.members()) {
    const auto& member = evidence_.of(host);
    const bool heard = member.heard(now, timing);
    if (host == self || (!heard && !member.node_in_ring)) continue;
    const auto last = last_on_both_links(member.beats);
    if (!last || !member.node_in_ring) return {};
    if (!heard) {
      if (!machine_is_dead(board_, member)) return {};
      form.silent = std::max(form.silent, now - *last);
      continue;
    }
    const auto& beat = *member.beats.newest;
    const bool linked = now - *last <= 2 * timing.beat_interval &&
                        (beat.sees_mgmt & beat.sees_storage & living) == living;
    if (!linked || beat.leaving || beat.restarting || membership_.has_other_members(host))
      return {};
    if (host != decider && (chosen == decider || host > chosen)) chosen = host;
  }
  if (chosen != self || form.silent == Duration::zero()) return {};
  return form;
}

}  // namespace wardom::core
