#include "libha/admin/hosts/leave_checks.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <pugixml.hpp>
#include <string_view>

#include "libha/adapters/cluster/pacemaker/values.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::host_admin {
namespace {

// The ids of the resources that run a guest on the host. Pacemaker's node id is Corosync's.
Outcome<std::vector<std::string>> guest_resources(LocalDomain& domain, const HostConfig& host) {
  BOOST_OUTCOME_TRY(const auto xml, domain.run(host, {"crm_mon", "--output-as=xml"}));
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size()))
    return stop(kFailed, "`crm_mon` on " + host.name + " gives no XML; see `pcs status`");
  const auto on_host = "/*/resources//resource[node/@id=" + std::to_string(host.id.value) + "]";
  std::vector<std::string> ids;
  for (const auto& found : document.select_nodes(on_host.c_str())) {
    const std::string_view agent = found.node().attribute("resource_agent").value();
    if (agent.ends_with(":wardom:Guest") || agent.ends_with(":VirtualDomain"))
      ids.emplace_back(found.node().attribute("id").value());
  }
  return ids;
}

}  // namespace

bool waits_for_its_host(const api::Guest& guest, bool stops_in_place) {
  return guest.in_maintenance == InMaintenance::wait ||
         (stops_in_place && guest.in_maintenance == InMaintenance::as_ordered &&
          !guest.device_pools.empty());
}

Outcome<void> check_guests_migrate(LocalDomain& domain, const HostConfig& host,
                                   std::optional<bool> stops_in_place) {
  BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
  std::vector<std::string> with_device;
  for (const auto& guest : status.guests) {
    if (guest.owner != host.name || guest.wanted != Wanted::running ||
        guest.in_maintenance == InMaintenance::restart ||
        (stops_in_place && waits_for_its_host(guest, *stops_in_place)))
      continue;
    if (!guest.device_pools.empty())
      with_device.push_back(guest.name);
    else if (!domain.config().migration)
      return stop(kRefused, "wardom.toml has no [migration], so " + guest.name + " cannot leave " +
                                host.name + " live; add that table, or --restart");
  }
  if (!with_device.empty())
    return stop(kRefused, some_names(with_device) + " cannot leave " + host.name +
                              " live, because of a device of a pool; add --restart, or run " +
                              "`wardomctl guest set GUEST --in-maintenance restart`" +
                              (stops_in_place ? " or `wait`" : ""));
  BOOST_OUTCOME_TRY(const bool runs, domain.runs_pacemaker(host));
  if (!runs) return success();
  BOOST_OUTCOME_TRY(const auto ids, guest_resources(domain, host));
  std::vector<std::string> restarted;
  for (const auto& id : ids) {
    // It follows templates, groups and defaults. If none sets it, the exit code varies by release.
    BOOST_OUTCOME_TRY(const auto ran,
                      domain.attempt(host, {"crm_resource", "--resource", id, "--meta",
                                            "--get-parameter", "allow-migrate"}));
    if (!pacemaker::is_true(std::string(input::trim(ran.out)))) restarted.push_back(id);
  }
  if (restarted.empty()) return success();
  return stop(kRefused, "Pacemaker would restart " + some_names(restarted) + " to empty " +
                            host.name + "; run `pcs resource meta " + restarted.front() +
                            " allow-migrate=true` for each, or add --restart");
}

Outcome<std::vector<std::string>> unprotected_guests(const HostConfig& host) {
  BOOST_OUTCOME_TRY(const auto found, LocalDomain::call<api::ListUnprotected>({}));
  if (const auto running = found.running_on(host.name)) return *running;
  return stop(
      kRefused,
      host.name + " does not say whether unprotected guests run there; see `wardomctl status`");
}

std::vector<api::Guest> guests_with_only_copy(const api::Status& status, const std::string& host) {
  auto guests = status.guests;
  std::erase_if(guests, [&](const api::Guest& guest) {
    return !guest.replication || guest.replication->current_on != std::vector{host};
  });
  return guests;
}

std::string why_resync_runs(const api::Status& status, const std::string& host, bool only_to_it) {
  for (const auto& guest : status.guests)
    if (const auto& copies = guest.replication;
        copies && copies->state == api::ReplicationState::catching_up &&
        std::ranges::contains(copies->hosts, host) &&
        !(only_to_it && copies->current_on == std::vector{host}))
      return "a copy of the disks of " + guest.name + " is catching up";
  return {};
}

const char* what_guests_notice(bool restart) {
  return restart ? "Guests that cannot migrate are restarted."
                 : "Protected guests keep running, unless their --in-maintenance says otherwise.";
}

}  // namespace wardom::host_admin
