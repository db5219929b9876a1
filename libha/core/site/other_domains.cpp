#include "libha/core/site/other_domains.hpp"

#include <algorithm>

#include "libha/core/site/ward_replies.hpp"

namespace wardom::core {

std::optional<DomainId> OtherDomains::domain_of(HostId host) const {
  for (const auto& [domain, hosts] : settings_.others)
    if (std::ranges::binary_search(hosts, host)) return domain;
  return std::nullopt;
}

OtherDomain* OtherDomains::open(DomainId domain, Instant now) {
  const auto hosts = settings_.others.find(domain);
  if (hosts == settings_.others.end()) return nullptr;
  const auto [found, fresh] = open_.try_emplace(domain, domain, hosts->second, settings_.devices,
                                                settings_.own, evidence_.timing(), me_);
  if (fresh)
    found->second.on_observer(evidence_.observer_fit(), wards_must_ask(evidence_, board_), now);
  return &found->second;
}

const OtherDomain* OtherDomains::find(DomainId domain) const {
  const auto found = open_.find(domain);
  return found == open_.end() ? nullptr : &found->second;
}

OtherDomain* OtherDomains::find(DomainId domain) {
  const auto found = open_.find(domain);
  return found == open_.end() ? nullptr : &found->second;
}

void OtherDomains::close_all() {
  end_sessions();
  open_.clear();
}

void OtherDomains::end_sessions() {
  ended_sessions_.merge(sessions_);
  sessions_.clear();
  needs_proof_.clear();
  older_.clear();
}

void OtherDomains::on_ready(const VolumeReady& ready) {
  me_ = ready;
  close_all();
}

void OtherDomains::on_stall(Instant now, Duration length) {
  for (auto& [domain, seen] : open_) seen.on_stall(now, length);
}

void OtherDomains::on_observer(bool asked, Instant now) {
  for (auto& [domain, seen] : open_) seen.on_observer(evidence_.observer_fit(), asked, now);
}

bool OtherDomains::on_read(const CellsRead& read, Instant now) {
  return std::ranges::any_of(open_, [&](auto& one) { return one.second.on_read(read, now); });
}

bool OtherDomains::on_power(const PowerSeen& answer, Instant now) {
  return std::ranges::any_of(open_, [&](auto& one) { return one.second.on_power(answer, now); });
}

bool OtherDomains::on_outlets(const OutletAnswer& answer, Instant now) {
  return std::ranges::any_of(open_, [&](auto& one) { return one.second.on_outlets(answer, now); });
}

void OtherDomains::on_bmc_guid(HostId host, const Bits128& guid) {
  for (auto& [domain, seen] : open_) seen.on_bmc_guid(host, guid);
}

Instant OtherDomains::poll_power(Turn& turn) {
  auto next = std::exchange(next_level_check_, Instant::never());
  std::set<HostId> needed;
  for (const auto domain : std::exchange(needs_proof_, {}))
    if (auto* seen = find(domain)) next = std::min(next, seen->poll_power(needed, turn));
  for (const HostId host : std::exchange(sessions_, needed))
    if (!needed.contains(host)) ended_sessions_.insert(host);
  for (const HostId host : std::exchange(ended_sessions_, {}))
    turn.orders.release_bmcs.push_back(host);
  return next;
}

// A host that cannot read this domain could neither take it over, nor learn what it has taken.
Level OtherDomains::level_of_neighbours(Level most, Turn& turn) {
  auto neighbours = settings_.wards;
  neighbours.push_back(settings_.guardian);
  older_.clear();
  Level lowest = most;
  for (const auto domain : neighbours) {
    auto* seen = open(domain, turn.now.at);
    if (seen == nullptr) continue;
    seen->read(true, turn);
    next_level_check_ = turn.now.at + kWatchInterval;
    const auto oldest = seen->oldest_reader(most);
    if (oldest && oldest->level < most) older_[domain] = *oldest;
    lowest = std::min(lowest, oldest ? oldest->level : Level{});
  }
  return lowest;
}

void OtherDomains::add_level_problems(Level level, std::vector<Problem>& list) const {
  for (const auto& [domain, oldest] : older_)
    if (oldest.level <= level)
      list.push_back({"older-release/neighbour"_problem,
                      about(domain),
                      {{"other", oldest.host}, {"level", level.value}}});
}

}  // namespace wardom::core
