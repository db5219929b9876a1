#include "libha/features/status/site/problems.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/core/base/host_names.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/no_lease.hpp"

namespace wardom::site {
namespace {

constexpr std::size_t kMostNamedGuests = 8;

bool has_daemon(const HostSeen& host) {
  return host.state == HostState::alive || host.state == HostState::maintenance;
}

class DomainProblems {
 public:
  DomainProblems(const DomainSeen& domain, const Config& config)
      : domain_(domain), config_(config) {}

  std::vector<Problem> find(const Geometry& geometry) && {
    const bool any_lives = std::ranges::any_of(domain_.hosts, lives, &HostSeen::state);
    if (domain_.config->id.value > geometry.domains) {
      add(Severity::critical, "the state volume has no room for this domain's id",
          "move to a larger volume: `wardomctl volume move`");
      return std::move(list_);
    }
    if (!any_lives) add_no_living_host();
    if (any_lives) add_decision();
    for (std::size_t i = 0; i < domain_.hosts.size(); ++i) {
      const auto& host = domain_.hosts[i];
      if (host.config->id.value > geometry.hosts)
        add(host, Severity::warning, "the state volume has no room for its id",
            "give it a lower id, or move to a larger volume: `wardomctl volume move`");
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
  void add(Severity severity, std::string what, std::string remedy) {
    const auto& name = domain_.config->name;
    list_.push_back({severity, std::move(what), "domain " + name, std::move(remedy), name});
  }
  void add(const HostSeen& host, Severity severity, std::string what, std::string remedy) {
    add(severity, std::move(what), std::move(remedy));
    list_.back().where = host.config->name;
    list_.back().hosts = {host.config->name};
  }

  // Who can say more.
  [[nodiscard]] std::string on_a_member() const {
    if (domain_.decider != nullptr) return " on " + domain_.decider->name;
    const auto found = std::ranges::find_if(domain_.hosts, has_daemon);
    return found == domain_.hosts.end() ? " on a host of its domain" : " on " + found->config->name;
  }

  [[nodiscard]] std::string with_names(const std::string& text) const {
    return core::with_host_names(text, [this](HostId id) {
      const auto* host = config_.find_host(id);
      return host == nullptr ? nullptr : &host->name;
    });
  }

  void add_no_living_host() {
    std::size_t down = 0;
    bool failed = false;
    for (const auto& host : domain_.hosts) {
      failed = failed || host.state == HostState::silent || host.state == HostState::dead;
      for (const auto& guest : host.guests) down += guest.state == GuestState::stopped ? 0 : 1;
    }
    const auto* guardian = config_.find_domain(domain_.config->guardian);
    add(failed || down > 0 ? Severity::critical : Severity::warning,
        "none of its hosts writes a disk heartbeat" +
            (down == 0 ? "" : "; guests without a living host: " + std::to_string(down)),
        "check their power, wardom-keeper there, and their path to the state volume; " +
            (guardian == nullptr ? "it has no guardian, so no other domain starts its guests"
                                 : "domain " + guardian->name +
                                       " starts its guests once all its hosts are proved dead"));
  }

  void add_decision() {
    if (domain_.decider == nullptr)
      add(Severity::critical, "nobody decides, so no guest would be recovered",
          "if this lasts, `wardomctl status`" + on_a_member() + " says why");
    const auto* decision = domain_.decision;
    if (decision == nullptr) return;
    if (decision->disarmed)
      add(Severity::critical,
          "disarmed by " + decision->disarmed->by +
              ": what happens is reported, nothing is acted on",
          "run `wardomctl arm`" + on_a_member() + " when the work is done");
    if (!decision->groups.empty())
      add(Severity::critical,
          "is split into " + std::to_string(decision->groups.size()) +
              " groups; one decides, the others keep their guests and start nothing",
          "look at both networks between the groups; `wardomctl status`" + on_a_member() +
              " names them");
  }

  void add_state(const HostSeen& host) {
    const auto why = "`wardomctl why " + host.config->name + "`" + on_a_member();
    if (host.verdict != nullptr)
      add(host, Severity::critical,
          std::string("dead (proof: ") + core::to_text(host.verdict->proof) + ")",
          "repair it and see that it boots: it rejoins by itself, without its old guests; " + why +
              " has the evidence");
    else if (host.state == HostState::silent)
      add(host, Severity::critical, "silent: its disk heartbeat has stopped, and no verdict stands",
          "look at the host, its BMC and its path to the state volume; " + why +
              " says which proof is missing");
    else if (host.state == HostState::daemon_down)
      add(host, Severity::warning, "daemon-down: its disk heartbeat goes on without wardomd",
          "run `systemctl restart wardomd` there");
    else if (host.state == HostState::never_seen)
      add(host, Severity::warning, "has never written to the state volume",
          "start wardom-keeper and wardomd there, with the same wardom.toml and key");
    else if (const auto& table = host.trace->table().record;
             host.state == HostState::maintenance && table && table->maintenance)
      add(host, Severity::note, "is in maintenance, by " + table->maintenance->by,
          "run `wardomctl host maintenance off " + host.config->name + "`" + on_a_member() +
              " when the work is done");
  }

  void add_cells(const HostSeen& host) {
    const auto add_cell = [&](const auto& cell) {
      if (cell.state == wire::ExtentState::unknown_version)
        add(host, Severity::warning, "writes a format level that this host does not speak",
            "upgrade Wardom on this host");
      else if (!cell.fault.empty())
        add(host, Severity::critical,
            "a cell of the state volume cannot be relied upon: " + cell.fault,
            "run `wardomctl volume check`; nothing is assigned in its domain meanwhile");
      return cell.fault.empty();
    };
    const auto& trace = *host.trace;
    if (add_cell(trace.slot()) && add_cell(trace.ballot()) && add_cell(trace.decision()))
      add_cell(trace.table());
  }

  // One problem for the guests of a host that are down for the same reason.
  void add_guests(const HostSeen& host) {
    std::vector<std::string> unplaced;
    std::vector<std::string> lost;
    for (const auto& [record, state, held] : host.guests) {
      if (state != GuestState::lost && state != GuestState::given_up) continue;
      if (domain_.decision != nullptr &&
          std::ranges::count(domain_.decision->seeks, record->guest) > 0)
        unplaced.push_back(record->name);
      else if (state == GuestState::lost)
        lost.push_back(record->name);
      else
        add_down(
            host, {record->name},
            "down: given up by " + host.config->name +
                (record->reason.empty() ? "" : ": " + with_names(record->reason)),
            "if it does not start by itself, `wardomctl why GUEST`" + on_a_member() + " says why");
    }
    add_down(host, unplaced, "down: no host of the domain can take it",
             "bring up a host that can; `wardomctl why GUEST`" + on_a_member() +
                 " says what is missing");
    add_down(host, lost, "without a living host: the last one was " + host.config->name,
             "Wardom starts guests elsewhere once their host is proved dead, if the domain is "
             "armed; `wardomctl why GUEST`" +
                 on_a_member() + " says what is waited for");
  }

  void add_down(const HostSeen& host, std::vector<std::string> guests, std::string what,
                std::string remedy) {
    if (guests.empty()) return;
    const auto more = guests.size() - std::min(guests.size(), kMostNamedGuests);
    guests.resize(guests.size() - more);
    add(host, Severity::critical, std::move(what), std::move(remedy));
    list_.back().where =
        joined(guests) + (more == 0 ? "" : " and " + std::to_string(more) + " more");
    list_.back().guests = std::move(guests);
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
    if (!mgmt && !storage)
      return add(host, Severity::critical, "isolated: no other host hears it on either network",
                 "look at both its links, and whether it has the same wardom.toml and key");
    add(host, Severity::warning,
        mgmt ? "storage-lost: no other host hears it on the storage network"
             : "mgmt-lost: no other host hears it on the management network",
        "check that link's cable, interface and switch port on " + host.config->name);
  }

  void add_lease(const HostSeen& host) {
    const auto& slot = host.trace->slot().record;
    if (!slot) return;
    if (in_planned_hold(*slot))
      add(host, Severity::critical,
          "has not come back from a planned hold: its guests are unprotected",
          "see `systemctl status wardom-keeper` there");
    else if (slot->state == SlotState::up && slot->w_ms == 0 && !says(*slot, NoLease::idle))
      add(host, Severity::warning, "holds no lease, so its silence proves nothing",
          slot->held != 0
              ? "it holds for a change of the volume, which `wardomctl volume show` names"
              : "if wardom.toml has no [watchdog], add one; else `wardomctl status` there says "
                "why");
  }

  void add_rulings(const HostSeen& host) {
    const auto* decision = domain_.decision;
    if (decision == nullptr) return;
    const auto& name = host.config->name;
    for (const auto& bmc : decision->lying_bmcs)
      if (bmc.host == host.config->id && bmc.lies() &&
          bmc.boot == host.trace->slot().incarnation.number)
        add(host, Severity::warning, "its BMC has read off while it ran, and proves nothing",
            "mend the BMC, then run `wardomctl host trust-bmc " + name + "`" + on_a_member());
    const auto* ruling = decision->health.find(host.config->id);
    const auto& table = host.trace->table().record;
    if (ruling == nullptr || ruling->called < core::HealthState::watch || !table) return;
    add(host, ruling->called == core::HealthState::watch ? Severity::note : Severity::warning,
        std::string("health: ") + core::to_text(ruling->state) +
            (decision->health.in_force ? "" : " (advice)") + ": " + table->gravest_finding,
        "see `wardomctl health " + name + "`" + on_a_member());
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
