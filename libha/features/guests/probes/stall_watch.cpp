#include "libha/features/guests/probes/stall_watch.hpp"

#include <algorithm>
#include <fstream>
#include <ranges>
#include <tuple>

#include "libha/base/proc/replace_file.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/features/guests/probes/in_background.hpp"

namespace wardom::daemon {
namespace {

constexpr Duration kShortestDiskWait = std::chrono::seconds{1};
constexpr Duration kWaitReportInterval = std::chrono::seconds{1};
// Where a guest waits for the answer.
constexpr Duration kMissingSoonAfter = std::chrono::seconds{3};
// Addresses, links and mounts change without a word.
constexpr Duration kStoreSearchInterval = std::chrono::minutes{1};
constexpr Duration kStoreSearchRetry = std::chrono::seconds{10};

bool heartbeats_are_late(const core::Member& member, Instant now) {
  const auto& evidence = member.evidence();
  return !evidence.written_after(now - 2 * evidence.timing().disk_interval);
}

// Such a host cannot ask for probes in its table. None, if this host lacks the volume too.
std::set<HostId> peers_without_volume(const core::Member& member, Instant now) {
  std::set<HostId> hosts;
  const auto& evidence = member.evidence();
  if (now >= member.act_until()) return hosts;
  for (const HostId host : evidence.members())
    if (const auto& peer = evidence.of(host);
        peer.heard(now, evidence.timing()) && peer.beats.newest->lacks_volume())
      hosts.insert(host);
  return hosts;
}

bool name_same_waits(const core::DiskWaits& first, const core::DiskWaits& second) {
  return std::ranges::equal(first, second, [](const auto& one, const auto& other) {
    return one.first == other.first && one.second.writes == other.second.writes;
  });
}

}  // namespace

StallWatch::StallWatch(needs::Site site, const core::FailurePolicy& policy,
                       std::string answered_file, std::function<void(core::DisksWaiting)> report)
    : site_(std::move(site)),
      missing_after_(core::store_missing_after(policy)),
      report_(std::move(report)),
      answered_file_(std::move(answered_file)) {
  std::ifstream file(answered_file_);
  for (std::string name; std::getline(file, name);) answered_.insert(name);
}

// A store is forgotten with its monitor: a logical volume is not active while its guest is off.
void StallWatch::store_answered() {
  bool changed = false;
  for (const auto& [name, monitor] : monitors_)
    if (monitor.store.guests.empty())
      changed = answered_.erase(name) > 0 || changed;
    else if (monitor.has_answered())
      changed = answered_.insert(name).second || changed;
  if (!changed) return;
  std::string text;
  for (const auto& name : answered_) text.append(name).append("\n");
  std::ignore = proc::replace_file(answered_file_, text);
}

void StallWatch::recall(const std::vector<GuestEntry>& guests) {
  for (const auto& entry : guests) xml_[entry.guest] = entry.xml;
}

void StallWatch::poll(const core::Member& member, Instant now) {
  if (auto ended = member.ended_guests(); ended != ended_) {
    ended_ = std::move(ended);
    revision_ = 0;
  }
  follow_ends(member, now);
  choose_guests(member, now);
  if (has_arrived(search_)) take(search_.get(), now);
  if (!search_.valid() && now >= next_search_) {
    next_search_ = now + kStoreSearchInterval;
    searching_.clear();
    for (const auto& [guest, xml] : xml_) searching_.insert(guest);
    search_ = in_background("store-search",
                            [site = site_, xml = xml_] { return find_stores(site, xml); });
  }

  std::optional<std::vector<TcpConnection>> listed;
  const StoreMonitor::Connections connections = [&]() -> const auto& {
    if (!listed) listed = tcp_connections();
    return listed;
  };
  const bool late = heartbeats_are_late(member, now);
  auto awaited = ended_;
  for (const auto& one : undrained_)
    if (one.second <= now) awaited.insert(one);
  for (auto& [name, monitor] : monitors_) {
    for (const auto& [guest, since] : awaited)
      if (monitor.store.guests.contains(guest)) monitor.probe_after(since);
    monitor.poll(site_, late || is_awaited(monitor.store), connections, now);
  }
  store_answered();
  // One that hangs is kept, so that its store never gets a second thread.
  std::erase_if(monitors_, [](const auto& one) {
    return one.second.store.guests.empty() && !one.second.is_probing();
  });

  auto found = find_waits(member, connections, now);
  for (const auto& [guest, since] : ended_)
    if (parting_.contains(guest) && has_answered(guest, since) && !found.guests.contains(guest))
      found.answered[guest] = since;
  const bool any = !found.guests.empty();
  if (name_same_waits(found.guests, waiting_.guests) && found.unwatched == waiting_.unwatched &&
      found.peers_guests == waiting_.peers_guests && found.answered == waiting_.answered &&
      (!any || now - reported_ < kWaitReportInterval))
    return;
  waiting_ = std::move(found);
  reported_ = now;
  report_(waiting_);
}

bool StallWatch::owes_probe(const core::Member& member) const {
  return std::ranges::any_of(member.ended_guests(), [&](const auto& one) {
    const auto answered = waiting_.answered.find(one.first);
    return waiting_.find(one.first) == nullptr &&
           (answered == waiting_.answered.end() || answered->second != one.second);
  });
}

bool StallWatch::has_answered(GuestId guest, Instant since) const {
  return searched_.contains(guest) && !incomplete_.contains(guest) &&
         std::ranges::all_of(std::views::values(monitors_), [&](const StoreMonitor& monitor) {
           return !monitor.store.guests.contains(guest) || monitor.answered_since(since);
         });
}

// A guest that is stopped in a stall may be started elsewhere later. A new monitor could not tell a
// server that hangs from one that takes no probes.
void StallWatch::follow_ends(const core::Member& member, Instant now) {
  for (const GuestId guest : held_)
    if (core::runs(member.seen_here(guest))) undrained_[guest] = now + kPollInterval;
  const auto is_over = [&](const auto& one) {
    const auto* wait = waiting_.find(one.first);
    if (!held_.contains(one.first)) return true;
    if (now < one.second) return false;
    return wait != nullptr ? wait->writes == core::DiskWait::Writes::failed
                           : has_answered(one.first, one.second);
  };
  if (std::erase_if(undrained_, is_over) > 0) revision_ = 0;
}

// A store stays watched after its guests have left, until it answers: none is to come back before.
void StallWatch::choose_guests(const core::Member& member, Instant now) {
  const auto lone = peers_without_volume(member, now);
  if (!member.ready() || (revision_ == member.board_revision() && now < next_search_ &&
                          std::ranges::equal(lone, std::views::keys(of_lone_hosts_))))
    return;
  revision_ = member.board_revision();
  of_lone_hosts_.clear();
  for (const HostId host : lone) of_lone_hosts_[host];
  std::map<GuestId, std::string> xml;
  held_.clear();
  parting_.clear();
  for (const auto& own : member.own_table().guests) {
    const bool parting = own.parting || ended_.contains(own.guest);
    if (!core::is_active(own.phase) ||
        (own.wanted != Wanted::running && !parting && !undrained_.contains(own.guest) &&
         !core::runs(member.seen_here(own.guest))))
      continue;
    xml[own.guest] = own.xml;
    held_.insert(own.guest);
    if (parting) parting_.insert(own.guest);
  }
  std::vector<std::string> stalled;  // needs
  for (const auto& [name, monitor] : monitors_)
    if (monitor.waited(now) >= kShortestDiskWait)
      stalled.insert(stalled.end(), monitor.store.needs.begin(), monitor.store.needs.end());
  std::ranges::sort(stalled);
  asked_.clear();
  if (!stalled.empty() || !lone.empty() ||
      std::ranges::any_of(member.evidence().members(),
                          [&](HostId host) { return !member.missing(host).empty(); }))
    for (const auto& view : member.guests()) {
      const auto& entry = view.entry;
      const auto misses_its_store = [&](HostId host) {
        return host != kNoHost && host != member.evidence().self() &&
               need::misses_storage(entry.needs, member.missing(host));
      };
      const bool asked = misses_its_store(view.owner) || misses_its_store(view.arrives_on);
      if (asked) asked_.insert(entry.guest);
      const bool may_come = entry.wanted == Wanted::running && lone.contains(view.owner);
      if (may_come) of_lone_hosts_[view.owner].insert(entry.guest);
      if (asked || may_come ||
          (entry.wanted == Wanted::running && need::misses_storage(entry.needs, stalled)))
        xml.emplace(entry.guest, entry.xml);
    }
  if (xml != xml_) next_search_ = now;
  xml_ = std::move(xml);
}

// What was found earlier outlasts a name server that went with the store.
void StallWatch::take(GuestStores found, Instant now) {
  searched_ = searching_;
  incomplete_ = std::move(found.incomplete);
  without_probe_ = std::move(found.without_probe);
  if (!incomplete_.empty()) next_search_ = std::min(next_search_, now + kStoreSearchRetry);
  for (auto& [name, monitor] : monitors_)
    std::erase_if(monitor.store.guests, [&](GuestId one) { return !incomplete_.contains(one); });
  for (auto& [name, store] : found.by_name) {
    if (!monitors_.contains(name) && answered_.contains(name)) monitors_[name].recall_answer();
    store.guests.merge(monitors_[name].store.guests);
    monitors_[name].store = std::move(store);
  }
}

bool StallWatch::is_awaited(const GuestStore& store) const {
  return std::ranges::any_of(
      store.guests, [&](GuestId one) { return asked_.contains(one) || parting_.contains(one); });
}

core::DisksWaiting StallWatch::find_waits(const core::Member& member,
                                          const StoreMonitor::Connections& connections,
                                          Instant now) const {
  using Writes = core::DiskWait::Writes;
  core::DiskWaits waits;
  std::set<GuestId> probed;
  std::set<GuestId> served;
  auto unwatched = without_probe_;
  unwatched.insert(incomplete_.begin(), incomplete_.end());
  for (const auto& [name, monitor] : monitors_)
    for (const GuestId guest : monitor.store.guests) {
      const bool runs = core::runs(member.seen_here(guest));
      // One that has crashed stays named, or it would be yielded before the next poll.
      if (!runs && !held_.contains(guest)) continue;
      const auto waited = monitor.waited(now);
      const bool unsent =
          !runs && parting_.contains(guest) && monitor.has_unsent_writes(connections);
      (monitor.cannot_be_probed() ? unwatched : probed).insert(guest);
      if (runs && monitor.answers(now) && waited < kShortestDiskWait) served.insert(guest);
      if (waited < kShortestDiskWait && !unsent) continue;
      auto writes = monitor.store.in_kernel() ? Writes::queued : Writes::sent;
      if (monitor.fails(now)) writes = Writes::failed;
      if (unsent) writes = Writes::queued;
      auto& wait = waits.try_emplace(guest, core::DiskWait{name, waited, writes}).first->second;
      if (std::pair(writes, waited) > std::pair(wait.writes, wait.waited))
        wait = {name, std::max(waited, wait.waited), writes};
    }
  // A host without the volume would kill it within seconds, though it may not need that store.
  if (heartbeats_are_late(member, now))
    std::erase_if(waits, [&](const auto& one) {
      return served.contains(one.first) && one.second.waited < missing_after_;
    });
  std::erase_if(unwatched, [&](GuestId guest) { return probed.contains(guest); });
  return {std::move(waits), std::move(unwatched), peers_guests_would_wait(now)};
}

bool StallWatch::peers_guests_would_wait(Instant now) const {
  if (of_lone_hosts_.empty()) return false;
  std::set<GuestId> waiting;
  for (const auto& [name, monitor] : monitors_)
    if (monitor.waited(now) >= kShortestDiskWait)
      waiting.insert(monitor.store.guests.begin(), monitor.store.guests.end());
  return std::ranges::any_of(std::views::values(of_lone_hosts_), [&](const auto& guests) {
    return !guests.empty() && std::ranges::includes(waiting, guests);
  });
}

// A need may stand for several stores, such as the volumes of a pool. If one of them answers, the
// need is met: else one broken disk would keep all those guests from every host.
std::set<std::string> StallWatch::lost_needs(Instant now) const {
  std::set<std::string> lost;
  for (const auto& [name, monitor] : monitors_)
    if (!monitor.store.guests.empty() &&
        monitor.waited(now) >= (is_awaited(monitor.store) ? kMissingSoonAfter : missing_after_))
      lost.insert(monitor.store.needs.begin(), monitor.store.needs.end());
  for (const auto& [name, monitor] : monitors_)
    if (monitor.answers(now))
      for (const auto& one : monitor.store.needs) lost.erase(one);
  return lost;
}

std::vector<std::string> StallWatch::offers(Instant now) const {
  std::map<GuestId, bool> reached;
  for (const auto& [name, monitor] : monitors_)
    for (const GuestId guest : monitor.store.guests)
      if (asked_.contains(guest))
        reached.try_emplace(guest, !incomplete_.contains(guest)).first->second &=
            monitor.answers(now);
  std::vector<std::string> list;
  for (const auto& [guest, all] : reached)
    if (all) list.push_back(need::make(need::kReaches, to_uuid(guest)));
  return list;
}

void StallWatch::add_problems(HostId self, std::vector<core::Problem>& problems) const {
  std::vector<std::string> names;
  for (const auto& [name, monitor] : monitors_)
    if (monitor.cannot_be_probed()) names.push_back(name);
  if (!names.empty())
    problems.push_back(
        {"store-unwatched"_problem, core::about(self), {{"stores", some_names(names)}}});
}

}  // namespace wardom::daemon
