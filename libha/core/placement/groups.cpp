#include "libha/core/placement/groups.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "libha/core/placement/filters.hpp"

namespace wardom::core {
namespace {

void take_zone(Seeker& seeker, std::size_t group, HostId host, const HostLabels& labels) {
  const auto found = labels.find(host);
  if (found == labels.end()) return;
  TakenZone zone{std::string(zone_of(found->second, seeker.rules.apart_by)), group};
  if (!zone.label.empty() && !has(seeker.taken_zones, zone))
    seeker.taken_zones.push_back(std::move(zone));
}

}  // namespace

void GuestGroups::add(const GuestEntry& entry, const GuestRules& rules, HostId host, HostId to) {
  names_.push_back(entry.name);
  if (rules == GuestRules{}) return;
  const Member member{entry.guest,
                      entry.name,
                      host,
                      to,
                      need_mib(entry.memory_kib),
                      entry.wanted == Wanted::running,
                      rules};
  if (!rules.avoid.empty() || !rules.labels.empty()) restricted_.push_back(member);
  for (const auto& group : rules.apart) apart_[group].push_back(member);
  if (!rules.together.empty()) together_[rules.together].push_back(member);
}

bool GuestGroups::has_guest_called(const std::string& name) const { return has(names_, name); }

void GuestGroups::lose(const std::vector<HostId>& hosts) {
  for (auto* groups : {&apart_, &together_})
    for (auto& [name, members] : *groups)
      for (auto& member : members)
        for (auto* host : {&member.host, &member.to})
          if (has(hosts, *host)) *host = kNoHost;
}

// A guest that migrates counts at both ends for `apart`, and at its target for `together`.
void GuestGroups::introduce(Seeker& seeker, const HostLabels& labels) const {
  seeker.taken_zones.clear();
  seeker.companions.clear();
  const auto& rules = seeker.rules;
  for (std::size_t group = 0; group < rules.apart.size() && !rules.apart_by.empty(); ++group) {
    const auto found = apart_.find(rules.apart[group]);
    if (found == apart_.end()) continue;
    for (const auto& member : found->second)
      for (const HostId host : {member.host, member.to})
        if (member.guest != seeker.guest) take_zone(seeker, group, host, labels);
  }
  if (const auto found = together_.find(rules.together); found != together_.end())
    for (const auto& member : found->second)
      if (member.guest != seeker.guest && member.runs)
        seeker.companions.push_back(
            {member.guest, member.to != kNoHost ? member.to : member.host, member.mib});
}

void add_peer(Seeker& seeker, const GuestEntry& other, HostId host, const HostLabels& labels) {
  for (std::size_t group = 0; group < seeker.rules.apart.size(); ++group)
    if (has(other.rules.apart, seeker.rules.apart[group])) take_zone(seeker, group, host, labels);
  for (auto& companion : seeker.companions)
    if (companion.guest == other.guest) companion.host = host;
}

}  // namespace wardom::core
