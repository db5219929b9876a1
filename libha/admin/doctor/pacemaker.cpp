// Pacemaker's properties, and its timeouts for fence_wardom and Guest against the slowest proof.
#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <cerrno>
#include <cstring>
#include <map>
#include <tuple>

#include "libha/adapters/cluster/pacemaker/values.hpp"
#include "libha/admin/doctor/checks.hpp"
#include "libha/admin/import/cib.hpp"
#include "libha/admin/import/import_checks.hpp"

namespace wardom::doctor {
namespace {

using std::chrono::seconds;

// Between the slowest proof and power_timeout, and between that and the fencer's timeouts.
constexpr seconds kAdvisedFencingMargin{15};

std::string seconds_text(seconds time) { return std::to_string(time.count()) + " s"; }

seconds timeout_or(const CibFacts::Value& written, seconds otherwise) {
  const auto time = written ? pacemaker::duration_of(*written) : std::nullopt;
  return time && time->count() > 0 ? std::chrono::floor<seconds>(*time) : otherwise;
}

CibFacts::Value parameter_of(const ctl::CibIndex& cib, const pugi::xml_node& primitive,
                             std::string_view name) {
  for (const auto& owner : {primitive, cib.agent_of(primitive)})
    for (const auto& one : cib.parameters_of(owner))
      if (one.name == name) return one.value;
  return std::nullopt;
}

// Pacemaker 3.0.2 has renamed stonith-* to fencing-*, and prefers the new names.
CibFacts::Value fencing_property(const ctl::CibIndex& cib, const std::string& name) {
  const auto renamed = cib.property("fencing-" + name);
  return renamed ? renamed : cib.property("stonith-" + name);
}

void judge_device(const CibFacts::FenceDevice& device, seconds cluster_timeout, seconds proof,
                  CheckResult& result) {
  const auto power = timeout_or(device.power_timeout, pacemaker::kDefaultPowerTimeout);
  const auto advised_power = power > proof ? power : proof + kAdvisedFencingMargin;
  const auto advised = std::to_string((advised_power + kAdvisedFencingMargin).count()) + "s";
  const auto remedy = "`pcs stonith update " + device.id +
                      " power_timeout=" + std::to_string(advised_power.count()) +
                      " pcmk_reboot_timeout=" + advised + " pcmk_off_timeout=" + advised + "`";
  const auto too_short = ", but a proof may take D + L_late = " + seconds_text(proof);
  const auto fencer = std::min(timeout_or(device.reboot_timeout, cluster_timeout),
                               timeout_or(device.off_timeout, cluster_timeout));
  const auto gives_up = "Pacemaker gives a fencing " + seconds_text(fencer);
  if (power <= proof)
    result.fail(device.id, "power_timeout is " + seconds_text(power) + too_short, remedy);
  if (fencer <= proof)
    result.fail(device.id, gives_up + too_short, remedy);
  else if (fencer <= power)
    result.warn(device.id, gives_up + ", no more than its power_timeout of " + seconds_text(power),
                remedy);
}

// Resources with the same fault share a finding.
void judge_guests(const CibFacts& cib, seconds proof, CheckResult& result) {
  std::map<std::tuple<std::string, std::string, Outcome>, std::vector<std::string>> ids_by_fault;
  for (const auto& guest : cib.guests) {
    if (const auto fault = ctl::check_start_timeout(guest.start_timeout, {proof}))
      ids_by_fault[{fault->cause(), fault->remedy(), Outcome::failed}].push_back(guest.id);
    if (const auto fault = ctl::check_stop_timeout(guest.stop_timeout))
      ids_by_fault[{fault->cause(), fault->remedy(), Outcome::warning}].push_back(guest.id);
  }
  for (const auto& [fault, ids] : ids_by_fault) {
    const auto& [what, remedy, severity] = fault;
    result.findings.push_back({severity, listed(ids), what, remedy});
  }
}

// The quorum device has no vote without the state volume, while the guests' own disks may work.
void judge_quorum_policy(const CibFacts& cib, CheckResult& result) {
  const auto policy = boost::to_lower_copy(cib.no_quorum_policy.value_or("stop"));
  if (cib.guests.empty() || policy == "freeze" || policy == "ignore") return;
  result.warn(
      "",
      "no-quorum-policy is " + policy +
          ": if a host is down while the state volume is away or held, the others can "
          "lose quorum, and Pacemaker then stops their guests",
      "`pcs property set no-quorum-policy=freeze`, unless another resource needs " + policy);
}

CheckResult judge_cib(const CibFacts& cib, seconds proof, bool is_quorum_device) {
  if (cib.devices.empty() && cib.guests.empty())
    return skipped("Pacemaker has no fence_wardom device and no Guest resource");
  if (proof.count() == 0)
    return skipped("the time of the slowest proof is not known without the state volume");
  CheckResult result{"the timeouts of " + counted(cib.devices.size(), "fence device") + " and " +
                     counted(cib.guests.size(), "guest") +
                     " exceed D + L_late = " + seconds_text(proof)};
  for (const auto& device : cib.devices)
    judge_device(device, timeout_or(cib.fencing_timeout, pacemaker::kDefaultFencingTimeout), proof,
                 result);
  judge_guests(cib, proof, result);
  if (is_quorum_device) judge_quorum_policy(cib, result);
  if (pacemaker::is_true(cib.maintenance_mode.value_or("false")))
    result.warn("", "Pacemaker is in maintenance mode, so it recovers no guest",
                "if `wardomctl host replace` was interrupted, run it again; otherwise `pcs "
                "property set maintenance-mode=false` when the work is done");
  if (!pacemaker::is_true(cib.fencing_enabled.value_or("true")))
    result.warn("", "fencing is disabled in Pacemaker", "`pcs property set stonith-enabled=true`");
  else if (cib.devices.empty() && cib.other_devices == 0)
    result.fail("", "Pacemaker has no fence device, so it recovers no guest",
                "`pcs stonith create wardom fence_wardom`");
  return result;
}

}  // namespace

Result<CibFacts> cib_facts(const std::string& cib) {
  pugi::xml_document document;
  if (const auto loaded = ctl::load_cib(document, cib); !loaded) return loaded.error();
  const auto configuration = document.child("cib").child("configuration");
  const ctl::CibIndex index(configuration);
  CibFacts facts;
  facts.fencing_enabled = fencing_property(index, "enabled");
  facts.fencing_timeout = fencing_property(index, "timeout");
  facts.no_quorum_policy = index.property("no-quorum-policy");
  facts.maintenance_mode = index.property("maintenance-mode");
  ctl::each_below(configuration.child("resources"), [&](const pugi::xml_node& node) {
    if (std::string_view(node.name()) != "primitive") return;
    const auto agent = index.agent_of(node);
    const auto is = [&](const char* key, std::string_view value) {
      return value == agent.attribute(key).value();
    };
    const std::string id = node.attribute("id").value();
    if (is("class", "stonith") && is("type", "fence_wardom"))
      facts.devices.push_back({id, parameter_of(index, node, "power_timeout"),
                               parameter_of(index, node, "pcmk_reboot_timeout"),
                               parameter_of(index, node, "pcmk_off_timeout")});
    else if (is("class", "stonith"))
      ++facts.other_devices;
    else if (is("provider", "wardom") && is("type", "Guest"))
      facts.guests.push_back({id, index.timeout_of(node, "start"), index.timeout_of(node, "stop")});
  });
  return facts;
}

CheckResult judge_pacemaker(const proc::Ran& query, bool pacemaker_runs, const DaemonView& daemon,
                            seconds slowest_proof) {
  const std::string remedy = "see `crm_mon -1` and `journalctl -u pacemaker`";
  if (query.code == 0) {
    // cibadmin's warnings come first.
    const auto cib =
        cib_facts(query.said.substr(std::min(query.said.find("<cib"), query.said.size())));
    if (!cib) return failed("", "Pacemaker's CIB cannot be read: " + cib.error().message, remedy);
    return judge_cib(cib.value(), slowest_proof, daemon.is_quorum_device);
  }
  if (pacemaker_runs)
    return failed("",
                  "Pacemaker runs, but `cibadmin --query` " +
                      (query.timed_out ? "does not answer"
                       : query.start_error != 0
                           ? std::string("cannot be run: ") + std::strerror(query.start_error)
                           : "fails: " + query.said.substr(0, query.said.find('\n'))),
                  remedy);
  auto result = skipped(query.start_error == ENOENT ? "Pacemaker is not installed"
                                                    : "Pacemaker does not run on this host");
  if (daemon.pacemaker_guests > 0)
    result.warn(
        "", result.summary + ", but manages " + counted(daemon.pacemaker_guests, "guest"),
        "`systemctl start pacemaker`, or hand them to Wardom with `wardomctl guest protect`");
  return result;
}

}  // namespace wardom::doctor
