#include "libha/features/status/views.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "libha/api/policy/syntax.hpp"
#include "libha/core/member/down_guests.hpp"
#include "libha/core/model/device_needs.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/guest_rules.hpp"
#include "libha/features/guests/replication_view.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/features/proof_text.hpp"
#include "libha/features/request_parts.hpp"
#include "libha/features/status/foresight.hpp"
#include "libha/features/status/host_problems.hpp"
#include "libha/features/status/operations.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/features/status/problems.hpp"
#include "libha/features/migration/tls_views.hpp"
#include "libha/features/problems/catalogue/wording.hpp"
#include "libha/core/base/host_names.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::daemon {
namespace {

using api::GuestState;

double seconds(std::uint32_t ms) { return ms / 1000.0; }

api::Profile profile_object(const Sight& sight) {
  const auto& geometry = sight.geometry;
  if (geometry.t_f_ms == 0) return {};
  const auto in_s = [](Duration time) { return static_cast<double>(whole_ms(time)) / 1000.0; };
  const auto& timing = sight.config.timing;
  const auto after_lease = delay_after_lease(sight, sight.self.id);
  const auto d = lease_silence(std::chrono::milliseconds{geometry.t_f_ms},
                               std::chrono::milliseconds{geometry.w_ms});
  return {.t_f_s = seconds(geometry.t_f_ms),
          .w_s = seconds(geometry.w_ms),
          .d_s = in_s(d),
          .l_late_s = seconds(geometry.l_late_ms),
          .after_lease_s = in_s(after_lease),
          .restart = api::RestartTimes{in_s(timing.suspect_after), in_s(power_off_wait(timing)),
                                       in_s(d + after_lease)}};
}

// No guest is known, and there may be some.
bool guests_unknown(const core::Member& member) {
  return !member.ready() && member.protected_guests().empty();
}
constexpr const char* kGuestsUnknown =
    "the state volume cannot be read here, so the protected guests are not known; `wardomctl "
    "status` says why";

GuestState state_of(core::Running running) {
  switch (running) {
    case core::Running::yes: return GuestState::running;
    case core::Running::no: return GuestState::stopped;
    case core::Running::paused: return GuestState::paused;
    case core::Running::io_error: return GuestState::paused_ioerror;
    case core::Running::crashed: return GuestState::crashed;
    case core::Running::unknown: break;
  }
  return GuestState::unknown;
}

api::Guest recorded_guest(const Sight& sight, const GuestEntry& entry) {
  const auto response_to = [&](Failure kind) {
    return core::response_to(kind, entry, sight.config.guests.failures);
  };
  return {.name = entry.name,
          .uuid = entry.guest,
          .generation = entry.generation,
          .manager = entry.manager,
          .priority = entry.priority,
          .wanted = entry.wanted,
          .isolation = entry.isolation.value_or(sight.config.isolation.response),
          .isolation_from = entry.isolation ? "guest" : "wardom.toml",
          .failures = entry.manager == Manager::wardom ? entry.failures : std::uint16_t{0},
          .on_crash = response_to(Failure::crash),
          .on_io_error = response_to(Failure::io_error),
          .on_shutdown = response_to(Failure::shutdown),
          .device_pools = need::device_pools_of(entry.needs),
          .other_devices = need::other_devices_of(entry.needs),
          .in_maintenance = entry.tagged.get(kInMaintenance)};
}

api::Guest guest_object(const Sight& sight, const Names& names, const core::GuestView& view) {
  auto guest = recorded_guest(sight, view.entry);
  guest.state = guest_state(sight, view);
  guest.condition = guest_condition(sight, view, guest.state);
  guest.replication = replication_of(names, view);
  if (const auto* domain = other_domain_of(sight, view))
    guest.domain = domain->name;
  else
    guest.owner = names.host_name(view.owner);
  return guest;
}

std::optional<std::int64_t> ms_of(const std::optional<Duration>& time) {
  return time ? std::optional(whole_ms(*time)) : std::nullopt;
}

std::optional<std::string> unless_empty(std::string text) {
  return text.empty() ? std::nullopt : std::optional(std::move(text));
}

api::Host host_object(const Sight& sight, const Names& names, const core::HostView& view,
                      const core::HealthView& health) {
  const auto now = sight.loop.now().at;
  const auto grew = sight.loop.member().evidence().of(view.host).disk.timer_zero;
  const auto gap = [&](Link link) {
    return ms_of(sight.loop.pace().longest_gap(view.host, link, now));
  };
  const auto link = [](bool heard) { return heard ? api::LinkState::up : api::LinkState::down; };
  api::Host host{.name = names.host_text(view.host),
                 .id = view.host,
                 .state = view.judged.state,
                 .because = names.in_text(view.judged.because()),
                 .links = {link(view.mgmt), link(view.storage)},
                 .disk = view.disk ? api::DiskState::ok : api::DiskState::silent,
                 .can_fence_storage = view.fenceable,
                 .storage_fence = view.fence,
                 .power = power_word(power_of(sight, view)),
                 .last_seen_ms = ms_of(view.since_life),
                 .slot_age_ms = ms_of(grew ? std::optional{now - *grew} : std::nullopt),
                 .longest_gap_ms = {gap(Link::mgmt), gap(Link::storage)},
                 .health = health.state,
                 .health_in_force = health.in_force};
  if (!view.incarnation.is_none()) host.incarnation = to_text(view.incarnation);
  if (view.speaks) host.newest_level = view.speaks->newest.value;
  if (const auto guard = sight.pacemaker ? sight.pacemaker->guard(view.host) : std::nullopt)
    host.guard = guard->runs ? api::GuardState::started : api::GuardState::stopped;
  return host;
}

std::optional<api::QuorumDevice> quorum_object(const Names& names, const core::Member& member) {
  const auto view = member.quorum_vote();
  if (!view.set_up) return std::nullopt;
  return api::QuorumDevice{
      .casts = view.casts,
      .lock_version = view.casts ? view.version : LockVersion{},
      .ring = std::to_string(view.ring.node) + "." + std::to_string(view.ring.sequence),
      .why = names.in_text(view.why)};
}

api::RefusedInput refusals_of(const runtime::Refusals& refusals) {
  api::RefusedInput refused{.ring_messages = refusals.ring_messages, .cells = refusals.cells};
  for (std::size_t i = 0; i < refusals.beats.size(); ++i)
    refused.beats[wire::to_text(static_cast<wire::BeatError>(i))] = refusals.beats[i];
  return refused;
}

std::vector<std::string> unprotected(const StatusContext& sight) {
  std::set<std::string> names;
  for (const auto& [host, guests] : sight.unplaced) names.insert(guests.begin(), guests.end());
  return {names.begin(), names.end()};
}

std::optional<api::VolumeOutage> volume_outage(const core::Member& member, Instant now) {
  const auto limit = member.outage_limit(now);
  if (!limit || member.lease() != LeaseState::held) return std::nullopt;
  return api::VolumeOutage{ms_of(limit->longest)};
}

std::optional<std::int64_t> on_grants_ms(const core::Member& member, Instant now) {
  const auto since = member.on_grants_since();
  return since ? std::optional(whole_ms(now - *since)) : std::nullopt;
}

}  // namespace

std::optional<api::Power> power_word(core::Power power) {
  if (power == core::Power::unknown) return std::nullopt;
  return power == core::Power::on ? api::Power::on : api::Power::off;
}

std::vector<std::vector<std::string>> split_groups(const Names& names, const core::Member& member) {
  std::vector<std::vector<std::string>> groups;
  for (const auto& group : member.split_groups()) groups.push_back(names.host_names(group));
  return groups;
}

std::optional<unsigned> spare_hosts(const StatusContext& sight) {
  return sight.foresight == nullptr ? std::nullopt : sight.foresight->spare_hosts();
}

std::optional<api::Disarmed> disarmed_object(const core::Member& member) {
  const auto off = member.disarmed();
  if (!off) return std::nullopt;
  api::Disarmed disarmed{.by = off->by, .since_ms = off->since, .shutdown = off->is_shutdown()};
  if (off->left != off->left.zero()) disarmed.left_ms = off->left.count();
  return disarmed;
}

// The core names some host of that domain in place of the owner.
GuestState guest_state(const Sight& sight, const core::GuestView& view) {
  if (other_domain_of(sight, view) != nullptr) return GuestState::unknown;
  const auto& entry = view.entry;
  const bool held = entry.phase == GuestPhase::holding && !entry.parting &&
                    view.owner != kNoHost && !holder_has_rebooted(sight, view);
  auto word = state_known_here(sight, view);
  if (held && sight.overview != nullptr)
    if (const auto state = sight.overview->run_state(sight, view))
      word = *state == wire::RunState::hung ? GuestState::hung : state_of(running_of(*state));
  if (word == GuestState::running && sight.loop.member().is_silent(view.owner, sight.loop.now().at))
    return GuestState::unknown;
  // After post-copy's switch only the source's half is paused.
  const bool post_copy = entry.hand_over && entry.hand_over->post_copy != PostCopy::no;
  return post_copy && word == GuestState::paused ? GuestState::migrating : word;
}

std::optional<api::GuestCondition> guest_condition(const Sight& sight, const core::GuestView& view,
                                                   GuestState state) {
  const auto& entry = view.entry;
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  if (other_domain_of(sight, view) != nullptr) return api::GuestCondition::elsewhere;
  const bool has_failed = core::has_failed_under_pacemaker(entry);
  if (state == GuestState::stopped && (entry.wanted == Wanted::running || has_failed))
    return api::GuestCondition::down;
  const bool lacks_daemon = state == GuestState::running &&
                            member.host_state(view.owner, now) == core::HostState::daemon_down;
  if (lacks_daemon || (state == GuestState::unknown && member.is_silent(view.owner, now)))
    return api::GuestCondition::unconfirmed;
  return std::nullopt;
}

GuestState state_known_here(const Sight& sight, const core::GuestView& view) {
  const auto& entry = view.entry;
  const auto unless_lost = [&](GuestState state) {
    return view.owner == kNoHost || holder_has_rebooted(sight, view) ? GuestState::lost : state;
  };
  switch (entry.phase) {
    case GuestPhase::refused: return GuestState::refused;
    case GuestPhase::yielded:
      return entry.wanted == Wanted::stopped ? GuestState::stopped : GuestState::yielded;
    case GuestPhase::assigned: return unless_lost(GuestState::assigned);
    case GuestPhase::claimed: return unless_lost(GuestState::claimed);
    case GuestPhase::starting: return unless_lost(GuestState::starting);
    case GuestPhase::claimed_incoming: return unless_lost(GuestState::incoming);
    case GuestPhase::holding: break;
  }
  if (entry.parting) return unless_lost(GuestState::yielding);
  if (view.owner == sight.self.id) return unless_lost(state_of(view.running));
  return unless_lost(entry.wanted == Wanted::running ? GuestState::running : GuestState::stopped);
}

api::Status status(const StatusContext& sight) {
  const auto now = sight.loop.now();
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  std::vector<api::Guest> guests;
  const auto found = domain_problems(sight);
  std::map<HostId, std::size_t> to_run;
  for (const auto& view : guests_by_name(sight)) {
    guests.push_back(guest_object(sight, names, view));
    if (view.entry.wanted == Wanted::running) ++to_run[view.owner];
  }
  return {.domain = sight.config.find_domain(sight.self.domain)->name,
          .self = sight.self.name,
          .now_ms = now.wall,
          .decider = names.host_name(member.lock(now.at).decider),
          .lock_version = member.version(),
          .level = member.level().value,
          .oldest_level = member.oldest_level().value,
          .split_groups = split_groups(names, member),
          .quorum_device = quorum_object(names, member),
          .armed = !member.disarmed().has_value(),
          .disarmed = disarmed_object(member),
          .on_grants_ms = on_grants_ms(member, now.at),
          .volume_outage = volume_outage(member, now.at),
          .profile = profile_object(sight),
          .volume_read = member.ready(),
          .hosts = host_list(sight),
          .guests = std::move(guests),
          .unprotected = unprotected(sight),
          .tolerate = sight.config.placement.policy.tolerate,
          .tolerated = sight.tolerated,
          .problems = problem_list(found, false),
          .notes = problem_list(found, true),
          .unreported = sight.reports == nullptr
                            ? std::vector<std::string>{}
                            : names.host_names(sight.reports->unreported(member, now.at)),
          .migration_tls = tls_status(sight),
          .volume_write_ms = ms_of(sight.loop.pace().volume_write()),
          .reports_waiting = {sight.reports_waiting.begin(), sight.reports_waiting.end()},
          .refused = refusals_of(sight.loop.refusals()),
          .spare_hosts = spare_hosts(sight),
          .operations = all_operations(sight, to_run)};
}

std::vector<api::Host> host_list(const Sight& sight) {
  const Names names(sight.config, sight.loop.member());
  auto health = health_by_host(sight);
  std::vector<api::Host> hosts;
  for (const auto& view : sight.loop.member().hosts(sight.loop.now().at))
    hosts.push_back(host_object(sight, names, view, health[view.host]));
  return hosts;
}

namespace {

std::optional<api::HostMaintenance> maintenance_object(const Sight& sight, HostId host) {
  const auto& member = sight.loop.member();
  const auto word = member.maintenance(host);
  if (!word) return std::nullopt;
  const Names names(sight.config, member);
  std::vector<api::LeavingGuest> leaving;
  for (const auto& guest : guests_by_name(sight)) {
    const auto& entry = guest.entry;
    const bool here = guest.owner == host;
    const bool on_its_way = guest.last_held_on == host && entry.phase != GuestPhase::holding &&
                            entry.home == Home{host, word->since};
    if (!word->on || entry.wanted != Wanted::running ||
        !(here || on_its_way || guest.arrives_on == host))
      continue;
    const auto stays = here                    ? entry.reason
                       : guest.refusal.empty() ? ""
                                               : "it is down, and refused by " + guest.refusal;
    leaving.push_back({entry.name, entry.manager, names.in_text(stays)});
  }
  return api::HostMaintenance{{word->on, word->restart, word->since, word->by},
                              member.maintenance_is_deferred(host),
                              std::move(leaving)};
}

}  // namespace

Result<api::HostDetails> host_show(const StatusContext& sight, const api::AboutHost& request) {
  const auto& host = request.host;
  const auto now = sight.loop.now();
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  for (const auto& view : member.hosts(now.at)) {
    if (names.host_text(view.host) != host) continue;
    api::HostDetails shown{host_object(sight, names, view, health_by_host(sight)[view.host])};
    for (const auto& boot : member.boots(view.host)) shown.boots.push_back(to_text(boot));
    if (silent(view.judged.state)) shown.proof = names.in_text(proof_text(sight, view, now.at));
    for (const auto& guest : guests_by_name(sight))
      if (guest.owner == view.host)
        shown.guests.push_back(guest.entry.name);
      else if (guest.last_held_on == view.host && member.stop_gives_up_change(guest.entry.guest))
        shown.unrecorded.push_back(guest.entry.name);
    shown.problems = problem_list(domain_problems(sight), false, host);
    shown.maintenance = maintenance_object(sight, view.host);
    if (const auto* alert = sight.pacemaker ? sight.pacemaker->last_fencing(view.host) : nullptr)
      shown.fenced_says_pacemaker = {alert->at, alert->text};
    return shown;
  }
  return unknown_host(host);
}

Result<std::vector<api::ListedGuest>> guest_list(const Sight& sight) {
  if (guests_unknown(sight.loop.member())) return failure(kGuestsUnknown);
  const Names names(sight.config, sight.loop.member());
  std::vector<api::ListedGuest> guests;
  for (const auto& view : guests_by_name(sight)) {
    guests.push_back({guest_object(sight, names, view), view.entry.memory_kib / 1024,
                      view.entry.vcpus, names.in_text(view.entry.reason),
                      names.host_name(view.entry.away.from)});
    for (const HostId id : view.entry.rules.avoid)
      if (const auto* host = sight.config.find_host(id);
          host != nullptr && host->domain != sight.self.domain)
        guests.back().avoids_elsewhere.push_back(host->name);
  }
  return guests;
}

Result<api::GuestDetails> guest_show(const StatusContext& sight, const api::AboutGuest& request) {
  const Names names(sight.config, sight.loop.member());
  const auto view = sight.loop.member().guest_called(request.guest);
  if (!view)
    return guests_unknown(sight.loop.member()) ? Error{kGuestsUnknown} : no_guest(request.guest);
  auto shown = recorded_details(sight, view->entry);
  static_cast<api::Guest&>(shown) = guest_object(sight, names, *view);
  shown.problems = problem_list(domain_problems(sight), false, view->entry.name);
  return shown;
}

api::GuestDetails recorded_details(const Sight& sight, const GuestEntry& entry) {
  const Names names(sight.config, sight.loop.member());
  api::GuestDetails shown{recorded_guest(sight, entry)};
  shown.phase = core::to_text(entry.phase);
  shown.holder = to_text(entry.holder);
  shown.since_ms = entry.since;
  shown.memory_mib = entry.memory_kib / 1024;
  shown.vcpus = entry.vcpus;
  shown.reason = names.in_text(entry.reason);
  shown.waived = entry.waived;
  shown.prefer = names.host_names(entry.rules.prefer);
  shown.avoid = names.host_names(entry.rules.avoid);
  shown.apart = entry.rules.apart;
  shown.soft = entry.rules.apart_soft;
  shown.apart_by = unless_empty(entry.rules.apart_by);
  shown.together = unless_empty(entry.rules.together);
  shown.labels = entry.rules.labels;
  for (const auto& before : entry.after) shown.after.push_back(names.guest(before));
  shown.up_when = api::to_text(entry.up_when);
  shown.up = entry.up;
  if (entry.hang.watches()) shown.alive_when = api::to_text(entry.hang.alive_when);
  shown.on_hang = entry.hang.response;
  shown.max_pause_ms = ms_of(entry.migration.max_pause);
  shown.post_copy = entry.migration.post_copy;
  shown.pinned = entry.pinned;
  shown.storage_fence = entry.storage_fence;
  shown.settings = api::own_settings(entry, directory_of(sight));
  shown.disks_on = names.host_name(core::disk_host(entry));
  shown.home = names.host_name(entry.home.host);
  shown.needs = entry.needs;
  shown.taken_from = names.host_name(entry.away.from);
  shown.xml = entry.xml;
  return shown;
}

// What ocf:wardom:Guest asks every few seconds: from what is known, without a word to libvirt.
api::GuestHere guest_here(const Sight& sight, const api::AboutGuest& request) {
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  api::GuestHere shown{.host = sight.self.name, .recorded = member.ready()};
  if (const auto here = member.guest_here(request.guest)) {
    shown.uuid = here->guest;
    shown.name = here->name;
    shown.here = state_of(here->running);
    const auto* seen = member.seen_here(here->guest);
    shown.out_of_space = seen != nullptr && seen->out_of_space;
    if (here->process.pid > 0) shown.process = {here->process.pid, here->process.start_time};
  } else if (member.hypervisor_answers()) {
    shown.here = GuestState::stopped;
  }
  if (const auto view = member.guest_called(request.guest)) {
    const auto& entry = view->entry;
    shown.uuid = entry.guest;
    shown.name = entry.name;
    shown.owner = names.host_name(view->owner);
    shown.state = state_known_here(sight, *view);
    shown.reason = names.in_text(entry.reason);
    shown.to_adopt = view->owner == sight.self.id && entry.manager == Manager::wardom &&
                     entry.phase == GuestPhase::holding && !entry.parting;
  }
  return shown;
}

// What ocf:wardom:HostGuard asks every few seconds: what is known of this host. Nothing is asked of
// anybody for it.
namespace {

std::vector<api::NfsClientOf> nfs_clients(const Sight& sight) {
  const auto& member = sight.loop.member();
  const auto& evidence = member.evidence();
  const auto& hosts = evidence.members();
  std::vector<api::NfsClientOf> list;
  for (std::size_t step = 0; step < hosts.size(); ++step) {
    const HostId host = hosts[(evidence.index_of(sight.self.id) + step) % hosts.size()];
    const auto& clients = member.nfs_clients(host);
    if (step > 0 && (clients.empty() ||
                     !evidence.of(host).heard(sight.loop.now().at, evidence.timing())))
      continue;
    for (const auto& client : clients)
      list.push_back({Names(sight).host_text(host), client.server, client.port,
                      client.minor_version, client.owner});
    if (step > 0) break;
  }
  return list;
}

}  // namespace

api::HostHere host_here(const Sight& sight) {
  constexpr std::size_t kMostProblems = 8;
  constexpr std::size_t kMostBytes = 300;
  const auto now = sight.loop.now();
  const auto& member = sight.loop.member();
  const Names names(sight);
  std::vector<std::string> problems;
  const auto add = [&](const std::string& what) {
    if (problems.size() < kMostProblems) problems.emplace_back(what.substr(0, kMostBytes));
  };
  for (const auto& problem : member.problems(now.at))
    if (problem.about == core::about(sight.self.id))
      if (const auto shown = names.show(problem); !shown.is_note()) add(shown.what);
  std::vector<std::string> troubles;
  for (const auto& trouble : sight.loop.keeper_troubles())
    if (!trouble.remedy.empty() && troubles.size() < kMostProblems)
      troubles.emplace_back(trouble.what.substr(0, kMostBytes));
  const auto guard = sight.pacemaker == nullptr ? std::nullopt
                                                : sight.pacemaker->guard(sight.self.id);
  std::optional<core::HostState> state;
  for (const auto& view : member.hosts(now.at))
    if (view.host == sight.self.id) state = view.judged.state;
  return {.self = sight.self.name,
          .state = state,
          .keeper = member.uses_volume(),
          .reads_volume = member.reads_volume(now.at),
          .lease = member.lease(),
          .on_grants_ms = on_grants_ms(member, now.at),
          .t_f_ms = sight.geometry.t_f_ms,
          .libvirt = member.hypervisor_answers(),
          .ring = member.evidence().ring_up(),
          .decider = names.host_name(member.lock(now.at).decider),
          .wants_lease = sight.config.watchdog.device.has_value(),
          .guard = guard && guard->runs,
          .health = health_here(sight),
          .nfs_clients = nfs_clients(sight),
          .troubles = std::move(troubles),
          .problems = std::move(problems)};
}

}  // namespace wardom::daemon
