#include "libha/features/guests/needs/drbd_disks.hpp"

#include <algorithm>
#include <iterator>

#include "libha/adapters/drbd/config.hpp"
#include "libha/adapters/drbd/published.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::needs {
namespace {

bool is_drbd_device(const std::string& path) { return path.starts_with("/dev/drbd"); }

}  // namespace

bool DrbdDisks::take(const std::string& path, const std::string& resolved) {
  if (!is_drbd_device(path) && !is_drbd_device(resolved)) return false;
  if (!published_) published_ = drbd::published(site_.drbd_file);
  const auto was_recorded = [&](const api::DrbdResource& one) {
    return std::ranges::contains(recorded_, need::make(need::kDrbd, one.config.name));
  };
  const auto* resource = drbd::resource_at(*published_, path);
  if (resource == nullptr) resource = drbd::resource_at(*published_, resolved);
  // A guest that is off may be held, and checked, on a host that does not have its resources.
  if (need::has_kind(recorded_, need::kDrbd) &&
      (resource == nullptr ? std::ranges::none_of(*published_, was_recorded)
                           : !is_on_recorded_hosts(resource->config)))
    return keeps_recorded_ = true;
  if (resource == nullptr ||
      (!drbd::has_wardoms_handler(resource->config) && !was_recorded(*resource)))
    return false;
  if (!std::ranges::contains(resources_, resource->config.name)) add(resource->config);
  return true;
}

bool DrbdDisks::is_on_recorded_hosts(const api::DrbdConfig& resource) const {
  return std::ranges::all_of(need::names(recorded_, need::kReplicaHost), [&](const auto& id) {
    const auto member = std::ranges::find(
        site_.members, id, [](const auto& one) { return std::to_string(one.second.value); });
    return member == site_.members.end() || std::ranges::contains(resource.hosts, member->first);
  });
}

void DrbdDisks::add(const api::DrbdConfig& resource) {
  const auto fault = [&](const std::string& why, const std::string& fix) {
    faults_.push_back({need::make(need::kDrbd, resource.name),
                       "DRBD resource " + resource.name + " " + why, fix, "block",
                       "domain/devices/disk"});
  };
  resources_.push_back(resource.name);
  for (const auto& one : resource.faults) fault(one.what, one.remedy);
  auto hosts = resource.hosts;
  std::ranges::sort(hosts);
  if (hosts_.empty()) hosts_ = hosts;
  if (hosts != hosts_)
    fault("is on other hosts than " + resources_.front(),
          "keep all disks of a guest on the same two hosts");
  for (const auto& host : hosts)
    if (!site_.members.empty() && !site_.members.contains(host))
      fault("is on " + host + ", which is no host of this domain",
            "name its hosts as wardom.toml does, and keep both in one domain");
}

std::string DrbdDisks::remedy_for(const std::string& path, std::string how_to_share) const {
  if (!is_drbd_device(path)) return how_to_share;
  const auto* resource = published_ ? drbd::resource_at(*published_, path) : nullptr;
  if (resource == nullptr)
    return "if Wardom is to promote it, name a whole DRBD device of this host, and install "
           "wardom-drbd on both hosts, which reads DRBD's files every 10 s; otherwise " +
           how_to_share;
  if (!resource->config.handler.empty()) return how_to_share;
  std::vector<std::string> remedies;
  remedies.reserve(resource->config.faults.size());
  for (const auto& fault : resource->config.faults) remedies.push_back(fault.remedy);
  return joined(remedies, "; ");
}

need::Needs DrbdDisks::needs() const {
  need::Needs found;
  if (keeps_recorded_)
    std::ranges::copy_if(recorded_, std::back_inserter(found), [](const std::string& one) {
      return one.starts_with(need::kDrbd) || one.starts_with(need::kReplicaHost);
    });
  for (const auto& name : resources_) found.push_back(need::make(need::kDrbd, name));
  for (const auto& host : hosts_)
    if (const auto member = site_.members.find(host); member != site_.members.end())
      found.push_back(need::make(need::kReplicaHost, std::to_string(member->second.value)));
  return found;
}

std::vector<Finding> DrbdDisks::remarks() const {
  if (resources_.empty()) return {};
  return {{"drbd",
           "its disks are on DRBD (" + joined(resources_) + "), so it runs only on " +
               joined(hosts_, " or ") + ", and only where they are current",
           "Wardom promotes and demotes them; `wardomctl status` shows their replication"}};
}

}  // namespace wardom::needs
