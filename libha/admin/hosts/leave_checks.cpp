#include "libha/admin/hosts/leave_checks.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <pugixml.hpp>
#include <string_view>

#include "libha/adapters/cluster/pacemaker/values.hpp"
#include "libha/admin/remote/failure.hpp"
#include "libha/admin/remote/request.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::host_admin {
namespace {

// Of `ceph health --format json`.
struct CephHealth {
  boost::json::object checks;  // that fail, by name
};
BOOST_DESCRIBE_STRUCT(CephHealth, (), (checks))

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

Outcome<void> check_guests_migrate(LocalDomain& domain, const HostConfig& host) {
  if (!domain.config().migration) {
    BOOST_OUTCOME_TRY(const auto status, LocalDomain::status());
    for (const auto& guest : status.guests)
      if (guest.owner == host.name && guest.wanted == Wanted::running)
        return stop(kRefused, "wardom.toml has no [migration], so " + guest.name +
                                  " cannot leave " + host.name +
                                  " live; add that table, or --restart");
  }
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

const char* what_guests_notice(bool restart) {
  return restart ? "Guests that cannot migrate are restarted." : "Guests keep running.";
}

Outcome<std::string> why_ceph_needs(LocalDomain& domain, const HostConfig& host) {
  BOOST_OUTCOME_TRY(
      const auto daemons,
      domain.attempt(host, {"sh", "-c", "grep -qsxE 'ceph-(mon|osd)' /proc/[0-9]*/comm"}));
  if (daemons.code != 0) return std::string();
  std::string said;
  for (const auto& user : {domain.config().ceph.value_or(Config::Ceph{}).user, {"admin"}}) {
    BOOST_OUTCOME_TRY(const auto ran,
                      domain.attempt(host, {"sh", "-c", R"(timeout 60 ceph "$@" || exit 1)", "sh",
                                            "--id", user, "health", "--format", "json"}));
    const auto health = mapping::read<CephHealth>(remote::parse_message(ran.out));
    said = ran.err;
    if (!health) continue;
    for (const std::string check : {"MON_DOWN", "OSD_DOWN", "PG_AVAILABILITY", "PG_DEGRADED"})
      if (health.value().checks.contains(check))
        return "Ceph cannot spare it, since it reports " + check + "; see `ceph health detail`";
    return std::string();
  }
  return stop(kRefused, host.name + " is a Ceph node, and `ceph health` gives no answer there: " +
                            remote::last_words(said) + "; make that command work for root");
}

}  // namespace wardom::host_admin
