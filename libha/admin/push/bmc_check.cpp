#include "libha/admin/push/bmc_check.hpp"

#include <algorithm>
#include <tuple>

#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/admin/push/local_host.hpp"
#include "libha/admin/setup/host/bmc.hpp"
#include "libha/core/base/machine_guid.hpp"

namespace wardom::push {
namespace {

auto bmc_settings(const BmcConfig& bmc) {
  return std::tie(bmc.address, bmc.port, bmc.user, bmc.password_file, bmc.cipher_suite,
                  bmc.workarounds, bmc.privilege, bmc.guid, bmc.protocol, bmc.ca_file,
                  bmc.fingerprint, bmc.system);
}

bool bmc_changes(const Config* before, const HostConfig& host,
                 const std::set<std::string>& changed_files) {
  if (!host.bmc) return false;
  const auto* old = before == nullptr ? nullptr : before->find_host(host.id);
  return old == nullptr || !old->bmc || bmc_settings(*old->bmc) != bmc_settings(*host.bmc) ||
         changed_files.contains(host.bmc->password_file) ||
         (host.bmc->protocol == BmcProtocol::redfish && changed_files.contains(host.bmc->ca_file));
}

bool is_skipped(const Exceptions& exceptions, const HostConfig& host) {
  return std::ranges::contains(exceptions.skipped, host.id.value);
}

// From the slots, where wardomd takes them from. That of an added host may be a removed one's.
core::BmcIdentities dmi_uuids_of(const Config* before, const Config& config) {
  core::BmcIdentities identities;
  const auto volume = disk::VolumeFile::open(config.volume.path, disk::Access::read_only, {});
  if (!volume) return identities;
  for (const auto& slot : disk::survey_hosts(volume.value()).slots)
    if (slot.record && config.find_host(slot.view.writer) != nullptr &&
        (before == nullptr || before->find_host(slot.view.writer) != nullptr))
      identities.set_dmi(slot.view.writer, slot.record->dmi_uuid);
  return identities;
}

std::string content_after(const Request& request, const HostPlan& plan, const std::string& path) {
  for (const auto& file : request.payload.files)
    if (file.path == path && std::ranges::contains(plan.writes, path)) return file.content;
  return content_of(path).value_or("");
}

}  // namespace

std::vector<const HostConfig*> bmcs_to_read(const Config* before, const Config& after,
                                            const HostConfig& self, const Exceptions& exceptions,
                                            const std::set<std::string>& changed_files) {
  std::vector<const HostConfig*> members;
  for (const auto& host : after.hosts)
    if (host.domain == self.domain) members.push_back(&host);
  std::ranges::rotate(members, std::ranges::find(members, self.id, &HostConfig::id));
  std::vector<const HostConfig*> hosts;
  for (const auto* host : members) {
    if (host->id == self.id) continue;
    if (bmc_changes(before, *host, changed_files)) hosts.push_back(host);
    if (!is_skipped(exceptions, *host)) break;
  }
  return hosts;
}

void judge_bmc(const Config& config, const HostConfig& host, bool runs,
               const setup::BmcReading& reading, core::BmcIdentities identities, HostPlan& plan) {
  if (!host.bmc) return;
  const auto bmc = "the BMC of " + host.name + " (" + host.bmc->address + ")";
  const std::string unchecked = "; `config push --no-bmc-check` pushes all the same";
  if (!reading.error.empty() && !runs)
    return plan.notes.push_back(bmc + " cannot be read: " + reading.error);
  if (!reading.error.empty())
    return plan.refusals.push_back(bmc + " cannot be read: " + reading.error +
                                   "; correct its settings or the password file, which " +
                                   "--replace-files brings from the pushing host" + unchecked);
  const auto guid = parse_bits(reading.guid).value_or(Bits128{});
  if (host.bmc->guid) identities.set_configured(host.id, *host.bmc->guid);
  identities.set_reported(host.id, guid);
  const auto identity = identities.of(host.id);
  const std::string confirm = "turn on the identify LED through it, and if that is " + host.name +
                              "'s, set guid = \"" + to_uuid(core::smbios_order(guid)) +
                              "\" in its bmc table";
  if (const auto* owner = config.find_host(identity.owner))
    plan.refusals.push_back(bmc + " is that of " + owner->name + "; correct the address");
  else if (runs && !reading.on)
    plan.refusals.push_back(bmc + " reads off while the host runs; correct the address, or " +
                            "give `config push` --skip " + host.name + " if it is down" +
                            unchecked);
  else if (identity.disabled())
    plan.refusals.push_back(bmc + " reports another machine's GUID; correct the address, or " +
                            confirm + unchecked);
  else if (identity.state != core::BmcIdentity::State::verified)
    plan.notes.push_back(bmc + " answers, but cannot be verified to be its own, and a wrong " +
                         "address would power off another machine; check it by the identify LED");
}

void try_bmcs(const Request& request, const Config* before, const Config& config,
              const std::vector<const HostConfig*>& hosts, HostPlan& plan) {
  if (hosts.empty()) return;
  const auto identities = dmi_uuids_of(before, config);
  for (const auto* host : hosts) {
    if (!host->bmc) continue;
    const auto reading =
        setup::read_busy_bmc({.config = request.payload.text,
                              .host = host->name,
                              .password = content_after(request, plan, host->bmc->password_file),
                              .ca = content_after(request, plan, host->bmc->ca_file)});
    judge_bmc(config, *host, !is_skipped(request.exceptions, *host), reading, identities, plan);
  }
}

}  // namespace wardom::push
