#include "libha/features/status/domain_view.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/features/access/redaction.hpp"
#include "libha/features/domains/site/site_json.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/replication_view.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/status/host_problems.hpp"
#include "libha/features/status/operations.hpp"

namespace wardom::daemon {
namespace {

std::optional<api::DomainHostLoad> shown_load(const Load& load) {
  if (load.memory_total_mib == 0) return std::nullopt;
  const auto used = load.memory_total_mib - std::min(load.memory_free_mib, load.memory_total_mib);
  return api::DomainHostLoad{.cpu_percent = (load.cpu_permille + 5) / 10,
                             .cpus = load.cpus,
                             .memory_percent = (used * 1000 / load.memory_total_mib + 5) / 10,
                             .memory_total_mib = load.memory_total_mib};
}

std::optional<api::MaintenanceOrder> shown_maintenance(const std::optional<Maintenance>& word) {
  if (!word) return std::nullopt;
  return api::MaintenanceOrder{word->on, word->restart, word->since, input::as_utf8(word->by)};
}

// A planned reboot is on record as a recovery too.
std::optional<api::NewestRecovery> newest_recovery(const Sight& sight, const Names& names) {
  const auto all = sight.loop.book().grounded();
  const auto found = std::find_if(all.rbegin(), all.rend(), [](const runtime::Recovery* one) {
    return std::ranges::none_of(one->steps,
                                [](const auto& step) { return step.step == core::Step::planned; });
  });
  if (found == all.rend()) return std::nullopt;
  const auto& recovery = **found;
  return api::NewestRecovery{recovery.id, names.host_name(recovery.victim()), recovery.finished,
                             recovery.steps.size()};
}

std::optional<WallTime> restart_time(const GuestEntry& entry) {
  const bool has_restarted = entry.phase == GuestPhase::holding && !entry.recovery.is_zero() &&
                             !(entry.manager == Manager::pacemaker && entry.failures > 0);
  return has_restarted ? std::optional(entry.since) : std::nullopt;
}

}  // namespace

RenderedDomain DomainView::render(const StatusContext& sight) {
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  const auto hosts = member.hosts(now);
  keep_guests(sight);
  keep_loads(sight, hosts);
  const auto guests = guest_list(sight);
  auto found = domain_problems(sight);
  RenderedDomain rendered;
  for (auto& problem : found) rendered.problems.push_back(rated(sight, std::move(problem)));
  std::ranges::stable_sort(rendered.problems, {}, &site::Problem::severity);
  rendered.hold =
      std::ranges::contains(rendered.problems, ("volume-held"_problem).name, &site::Problem::id);
  api::DomainFields fields{.cluster = sight.config.cluster.name,
                           .domain = sight.config.find_domain(sight.self.domain)->name,
                           .self = sight.self.name,
                           .decider = names.host_name(member.lock(now).decider),
                           .lock_version = member.version(),
                           .level = member.level().value,
                           .armed = !member.disarmed().has_value(),
                           .disarmed = disarmed_object(member),
                           .hold = rendered.hold,
                           .volume_read = member.ready(),
                           .split_groups = split_groups(names, member),
                           .tolerate = sight.config.placement.policy.tolerate,
                           .tolerated = sight.tolerated,
                           .migrations = migrations_,
                           .recovery = newest_recovery(sight, names),
                           .hosts = host_list(sight, hosts),
                           .spare_hosts = spare_hosts(sight),
                           .operations = all_operations(sight, to_run_)};
  for (const auto& problem : rendered.problems)
    fields.problems.push_back(site::rated_problem(problem));
  rendered.fields = site::serialized_fields(fields) + guests;
  return rendered;
}

void DomainView::keep_guests(const Sight& sight) {
  const auto& member = sight.loop.member();
  if (std::exchange(board_revision_, member.board_revision()) == board_revision_) return;
  const Names names(sight.config, member);
  guests_.clear();
  guest_counts_.clear();
  to_run_.clear();
  migrations_.clear();
  for (auto& view : guests_by_name(sight)) {
    auto& entry = view.entry;
    std::string().swap(entry.xml);
    const api::DomainGuest guest{
        .name = input::as_utf8(entry.name),
        .uuid = entry.guest,
        .owner = names.host_name(other_domain_of(sight, view) == nullptr ? view.owner : kNoHost),
        .wanted = entry.wanted,
        .manager = entry.manager,
        .memory_mib = entry.memory_kib / 1024,
        .vcpus = entry.vcpus,
        .restarted_ms = restart_time(entry),
        .replication = replication_of(names, view)};
    if (entry.hand_over && view.owner != kNoHost) {
      const bool arrives = entry.phase == GuestPhase::claimed_incoming;
      migrations_.push_back({.guest = guest.name,
                             .uuid = guest.uuid,
                             .from = names.host_name(arrives ? entry.hand_over->other : view.owner),
                             .to = names.host_name(arrives ? view.owner : entry.hand_over->other)});
    }
    auto head = boost::json::serialize(mapping::write(guest));
    head.erase(head.rfind(api::word_of(guest.state)));
    ++guest_counts_[view.owner];
    if (entry.wanted == Wanted::running) ++to_run_[view.owner];
    guests_.push_back({std::move(view), std::move(head)});
  }
}

void DomainView::keep_loads(const Sight& sight, const std::vector<core::HostView>& hosts) {
  const auto now = sight.loop.now().at;
  if (loads_read_ && now - *loads_read_ < kShownLoadInterval) return;
  loads_read_ = now;
  loads_.clear();
  for (const auto& host : hosts) {
    const auto& seen = sight.loop.member().evidence().of(host.host);
    if (host.host == sight.self.id && seen.disk.slot && host.disk)
      loads_[host.host] = seen.disk.slot->load;
    else if (seen.beats.newest && (host.mgmt || host.storage))
      loads_[host.host] = seen.beats.newest->load;
  }
}

// As a field that follows others.
std::string DomainView::guest_list(const Sight& sight) {
  using api::GuestState;
  std::string list = "," + site::serialized_key(&api::LiveDomain::guests) + "[";
  list.reserve(guests_.empty() ? 0 : guests_.size() * (guests_.front().head.size() + 32));
  for (auto& guest : guests_) {
    auto& view = guest.view;
    if (view.recorded_on == sight.self.id) {
      const auto* seen = sight.loop.member().seen_here(view.entry.guest);
      view.running = seen == nullptr ? core::Running::unknown : seen->running;
    }
    auto state = guest_state(sight, view);
    if (state == GuestState::incoming) state = GuestState::migrating;
    guest.down = view.entry.wanted == Wanted::running && state != GuestState::running &&
                 state != GuestState::migrating && state != GuestState::unknown;
    list.append(&guest == &guests_.front() ? "" : ",").append(guest.head);
    list.append(api::word_of(state));
    if (const auto condition = guest_condition(sight, view, state))
      list.append("\",")
          .append(site::serialized_key(&api::DomainGuest::condition))
          .append("\"")
          .append(api::word_of(*condition));
    list.append("\"}");
  }
  list += "]";
  return list;
}

std::vector<api::DomainHost> DomainView::host_list(const Sight& sight,
                                                   const std::vector<core::HostView>& hosts) const {
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  const auto link = [](bool up) { return up ? api::LinkState::up : api::LinkState::down; };
  auto health = health_by_host(sight);
  std::vector<api::DomainHost> list;
  for (const auto& view : hosts) {
    const auto state = view.judged.state;
    const bool well = state == core::HostState::alive || state == core::HostState::maintenance;
    const auto load = loads_.find(view.host);
    const auto guests = guest_counts_.find(view.host);
    const bool heard = load != loads_.end() && (view.mgmt || view.storage);
    list.push_back({.name = names.host_text(view.host),
                    .id = view.host,
                    .state = state,
                    .because = well ? "" : names.in_text(view.judged.because()),
                    .links = {link(view.mgmt), link(view.storage)},
                    .disk = view.disk ? api::DiskState::ok : api::DiskState::silent,
                    .power = power_word(power_of(sight, view)),
                    .health = health[view.host].state,
                    .health_in_force = health[view.host].in_force,
                    .maintenance = shown_maintenance(member.maintenance(view.host)),
                    .load = heard ? shown_load(load->second) : std::nullopt,
                    .guests = guests == guest_counts_.end() ? 0 : guests->second});
  }
  return list;
}

// A problem of a guest that is down is critical. The console has pages only for protected guests.
site::Problem DomainView::rated(const Sight& sight, wire::ShownProblem problem) const {
  std::erase_if(problem.guests, [&](const std::string& name) {
    const auto guest = std::ranges::lower_bound(
        guests_, std::string_view(name), {},
        [](const KeptGuest& one) { return std::string_view(one.view.entry.name); });
    if (guest == guests_.end() || guest->view.entry.name != name) return true;
    if (guest->down && !problem.is_note()) problem.severity = site::Severity::critical;
    return false;
  });
  problem.what = without_secrets(problem.what);
  problem.remedy = without_secrets(problem.remedy);
  return {std::move(problem), sight.config.find_domain(sight.self.domain)->name};
}

}  // namespace wardom::daemon
