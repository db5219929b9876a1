// This host's DRBD resources, as far as Wardom is to run them.
#include <algorithm>
#include <filesystem>

#include "libha/adapters/drbd/config.hpp"
#include "libha/adapters/drbd/status.hpp"
#include "libha/admin/doctor/checks.hpp"
#include "libha/admin/doctor/probes.hpp"

namespace wardom::doctor {
namespace {

void judge_resource(const Setup& setup, const api::DrbdConfig& resource, CheckResult& result) {
  const auto where = "resource " + resource.name;
  const bool is_wardoms = drbd::has_wardoms_handler(resource);
  for (const auto& fault : resource.faults)
    if (is_wardoms)
      result.fail(where, fault.what, fault.remedy);
    else
      result.warn(where, fault.what, "if it is for a protected guest, " + fault.remedy);
  for (const auto& name : resource.hosts)
    if (const auto* host = setup.config.find_host(name);
        is_wardoms && (host == nullptr || host->domain != setup.self.domain))
      result.fail(where, "is on " + name + ", which is no host of this domain",
                  "name its hosts as wardom.toml does, and keep both in one domain");
  if (!resource.limits_resync &&
      (resource.address == setup.self.mgmt || resource.address == setup.self.storage))
    result.warn(where, "may fill a link of the heartbeats with a resync",
                "add `disk { c-max-rate 30M; }` to the resource on both hosts, so that all "
                "resources together stay below half of that link; or give DRBD a link of its own");
}

}  // namespace

DrbdFacts probe_drbd() {
  const auto exists = [](const char* path) {
    std::error_code absent;
    return std::filesystem::exists(path, absent);
  };
  DrbdFacts facts{.has_package = exists(drbd::kProgram)};
  if (!exists("/etc/drbd.conf")) return facts;
  auto config = drbd::read_config(own_name());
  if (config)
    facts.resources = std::move(config).value();
  else
    facts.error = config.error().message;
  const auto options = drbd::read_options();
  const auto running = drbd::read_status();
  for (auto& resource : facts.resources)
    if (const auto& name = resource.name; options && running && options.value().contains(name) &&
                                          running.value().contains(name) &&
                                          !running.value().at(name).status.detached)
      drbd::add_faults(options.value().at(name), resource);
  facts.service_runs = is_running("wardom-drbd");
  facts.own_unit_enabled = exists("/etc/systemd/system/multi-user.target.wants/drbd.service");
  return facts;
}

CheckResult judge_drbd(const Setup& setup, const DrbdFacts& facts) {
  const bool is_used = std::ranges::any_of(facts.resources, drbd::has_wardoms_handler);
  if (!facts.has_package && is_used)
    return failed("", "DRBD's resources call a fence handler that is not installed",
                  "install the package wardom-drbd");
  if (!facts.has_package) return skipped("wardom-drbd is not installed");
  if (!facts.error.empty()) return failed("", facts.error, "correct the file that it names");
  if (facts.resources.empty()) return skipped("no DRBD resource is on this host");
  CheckResult result{counted(facts.resources.size(), "DRBD resource")};
  // One with another handler belongs to another manager.
  for (const auto& resource : facts.resources)
    if (resource.handler.empty() || drbd::has_wardoms_handler(resource) ||
        resource.handler.contains("wardom"))
      judge_resource(setup, resource, result);
  if (is_used && !facts.service_runs)
    result.fail("", "wardom-drbd does not run", "run `systemctl enable --now wardom-drbd`",
                "drbd-unwatched"_problem);
  if (is_used && facts.own_unit_enabled)
    result.warn("", "drbd.service would take resources down before their guests have left",
                "run `systemctl disable drbd`; Wardom brings its guests' resources up and down");
  return result;
}

}  // namespace wardom::doctor
