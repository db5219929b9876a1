#include "libha/core/decider/power_off_policy.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/hang.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/no_lease.hpp"

namespace wardom::core {

std::string PowerOffPolicy::objection(HostId host, const Inquiry& inquiry, bool requested,
                                      const Authority& authority, Instant now,
                                      bool at_outlets) const {
  if (auto why = own_objection(inquiry, authority); !why.empty()) return why;
  if (auto why = wrong_bmc_objection(host, requested); !at_outlets && !why.empty()) return why;
  if (at_outlets && !requested)
    for (HostId other : evidence_.members())
      for (const auto& set : evidence_.of(other).outlets)
        if (set.readings.silenced == host)
          return "it fell silent when the outlets of " + host_text(other) + " went off";
  // A fence request has its own reasons: signs of life do not count against it.
  if (!requested)
    if (auto why = silence_objection(host, inquiry, authority, now); !why.empty()) return why;
  if (evidence_.of(host).bmc_distrusted())
    return at_outlets ? "its power devices are distrusted" : "its BMC is distrusted";
  if (!at_outlets && inquiry.off_tries >= kPowerOffTriesAtMost)
    return "powered off " + std::to_string(inquiry.off_tries) + " times without effect";
  if (requested) return {};
  // Last, so that people learn at once of an objection that will outlast the wait.
  if (auto why = why_not_due(evidence_, host, now); !why.empty()) return why;
  return why_no_consent(evidence_, host, now);
}

std::string PowerOffPolicy::hang_objection(HostId host, const Inquiry& inquiry,
                                           const Authority& authority, Instant now) const {
  if (auto why = own_objection(inquiry, authority); !why.empty()) return why;
  if (auto why = silence_objection(host, inquiry, authority, now); !why.empty()) return why;
  return why_no_consent(evidence_, host, now);
}

std::string PowerOffPolicy::own_objection(const Inquiry& inquiry,
                                          const Authority& authority) const {
  if (!authority.armed) return "the domain is disarmed";
  if (!board_.words_read_since(inquiry.since)) return "reading what others have decided";
  const auto unknown = board_.unknown_word();
  return unknown.empty() ? unknown : "a cell of the state volume cannot be relied upon: " + unknown;
}

// Why a power-off might hit another machine; empty: nothing suggests that.
std::string PowerOffPolicy::wrong_bmc_objection(HostId host, bool requested) const {
  const auto identity = evidence_.identities().of(host);
  if (!identity.may_switch()) return "its BMC may be that of " + host_text(identity.owner);
  if (identity.state == BmcIdentity::State::verified) return {};
  if (const auto silenced = evidence_.of(host).power.silenced; silenced != kNoHost)
    return host_text(silenced) + " fell silent when this BMC went off before";
  for (HostId other : evidence_.members())
    if (!requested && evidence_.of(other).power.silenced == host)
      return "it fell silent when the BMC of " + host_text(other) + " went off";
  return {};
}

// Why this silence is no reason for a power-off; empty: it is one.
std::string PowerOffPolicy::silence_objection(HostId host, const Inquiry& inquiry,
                                              const Authority& authority, Instant now) const {
  const auto& member = evidence_.of(host);
  if (!inquiry.seen_alive) return "it was silent before this wardomd started: it may be booting";
  if (member.disk.slot && in_planned_hold(*member.disk.slot))
    return "it fell silent under a planned hold: its keeper may only have been stopped";
  if (heard_by_a_peer(host, now)) return "another member hears it";
  if (auto why = storm_objection(host, inquiry, now); !why.empty()) return why;
  if (!death_awaited(host, authority)) return "it owns no guest: nothing waits for its death";
  if (!evidence_.slot_stood(member, disk_silent_after(evidence_.timing()), now))
    return "waiting for its slot to stay silent";
  return {};
}

// Why the silence of other hosts holds this power-off back; empty: it does not.
std::string PowerOffPolicy::storm_objection(HostId host, const Inquiry& inquiry,
                                            Instant now) const {
  const auto together = silent_with(host, now);
  if (!together.empty() && now - inquiry.since < kStormHold) {
    const auto shared = shared_labels(together, now);
    return hosts_text(together) + " fell silent at once: power-offs are held for " +
           wardom::to_text(kStormHold) + ", look for a common cause" +
           (shared.empty() ? "" : "; no other host has their " + shared);
  }
  std::size_t others = 0;
  for (const auto& [other, last] : powered_off_)
    if (other != host && now - last < kPowerOffWindow) ++others;
  if (others < kPowerOffsAtMost) return {};
  return std::to_string(others) + " other hosts were powered off within " +
         wardom::to_text(kPowerOffWindow) + ": look for a common cause, or power it off yourself";
}

// This host and those that fell silent at about the same time; empty: there are no others.
std::vector<HostId> PowerOffPolicy::silent_with(HostId host, Instant now) const {
  const auto life = evidence_.of(host).last_life();
  std::vector<HostId> together;
  for (HostId other : evidence_.members()) {
    if (!life || other == evidence_.self()) continue;
    // It is back already, as when a switch returns port by port. The event is the same.
    if (const auto& gap = evidence_.of(other).gap;
        other != host && gap && gap->to > *life + disk_silent_after(evidence_.timing()) &&
        std::chrono::abs(gap->from - *life) < power_off_wait(evidence_.timing())) {
      together.push_back(other);
      continue;
    }
    const auto other_life = evidence_.of(other).last_life();
    if (!other_life || std::max(*other_life - *life, *life - *other_life) >= kUrgentInquiry)
      continue;
    // A host that is proved dead suggests no common cause, even before its verdict.
    const auto boot = evidence_.of(other).incarnation();
    if (other != host && proof_about(evidence_, other, boot, now).stands()) continue;
    if (other == host || liveness_.judgement(other, now).state == HostState::suspect)
      together.push_back(other);
  }
  return together.size() > 1 ? together : std::vector<HostId>{};
}

// The labels that all these hosts have and no live host has, separated by commas.
std::string PowerOffPolicy::shared_labels(const std::vector<HostId>& hosts, Instant now) const {
  const auto has = [&](HostId host, const std::string& label) {
    const auto found = labels_.find(host);
    return found != labels_.end() &&
           std::find(found->second.begin(), found->second.end(), label) != found->second.end();
  };
  const auto first = labels_.find(hosts.front());
  std::string shared;
  if (first == labels_.end()) return shared;
  for (const auto& label : first->second) {
    const bool all =
        std::all_of(hosts.begin(), hosts.end(), [&](HostId host) { return has(host, label); });
    const auto& members = evidence_.members();
    const bool heard = std::any_of(members.begin(), members.end(), [&](HostId host) {
      const bool lives =
          host == evidence_.self() || evidence_.of(host).heard(now, evidence_.timing());
      return lives && has(host, label);
    });
    if (all && !heard) shared += (shared.empty() ? "" : ", ") + label;
  }
  return shared;
}

// A member that is heard here reports that it hears the host.
bool PowerOffPolicy::heard_by_a_peer(HostId host, Instant now) const {
  const auto index = evidence_.index_of(host);
  const auto& members = evidence_.members();
  return std::any_of(members.begin(), members.end(), [&](HostId other) {
    const auto& peer = evidence_.of(other);
    if (other == host || !peer.heard(now, evidence_.timing())) return false;
    return peer.beats.newest->sees_mgmt.test(index) || peer.beats.newest->sees_storage.test(index);
  });
}

bool PowerOffPolicy::death_awaited(HostId host, const Authority& authority) const {
  if (host == authority.awaited_owner) return true;
  const auto& open = cell_.wanted().assignments;
  if (std::any_of(open.begin(), open.end(), [&](const Assignment& a) { return a.target == host; }))
    return true;
  const auto& table = board_.table(host);
  if (table.in_doubt()) return true;  // it may own anything
  const auto& guests = table.record.guests;
  return std::any_of(guests.begin(), guests.end(), [&](const GuestEntry& entry) {
    return is_active(entry.phase) && entry.wanted == Wanted::running &&
           board_.verdict_on(host, entry.holder) == nullptr;
  });
}

}  // namespace wardom::core
