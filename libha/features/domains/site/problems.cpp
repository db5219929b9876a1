#include "libha/features/domains/site/problems.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/no_lease.hpp"
#include "libha/features/problems/catalogue/speaker.hpp"

namespace wardom::site {
namespace {

bool has_daemon(const HostSeen& host) {
  return host.state == HostState::alive || host.state == HostState::maintenance;
}

const char* verdict_text(core::HealthState state, bool in_force) {
  if (in_force || state < core::HealthState::quarantined) return core::to_text(state);
  return state == core::HealthState::evacuating ? "would be evacuated" : "would be quarantined";
}

class DomainProblems {
 public:
  DomainProblems(const DomainSeen& domain, const Config& config)
      : domain_(domain), config_(config) {}

  std::vector<Problem> find(const Geometry& geometry) && {
    const bool any_lives = std::ranges::any_of(domain_.hosts, lives, &HostSeen::state);
    if (domain_.config->id.value > geometry.domains) {
      add({"volume-too-small"_problem});
      return std::move(list_);
    }
    if (!any_lives) add_no_living_host();
    if (any_lives) add_decision();
    for (std::size_t i = 0; i < domain_.hosts.size(); ++i) {
      const auto& host = domain_.hosts[i];
      if (host.config->id.value > geometry.hosts)
        add(host, "volume-too-small/host"_problem);
      else if (any_lives)
        add_state(host);
      add_cells(host);
      if (any_lives) add_guests(host);
      if (!has_daemon(host)) continue;
      add_links(host, i);
      add_lease(host);
      add_rulings(host);
    }
    return std::move(list_);
  }

 private:
  void add(core::Problem problem) {
    problem.about.domain = domain_.config->id;
    problem.arguments.emplace_back("there", on_a_member());
    list_.push_back({catalogue::Speaker{config_}.show(problem), domain_.config->name});
  }
  void add(const HostSeen& host, core::ProblemId id, std::vector<core::Argument> arguments = {},
           bool note = false) {
    add({id, core::about(host.config->id), std::move(arguments), note});
  }

  // Who can say more.
  [[nodiscard]] std::string on_a_member() const {
    if (domain_.decider != nullptr) return "on " + domain_.decider->name;
    const auto found = std::ranges::find_if(domain_.hosts, has_daemon);
    return found == domain_.hosts.end() ? "on a host of its domain" : "on " + found->config->name;
  }

  void add_no_living_host() {
    std::size_t down = 0;
    bool failed = false;
    for (const auto& host : domain_.hosts) {
      failed = failed || host.state == HostState::silent || host.state == HostState::dead;
      for (const auto& guest : host.guests) down += guest.state == GuestState::stopped ? 0 : 1;
    }
    const auto* guardian = config_.find_domain(domain_.config->guardian);
    add({failed || down > 0 ? "domain-silent"_problem : "domain-silent/idle"_problem,
         {},
         {{"guests_down", down == 0 ? "" : std::to_string(down)},
          {"no_guardian", core::Flag{guardian == nullptr}},
          {"guardian", guardian == nullptr ? "" : guardian->name}}});
  }

  void add_decision() {
    if (domain_.decider == nullptr) add({"no-decider/site"_problem});
    const auto* decision = domain_.decision;
    if (decision == nullptr) return;
    if (decision->disarmed) add({"disarmed/site"_problem, {}, {{"by", decision->disarmed->by}}});
    if (!decision->groups.empty())
      add({"domain-split/site"_problem, {}, {{"groups", decision->groups.size()}}});
  }

  void add_state(const HostSeen& host) {
    if (host.verdict != nullptr)
      add(host, "host-dead/site"_problem, {{"proof", core::to_text(host.verdict->proof)}});
    else if (host.state == HostState::silent)
      add(host, "host-suspect/site"_problem);
    else if (host.state == HostState::daemon_down)
      add(host, "host-daemon-down/site"_problem);
    else if (host.state == HostState::never_seen)
      add(host, "host-unknown/site"_problem);
    else if (const auto& table = host.trace->table().record;
             host.state == HostState::maintenance && table && table->maintenance)
      add(host, "host-in-maintenance"_problem, {{"by", table->maintenance->by}});
  }

  void add_cells(const HostSeen& host) {
    const auto add_cell = [&](const auto& cell) {
      if (cell.state == wire::ExtentState::unknown_version)
        add(host, "older-release/site"_problem);
      else if (!cell.fault.empty())
        add(host, "volume-damaged/site"_problem, {{"cell", cell.fault}});
      return cell.fault.empty();
    };
    const auto& trace = *host.trace;
    if (add_cell(trace.slot()) && add_cell(trace.ballot()) && add_cell(trace.decision()))
      add_cell(trace.table());
  }

  // One problem for the guests of a host that are down for the same reason.
  void add_guests(const HostSeen& host) {
    const std::vector last_host{host.config->id};
    std::vector<std::string> unplaced;
    std::vector<std::string> lost;
    for (const auto& [record, state, held] : host.guests) {
      if (state != GuestState::lost && state != GuestState::given_up) continue;
      if (domain_.decision != nullptr &&
          std::ranges::contains(domain_.decision->seeks, record->guest))
        unplaced.push_back(record->name);
      else if (state == GuestState::lost)
        lost.push_back(record->name);
      else
        add({"guest-lost/site-given-up"_problem,
             {last_host, {record->name}},
             {{"reason", core::Phrase{record->reason}}}});
    }
    if (!unplaced.empty()) add({"guest-fits-nowhere/site"_problem, {last_host, unplaced}});
    if (!lost.empty()) add({"guest-lost/site"_problem, {last_host, lost}});
  }

  void add_links(const HostSeen& host, std::size_t index) {
    bool others = false;
    bool mgmt = false;
    bool storage = false;
    for (const auto& other : domain_.hosts) {
      const auto& slot = other.trace->slot().record;
      if (&other == &host || !has_daemon(other) || !slot) continue;
      others = true;
      mgmt = mgmt || slot->sees_mgmt.test(index);
      storage = storage || slot->sees_storage.test(index);
    }
    if (!others || (mgmt && storage)) return;
    if (!mgmt && !storage) return add(host, "host-isolated/site"_problem);
    add(host, "link-down/site"_problem,
        {{"state", mgmt ? "storage-lost" : "mgmt-lost"},
         {"network", mgmt ? "storage" : "management"}});
  }

  void add_lease(const HostSeen& host) {
    const auto& slot = host.trace->slot().record;
    if (!slot) return;
    if (in_planned_hold(*slot))
      add(host, "hold-not-ended/site"_problem);
    else if (slot->state == SlotState::up && slot->w_ms == 0 && !says(*slot, NoLease::idle))
      add(host, slot->held != 0 ? "no-lease/held"_problem : "no-lease"_problem);
  }

  void add_rulings(const HostSeen& host) {
    const auto* decision = domain_.decision;
    if (decision == nullptr) return;
    for (const auto& bmc : decision->lying_bmcs)
      if (bmc.host == host.config->id && bmc.lies() &&
          bmc.boot == host.trace->slot().incarnation.number)
        add(host, "bmc-distrusted/site"_problem);
    const auto* ruling = decision->health.find(host.config->id);
    const auto& table = host.trace->table().record;
    if (ruling == nullptr || ruling->called < core::HealthState::watch || !table) return;
    add(host, "host-unhealthy/site"_problem,
        {{"verdict", verdict_text(ruling->state, decision->health.in_force)},
         {"why", table->gravest_finding}},
        ruling->called == core::HealthState::watch);
  }

  const DomainSeen& domain_;
  const Config& config_;
  std::vector<Problem> list_;
};

}  // namespace

std::vector<Problem> problems_of(const DomainSeen& domain, const Config& config,
                                 const Geometry& geometry) {
  return DomainProblems(domain, config).find(geometry);
}

}  // namespace wardom::site
