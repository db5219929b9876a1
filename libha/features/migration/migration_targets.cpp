#include "libha/features/migration/migration_targets.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/migration/planner.hpp"
#include "libha/features/migration/tls_views.hpp"

namespace wardom::daemon {
namespace {

using core::Obstacle;

preflight::Finding placement_finding(const core::Exclusion& no, const GuestEntry& guest,
                                     const std::string& host, bool overridden) {
  const auto why = host + " " + no.text;
  const auto change = std::string(overridden ? "migrate it again, or " : "") +
                      "lift that rule with `wardomctl guest set " + guest.name;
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
    case Obstacle::devices:
      return {"devices", why, "`wardomctl device list " + host + "` shows who uses them"};
    case Obstacle::avoided:
      return {"avoided", guest.name + " is to avoid " + host, change + " --avoid none`"};
    case Obstacle::apart:
    case Obstacle::zone:
      return {"apart", why + ", from which it is to stay apart", change + " --apart none`"};
    case Obstacle::label:
      return {"label", why, change + " --label none`"};
    case Obstacle::suspended:
      return {"suspended", why, "`wardomctl guest check " + guest.name + "` says why"};
    case Obstacle::replica:
      return {
          "no-current-copy", why,
          "wait until `wardomctl status` shows that both copies of " + guest.name + " are in sync"};
    case Obstacle::disks:
    case Obstacle::tried:
    case Obstacle::need:
    case Obstacle::link_down:
      break;
  }
  return {"need", why, "provide that there, or choose another host"};
}

preflight::Finding finding_of(const Sight& sight, const core::Exclusion& no,
                              const GuestEntry& guest, bool overridden = false) {
  using enum core::Exclusion::Reason;
  const auto name = Names(sight.config, sight.loop.member()).host_text(no.host);
  const auto why = "`wardomctl why " + name + "`";
  switch (no.reason) {
    case unknown_host:
      return {"target-unknown", name + " is no host of this domain", "`wardomctl host list`"};
    case maintenance:
      return {"target-maintenance", name + " is in maintenance",
              "`wardomctl host maintenance off " + name + "`, or choose another host"};
    case down:
      return {"target-down", name + " is " + core::to_text(no.state),
              why + ", or choose another host"};
    case link_down:
      return {"link-down",
              name + " is " + core::to_text(no.state) + ", and migrations use that link",
              "repair the link (" + why + "), or set `link_fallback = true` in [migration]"};
    case certificates: {
      const auto problem = tls_obstacle(sight, no.host).value_or(wire::ShownProblem{});
      return {"certificates", problem.what, problem.remedy};
    }
    case not_in_directory:
      return {kTargetUnready,
              name + " is not in the domain lock's directory yet, and takes no guests",
              "`wardomctl status` says what it waits for; or choose another host"};
    case unready:
      return {kTargetUnready,
              name + " takes no guests now: its libvirt or its state volume does not answer, or " +
                  "it is stopping",
              "see `wardomctl status`, or choose another host"};
    case evacuating:
    case ill:
      return {"target-ill", name + (no.reason == ill ? " is ill" : " is being evacuated"),
              "choose another host, or see `wardomctl health " + name + "`"};
    case kept_for_restart:
      return {"target-full", name + " has the only room for a guest that is being restarted",
              "wait until that guest runs, or name a host"};
    case placement:
      break;
  }
  return placement_finding(no, guest, name, overridden);
}

// With what only this daemon knows: the certificates, and which disks are copied.
core::TargetPlan ask_planner(const Sight& sight, GuestEntry guest,
                             const preflight::GuestFacts& facts, const MigrationAsk& ask,
                             std::size_t most) {
  const auto& member = sight.loop.member();
  std::erase_if(guest.needs,
                [&](const auto& one) { return std::ranges::contains(facts.copied_needs, one); });
  core::TargetQuery query{guest, sight.self.id, ask.cause, ask.to, most, !facts.copy_disks.empty()};
  for (const HostId host : member.evidence().members())
    if (tls_obstacle(sight, host)) query.without_certificates.push_back(host);
  return member.plan_migration(std::move(query), sight.loop.now().at);
}

}  // namespace

RankedTargets rank_targets(const Sight& sight, const GuestEntry& guest,
                           const preflight::GuestFacts& facts, std::size_t most) {
  const Names names(sight.config, sight.loop.member());
  const auto plan = ask_planner(sight, guest, facts, {guest.guest}, most);
  RankedTargets ranked{{}, plan.targets.empty() ? "" : plan.why, {}};
  for (const HostId host : plan.targets) ranked.targets.push_back({host, names.host_text(host)});
  for (const auto& no : plan.excluded)
    ranked.excluded.push_back({names.host_text(no.host), finding_of(sight, no, guest)});
  return ranked;
}

preflight::Findings judge_target(const Sight& sight, GuestEntry guest,
                                 const preflight::GuestFacts& facts, const MigrationAsk& ask) {
  // The record is of its next boot, and a host tells what it has only now and then.
  std::erase_if(guest.needs, preflight::is_asked_of_target);
  const auto plan = ask_planner(sight, guest, facts, ask, 1);
  preflight::Findings findings;
  for (const auto& no : plan.excluded) findings.refusals.push_back(finding_of(sight, no, guest));
  for (const auto& no : plan.remarks)
    findings.remarks.push_back(finding_of(sight, no, guest, true));
  return findings;
}

preflight::Target libvirt_of(const Sight& sight, HostId host, bool named) {
  const auto& there = *sight.config.find_host(host);
  const Link link = sight.loop.member().migration_link(host, sight.loop.now().at);
  return {there.name, sight.config.migration->uri_of(there, link), named};
}

preflight::GuestQuestion question_about(const Sight& sight, const GuestEntry& guest) {
  const auto* seen = sight.loop.member().seen_here(guest.guest);
  return {guest.guest, guest.name, guest.needs, seen == nullptr ? 0 : seen->process.pid};
}

}  // namespace wardom::daemon
