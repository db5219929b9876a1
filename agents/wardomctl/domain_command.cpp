#include "agents/wardomctl/domain_command.hpp"

#include <algorithm>
#include <functional>
#include <iostream>
#include <map>
#include <memory>
#include <set>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/volume_common.hpp"
#include "agents/wardomctl/volume_locks.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/disk/survey.hpp"
#include "libha/volume_admin/polling.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// By its slot and by what was decided about it. `moves`: its disk heartbeat does.
enum class Life : std::uint8_t { never, moves, stands, left, dead };

const char* life_text(Life life) {
  switch (life) {
    case Life::never: return "never seen";
    case Life::moves: return "alive";
    case Life::stands: return "silent";
    case Life::left: return "left";
    case Life::dead: return "dead";
  }
  return "?";
}

Colour colour_of(Life life) {
  switch (life) {
    case Life::moves: return Colour::good;
    case Life::stands:
    case Life::dead: return Colour::bad;
    case Life::never:
    case Life::left: break;
  }
  return Colour::faint;
}

struct HostSeen {
  const HostConfig* host{nullptr};
  Life life{Life::never};
  std::vector<std::string> guests;  // that it has, by name
};

struct DomainSeen {
  const DomainConfig* domain{nullptr};
  std::vector<HostSeen> hosts;
  std::vector<std::string> homeless;  // wanted running, and no living host has them
  const HostConfig* decider{nullptr};
  LockVersion lock;

  std::size_t alive() const {
    return static_cast<std::size_t>(std::count_if(
        hosts.begin(), hosts.end(), [](const HostSeen& one) { return one.life == Life::moves; }));
  }
  std::size_t guests() const {
    std::size_t count = 0;
    for (const auto& host : hosts) count += host.guests.size();
    return count;
  }
};

struct Cluster {
  Config config;  // the pointers lead into it
  std::vector<DomainSeen> domains;
};

using Boots = std::map<HostId, std::pair<Incarnation, Sequence>>;

Boots boots_of(const disk::Survey& survey) {
  Boots boots;
  for (const auto& [view, slot] : survey.slots)
    if (slot) boots[HostId{static_cast<std::uint16_t>(view.cell.index)}] = {view.incarnation,
                                                                          view.sequence};
  return boots;
}

// The hosts whose heartbeat goes on while this looks; it stops as soon as all that are up have.
std::set<HostId> moving(const disk::VolumeFile& volume, const disk::Survey& first) {
  const auto before = boots_of(first);
  std::set<HostId> waited, moved;
  for (const auto& [view, slot] : first.slots)
    if (slot && (slot->state == SlotState::up || slot->state == SlotState::joining))
      waited.insert(HostId{static_cast<std::uint16_t>(view.cell.index)});
  volume_admin::watch_for(std::chrono::milliseconds{volume.geometry().t_f_ms}, [&] {
    for (const auto& [host, now] : boots_of(disk::survey_hosts(volume)))
      if (const auto old = before.find(host); old == before.end() || old->second != now)
        moved.insert(host);
    return std::includes(moved.begin(), moved.end(), waited.begin(), waited.end());
  });
  return moved;
}

struct Record {
  HostId host;
  const GuestEntry* entry{nullptr};
};
using Records = std::map<GuestId, Record>;

// The entry that knows a guest best (core/model/board.hpp, GuestFacts::newest): of the highest
// generation, but for what was refused, or is on its way to a host. Two domains that have had the
// guest count for themselves: there it is who has it now, else who has told of it last.
Records records_of(const disk::Survey& survey, const Config& config,
                   const std::function<bool(const Record&)>& has_it) {
  const auto take = [](Records& records, const Record& one, const auto& rank) {
    auto& best = records[one.entry->guest];
    if (best.entry == nullptr || rank(best) < rank(one)) best = one;
  };
  std::map<DomainId, Records> domains;
  for (const auto& [view, table] : survey.tables) {
    if (!table) continue;
    const HostId host{static_cast<std::uint16_t>(view.cell.index)};
    const auto* known = config.find_host(host);
    auto& theirs = domains[known == nullptr ? DomainId{} : known->domain];
    for (const auto& guest : table->guests)
      take(theirs, {host, &guest}, [](const Record& record) {
        const auto& one = *record.entry;
        const bool there = !core::never_held(one) && one.phase != GuestPhase::claimed_incoming;
        return std::tuple(there, core::recorded_by(one), core::is_active(one.phase),
                          !core::is_tombstone(one));
      });
  }
  Records records;
  for (const auto& [domain, theirs] : domains)
    for (const auto& [guest, record] : theirs)
      take(records, record,
           [&](const Record& one) { return std::tuple(has_it(one), one.entry->since); });
  return records;
}

std::set<std::pair<HostId, Incarnation>> dead_boots(const disk::Survey& survey) {
  std::set<std::pair<HostId, Incarnation>> dead;
  for (const auto& [view, decision] : survey.decisions)
    if (decision)
      for (const auto& verdict : decision->verdicts)
        dead.emplace(verdict.host, verdict.incarnation);
  return dead;
}

Result<Cluster> look() {
  auto config = load_config(kDefaultConfigFile);
  if (!config) return failure(config.error().message);
  Cluster cluster{std::move(config).value(), {}};
  const auto opened = open_volume({}, disk::Access::read_only);
  if (!opened) return failure(opened.error().message);
  const auto& volume = *opened.value().volume;
  const auto survey = disk::survey(volume);
  const auto moved = moving(volume, survey);
  const auto dead = dead_boots(survey);
  const auto locks = locks_of(volume.geometry(), survey);
  const auto boots = boots_of(survey);
  const auto has_it = [&](const Record& one) {
    const auto boot = boots.find(one.host);
    return moved.contains(one.host) && boot != boots.end() &&
           boot->second.first == one.entry->holder && core::is_active(one.entry->phase);
  };
  const auto records = records_of(survey, cluster.config, has_it);
  std::map<HostId, Life> lives;
  for (const auto& [view, slot] : survey.slots) {
    const HostId host{static_cast<std::uint16_t>(view.cell.index)};
    lives[host] = moved.contains(host)                     ? Life::moves
                  : dead.contains({host, view.incarnation}) ? Life::dead
                  : slot && slot->state == SlotState::left  ? Life::left
                                                            : Life::stands;
  }
  for (const auto& domain : cluster.config.domains) {
    DomainSeen seen;
    seen.domain = &domain;
    if (const auto lock = locks.find(domain.id); lock != locks.end()) {
      const auto owner = lock->second.highest.value.owner.host;
      seen.lock = lock->second.highest.decided;
      if (!lock->second.released && moved.contains(owner))
        seen.decider = cluster.config.find_host(owner);
    }
    for (const auto* host : cluster.config.members(domain.id)) {
      HostSeen one;
      one.host = host;
      if (const auto life = lives.find(host->id); life != lives.end()) one.life = life->second;
      for (const auto& [guest, record] : records) {
        if (record.host != host->id || record.entry->xml.empty()) continue;
        if (has_it(record))
          one.guests.push_back(record.entry->name);
        else if (record.entry->wanted == Wanted::running)
          seen.homeless.push_back(record.entry->name);
      }
      std::sort(one.guests.begin(), one.guests.end());
      seen.hosts.push_back(std::move(one));
    }
    std::sort(seen.homeless.begin(), seen.homeless.end());
    cluster.domains.push_back(std::move(seen));
  }
  return Result<Cluster>(std::move(cluster));
}

json::object domain_json(const DomainSeen& seen) {
  return {{"name", seen.domain->name},
          {"id", seen.domain->id.value},
          {"hosts", seen.hosts.size()},
          {"alive", seen.alive()},
          {"decider", seen.decider == nullptr ? json::value() : json::value(seen.decider->name)},
          {"lock_version", seen.lock.value},
          {"guests", seen.guests()},
          {"without_host", json::value_from(seen.homeless)}};
}

TextCell number(std::size_t value) { return {std::to_string(value), Colour::none, true}; }

void print_domains(const Cluster& cluster, const Paint& paint) {
  TextTable table({"DOMAIN", "HOSTS", "ALIVE", "DECIDER", "LOCK", "GUESTS", "WITHOUT A HOST"});
  for (const auto& seen : cluster.domains) {
    const bool all = seen.alive() == seen.hosts.size();
    table.add({{seen.domain->name},
               number(seen.hosts.size()),
               {std::to_string(seen.alive()), all ? Colour::good : Colour::bad, true},
               seen.decider == nullptr ? TextCell{"nobody", Colour::bad}
                                       : TextCell{seen.decider->name},
               number(seen.lock.value),
               number(seen.guests()),
               seen.homeless.empty()
                   ? TextCell{"-"}
                   : TextCell{printable(joined(seen.homeless, " ")), Colour::bad}});
  }
  std::cout << table.print(paint);
}

void print_members(const Cluster& cluster, const Paint& paint) {
  TextTable table({"HOST", "DOMAIN", "STATE", "GUESTS"});
  for (const auto& seen : cluster.domains)
    for (const auto& host : seen.hosts)
      table.add({{host.host->name},
                 {seen.domain->name},
                 {life_text(host.life), colour_of(host.life)},
                 {host.guests.empty() ? "-" : printable(joined(host.guests, " "))}});
  std::cout << "\n" << table.print(paint);
}

int list(bool as_json) {
  const auto cluster = look();
  if (!cluster) return fail(kFailed, cluster.error().message);
  if (as_json) {
    json::array all;
    for (const auto& seen : cluster.value().domains) all.push_back(domain_json(seen));
    std::cout << all << "\n";
  } else {
    print_domains(cluster.value(), Paint(stdout_takes_colours()));
  }
  return kDone;
}

}  // namespace

int show_all_domains(bool as_json) {
  const auto cluster = look();
  if (!cluster) return fail(kFailed, cluster.error().message);
  if (!as_json) {
    const Paint paint(stdout_takes_colours());
    print_domains(cluster.value(), paint);
    print_members(cluster.value(), paint);
    return kDone;
  }
  json::array domains;
  for (const auto& seen : cluster.value().domains) {
    auto one = domain_json(seen);
    json::array hosts;
    for (const auto& host : seen.hosts)
      hosts.push_back(json::object{{"name", host.host->name},
                                   {"id", host.host->id.value},
                                   {"state", life_text(host.life)},
                                   {"guests", json::value_from(host.guests)}});
    one["hosts"] = std::move(hosts);
    domains.push_back(std::move(one));
  }
  std::cout << json::object{{"domains", std::move(domains)}} << "\n";
  return kDone;
}

void add_domain_commands(CLI::App& app, int& exit_code) {
  auto* domain = app.add_subcommand("domain", "The cluster's detection domains");
  domain->require_subcommand(1);
  auto* all = domain->add_subcommand("list", "Every domain: its hosts, who decides, its guests");
  const auto as_json = std::make_shared<bool>(false);
  add_json_flag(*all, *as_json);
  all->callback([&exit_code, as_json] { exit_code = list(*as_json); });
}

}  // namespace wardom::ctl
