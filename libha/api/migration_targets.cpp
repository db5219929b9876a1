#include "libha/api/migration_targets.hpp"

#include <algorithm>
#include <utility>

#include "libha/api/tls_views.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::daemon {
namespace {

using core::Obstacle;

std::optional<Link> usable_link(const Config::Migration& how, const core::HostView& host) {
  const bool mgmt = host.judged.state != core::HostState::mgmt_lost;
  const bool storage = host.judged.state != core::HostState::storage_lost;
  if (how.link == Link::mgmt ? mgmt : storage) return how.link;
  if (!how.link_fallback) return std::nullopt;
  return mgmt ? Link::mgmt : Link::storage;
}

// What rules a host out, whatever the guest.
std::optional<preflight::Finding> state_obstacle(const Sight& sight, const core::HostView& host) {
  using enum core::HostState;
  const auto& member = sight.loop.member();
  const auto name = Names(sight.config, member).host_text(host.host);
  const auto state = host.judged.state;
  const auto why = "`wardomctl why " + name + "`";
  if (const auto& record = member.maintenance(host.host); record && record->on)
    return {{"target-maintenance", name + " is in maintenance",
             "`wardomctl host maintenance off " + name + "`, or choose another host"}};
  if (state != alive && state != mgmt_lost && state != storage_lost)
    return {
        {"target-down", name + " is " + core::to_text(state), why + ", or choose another host"}};
  if (!usable_link(*sight.config.migration, host))
    return {{"link-down", name + " is " + core::to_text(state) + ", and migrations use that link",
             "repair the link (" + why + "), or set `link_fallback = true` in [migration]"}};
  if (const auto problem = tls_obstacle(sight, host.host))
    return {{"certificates", problem->what, problem->remedy}};
  return std::nullopt;
}

preflight::Finding unready(const core::Member& member, HostId host, const std::string& name) {
  if (const auto& directory = member.lock_word().value.directory;
      !directory.empty() && std::ranges::find(directory, host, &Proposer::host) == directory.end())
    return {kTargetUnready,
            name + " is not in the domain lock's directory yet, and takes no guests",
            "`wardomctl status` says what it waits for; or choose another host"};
  return {kTargetUnready,
          name +
              " takes no guests now: its libvirt or its state volume does not answer, or it "
              "is stopping",
          "see `wardomctl status`, or choose another host"};
}

preflight::Finding rejection_finding(const core::Rejection& no, const GuestEntry& guest,
                                     const std::string& host) {
  const auto why = host + " " + core::to_text(no, core::seeker_of(guest, guest));
  const auto set = "`wardomctl guest set " + guest.name;
  switch (no.obstacle) {
    case Obstacle::memory:
      return {
          "target-full",
          why + " free for guests, and it needs " +
              std::to_string(core::need_mib(guest.memory_kib)) + " MiB",
          "make room there, or choose another host; `memory_reserve` and `memory_overcommit` in "
          "[placement] say how full a host may be"};
    case Obstacle::huge_pages:
      return {"huge-pages", why + ", which is too few",
              "reserve more there, or choose another host"};
    case Obstacle::avoided:
      return {"avoided", guest.name + " is to avoid " + host,
              "change that with " + set + " --avoid`"};
    case Obstacle::apart:
      return {"apart", why + ", from which it is to stay apart",
              "change that with " + set + " --apart`"};
    case Obstacle::label:
      return {"label", why, "change that with " + set + " --label`"};
    case Obstacle::suspended:
      return {"suspended", why, "`wardomctl guest check " + guest.name + "` says why"};
    case Obstacle::disks:
    case Obstacle::tried:
    case Obstacle::need:
    case Obstacle::link_down:
      break;
  }
  return {"need", why, "provide that there, or choose another host"};
}

void drop_copied_needs(GuestEntry& guest, const preflight::GuestFacts& facts) {
  std::erase_if(guest.needs,
                [&](const auto& one) { return std::ranges::count(facts.copied_needs, one) != 0; });
}

// So that the planner names the next obstacle. False: there is none after this one.
bool lift(const core::Rejection& no, GuestEntry& guest) {
  const auto erase = [&](auto& list) {
    list.erase(list.begin() + static_cast<std::ptrdiff_t>(no.detail));
    return true;
  };
  switch (no.obstacle) {
    case Obstacle::avoided:
      return std::erase(guest.rules.avoid, no.host) != 0;
    case Obstacle::label:
      return erase(guest.rules.labels);
    case Obstacle::apart:
      return erase(guest.rules.apart);
    case Obstacle::need:
    case Obstacle::link_down:
      return erase(guest.needs);
    case Obstacle::suspended:
      return std::erase_if(guest.needs,
                           [](const auto& one) { return one.starts_with(need::kSuspended); }) != 0;
    case Obstacle::disks:
    case Obstacle::tried:
    case Obstacle::memory:
    case Obstacle::huge_pages:
      break;
  }
  return false;
}

// These bind the planner, and not a person who names the host.
bool is_placement_rule(Obstacle obstacle) {
  return obstacle == Obstacle::avoided || obstacle == Obstacle::apart ||
         obstacle == Obstacle::label;
}

// A suspension is about the next boot, and a missing carrier does not stop libvirt.
bool only_warns(Obstacle obstacle, core::MigrationCause cause) {
  return cause == core::MigrationCause::pacemaker ||
         (is_placement_rule(obstacle) && cause != core::MigrationCause::balance) ||
         obstacle == Obstacle::suspended || obstacle == Obstacle::link_down;
}

std::optional<core::HostView> view_of_host(const Sight& sight, HostId host) {
  for (auto& view : sight.loop.member().hosts(sight.loop.now().at))
    if (view.host == host) return view;
  return std::nullopt;
}

}  // namespace

RankedTargets rank_targets(const Sight& sight, GuestEntry guest, const preflight::GuestFacts& facts,
                           std::size_t most) {
  const auto& member = sight.loop.member();
  const auto now = sight.loop.now().at;
  const Names names(sight.config, member);
  drop_copied_needs(guest, facts);
  RankedTargets ranked;
  std::vector<HostId> open;
  guest.rules.avoid.push_back(sight.self.id);
  for (const auto& host : member.hosts(now)) {
    if (host.host == sight.self.id) continue;
    if (auto obstacle = state_obstacle(sight, host)) {
      ranked.excluded.push_back({names.host_text(host.host), std::move(*obstacle)});
      guest.rules.avoid.push_back(host.host);
    } else {
      open.push_back(host.host);
    }
  }
  while (!open.empty()) {
    if (ranked.targets.size() >= most) return ranked;
    const auto place = member.place_for(guest, kNoHost, now);
    for (const auto& no : place.rejected)
      if (const auto name = names.host_text(no.host); std::erase(open, no.host) != 0)
        ranked.excluded.push_back({name, rejection_finding(no, guest, name)});
    if (std::erase(open, place.target) == 0) break;
    if (ranked.targets.empty()) ranked.why_first = place.why;
    ranked.targets.push_back({place.target, names.host_text(place.target)});
    guest.rules.avoid.push_back(place.target);
  }
  for (const HostId host : open)
    ranked.excluded.push_back(
        {names.host_text(host), unready(member, host, names.host_text(host))});
  return ranked;
}

preflight::Findings judge_target(const Sight& sight, GuestEntry guest,
                                 const preflight::GuestFacts& facts, const MigrationAsk& ask) {
  const auto& member = sight.loop.member();
  const auto name = Names(sight.config, member).host_text(ask.to);
  const auto host = view_of_host(sight, ask.to);
  if (!host)
    return {{{"target-unknown", name + " is no host of this domain", "`wardomctl host list`"}}, {}};
  if (auto obstacle = state_obstacle(sight, *host)) return {{std::move(*obstacle)}, {}};
  drop_copied_needs(guest, facts);
  // The record is of its next boot, and a host tells what it has only now and then.
  std::erase_if(guest.needs, preflight::is_asked_of_target);
  preflight::Findings findings;
  for (;;) {
    const auto place = member.place_for(guest, ask.to, sight.loop.now().at);
    if (place.target != kNoHost) return findings;
    if (place.rejected.empty()) return {{unready(member, ask.to, name)}, {}};
    const auto& no = place.rejected.front();
    auto finding = rejection_finding(no, guest, name);
    if (is_placement_rule(no.obstacle)) finding.fix = "migrate it again, or " + finding.fix;
    (only_warns(no.obstacle, ask.cause) ? findings.remarks : findings.refusals)
        .push_back(std::move(finding));
    if (!lift(no, guest)) return findings;
  }
}

std::optional<Link> link_to(const Sight& sight, HostId host) {
  const auto view = view_of_host(sight, host);
  return view ? usable_link(*sight.config.migration, *view) : std::nullopt;
}

preflight::Target libvirt_of(const Sight& sight, HostId host, bool named) {
  const auto& how = *sight.config.migration;
  const auto& there = *sight.config.find_host(host);
  return {there.name, how.uri_of(there, link_to(sight, host).value_or(how.link)), named};
}

preflight::GuestQuestion question_about(const Sight& sight, const GuestEntry& guest) {
  const auto* seen = sight.loop.member().seen_here(guest.guest);
  return {guest.guest, guest.name, guest.needs, seen == nullptr ? 0 : seen->process.pid};
}

}  // namespace wardom::daemon
