#include "libha/features/guests/needs/host_check.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "libha/base/proc/logical_volumes.hpp"
#include "libha/base/proc/own_address.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/features/guests/disks/block_identity.hpp"
#include "libha/features/guests/needs/ceph_disks.hpp"
#include "libha/features/guests/needs/inspection.hpp"
#include "libha/features/guests/needs/kernel_facts.hpp"
#include "libha/features/guests/needs/libvirt_facts.hpp"
#include "libha/features/guests/needs/path_probe.hpp"

namespace wardom::needs {
namespace {

// One that is absent may yet come from a hook.
bool has_other_block_device(const Site& site, const std::string& need) {
  if (!need.starts_with(need::kSameDevice)) return false;
  const auto path = need.substr(need.find('=') + 1);
  const auto found = guestdisks::device_identity(path, site.sysfs);
  return found && need != need::make(need::kSameDevice, *found + "=" + path);
}

class HostLook {
 public:
  explicit HostLook(const Site& site, LibvirtAnswers libvirt = {})
      : site_(site), libvirt_(std::move(libvirt)), probe_(site) {}

  bool lacks(const std::string& need) {
    const auto name = need.substr(need.find(':') + 1);
    if (libvirt_.lacking.contains(need) || has_other_block_device(site_, need)) return true;
    if (const auto bridge = libvirt_.bridges.find(need); bridge != libvirt_.bridges.end())
      return !interface_works(site_, bridge->second);
    if (const auto path = libvirt_.paths.find(need); path != libvirt_.paths.end())
      return lacks_volume(path->second);
    if (need.starts_with(need::kInterface)) return !interface_works(site_, name);
    if (need.starts_with(need::kAddress)) return !proc::can_listen_on(name);
    if (need.starts_with(need::kHostCpu)) return !are_online(site_, "cpu", name);
    if (need.starts_with(need::kNumaNode)) return !are_online(site_, "node", name);
    if (const auto device = need::host_device(need))
      return model_of(site_, device->name) != device->model;
    if (const auto colon = name.find(':'); need.starts_with(need::kMounted))
      return lacks_mount(name.substr(colon + 1), name.substr(0, colon));
    if (!name.starts_with('/')) return false;
    if (need.starts_with(need::kShared)) return lacks_mount(name);
    if (need.starts_with(need::kNewState))
      return probe_.look(std::filesystem::path(name).parent_path()).is_missing();
    // The hook activates it.
    if (need.starts_with(need::kDevice) && proc::logical_volume_at(name, site_.lvm_root))
      return false;
    // A block device may come with its guest, unless need::kDevice says otherwise.
    const bool file = need.starts_with(need::kDisk) && !name.starts_with("/dev/");
    return (file || need.starts_with(need::kDevice) || need.starts_with(need::kState) ||
            need.starts_with(need::kPath)) &&
           probe_.look(name).is_missing();
  }

 private:
  // `type`: a mount of that type will do as well, but for the host's root.
  bool lacks_mount(const std::string& path, const std::string& type = {}) {
    const auto facts = probe_.look(path);
    if (facts.presence == Presence::no_answer) return true;
    if (!type.empty() && facts.mount.type == type && facts.mount.point != "/") return false;
    return !facts.mount.is_shared() && !probe_.is_declared_mount(path, facts) &&
           !probe_.is_exported(facts);
  }

  bool lacks_volume(const std::string& path) {
    const auto facts = probe_.look(path);
    return facts.is_missing() || (!facts.mount.is_shared() && !probe_.is_declared(path, facts) &&
                                  !probe_.is_exported(facts));
  }

  const Site& site_;
  LibvirtAnswers libvirt_;
  PathProbe probe_;
};

bool is_waived(const GuestEntry& guest, const std::string& id) {
  return std::ranges::contains(guest.waived, id);
}

// All that the XML names, for a guest whose needs do not fit its record.
need::Needs needs_beyond_record(const GuestEntry& guest, const guestxml::Bindings& bindings) {
  auto all = bindings.guest.needs;
  all.insert(all.end(), bindings.needs.begin(), bindings.needs.end());
  const auto things = guestxml::host_local_things(guest.xml, {});
  if (!things || !need::has_kind(guest.needs, need::kChecked)) return all;
  for (const auto& thing : things.value()) {
    if (thing.severity != guestxml::Severity::blocking || is_waived(guest, thing.name) ||
        std::ranges::contains(guest.needs, need::make(need::kAccepted, thing.name)))
      continue;
    if (thing.kind == guestxml::LocalKind::secret || thing.kind == guestxml::LocalKind::pool_volume)
      all.push_back(thing.name);
    else if (!thing.path.empty())
      all.push_back(need::make(need::kPath, thing.path));
  }
  return all;
}

bool is_missed_in_silence(const std::string& need) {
  return need.starts_with(need::kShared) || need.starts_with(need::kMounted) ||
         need.starts_with(need::kState) || need.starts_with(need::kSameDevice);
}

// A guest that Wardom recovers has run, and so has its state, unless a check has seen that there is
// none yet: a TPM or UEFI that was added for the next boot.
need::Needs needs_before_start(const GuestEntry& guest) {
  need::Needs vital;
  for (const auto& one : guest.needs)
    if (is_missed_in_silence(one)) vital.push_back(one);
  const auto things = guestxml::host_local_things(guest.xml, {});
  if (guest.manager != Manager::wardom || !things) return vital;
  for (const auto& thing : things.value()) {
    const bool state =
        thing.kind == guestxml::LocalKind::vtpm || thing.kind == guestxml::LocalKind::nvram;
    if (!state || thing.path.empty() || is_waived(guest, thing.name)) continue;
    const auto unmade = need::make(need::kNewState, thing.path);
    vital.push_back(
        std::ranges::contains(guest.needs, unmade) ? unmade : need::make(need::kState, thing.path));
  }
  return vital;
}

// A device that is absent may yet come from a hook; if not, libvirt fails by itself.
bool has_wrong_device(const Site& site, const std::string& need) {
  const auto device = need::host_device(need);
  return device && device->model != need::kUnseenModel &&
         model_of(site, device->name).value_or(device->model) != device->model;
}

Site for_hook(Site site) {
  site.timeout = std::chrono::milliseconds{1500};  // the hook waits 2 s
  return site;
}

}  // namespace

bool reads_xml(const GuestEntry& guest) {
  return need::has_kind(guest.needs, need::kCpu) || need::has_kind(guest.needs, need::kRest) ||
         need::has_kind(guest.needs, need::kCeph);
}

std::vector<std::string> missing_needs(const Site& site, const std::vector<GuestEntry>& guests) {
  std::map<std::string, std::set<std::string>> told_as;  // by need
  std::vector<Wanted> wanted;
  std::set<std::string> lacking;
  for (const auto& guest : guests) {
    for (const auto& one : guest.needs)
      if (one.starts_with(need::kCeph) && !told_as.contains(one) &&
          lacks_ceph(site, guest.xml, one))
        lacking.insert(one);
    guestxml::Bindings bindings;
    if (need::has_kind(guest.needs, need::kCpu) || need::has_kind(guest.needs, need::kRest))
      if (auto read = guestxml::read_bindings(guest.xml)) bindings = std::move(read).value();
    const auto want = [&](const std::string& need, const std::string& as) {
      // Until a changed definition is checked, its record has the need of the CPU that it had.
      const bool cpu = need.starts_with(need::kCpu);
      if (cpu && !std::ranges::contains(bindings.needs, need)) return;
      if (told_as[need].empty())
        wanted.push_back({need, guest.name, cpu ? bindings.cpu : guestxml::CpuDefinition{}});
      told_as[need].insert(as);
    };
    for (const auto& one : guest.needs) want(one, one);
    if (need::has_kind(guest.needs, need::kRest))
      for (const auto& one : needs_beyond_record(guest, bindings))
        if (!std::ranges::contains(guest.needs, one))
          want(one, need::make(need::kRest, to_uuid(guest.guest)));
  }
  if (wanted.empty()) return {};
  HostLook host(site, ask_needs(site, wanted));
  for (const auto& [need, names] : told_as)
    if (host.lacks(need)) lacking.insert(names.begin(), names.end());
  return fit_missing({lacking.begin(), lacking.end()});
}

std::vector<std::string> fit_missing(std::vector<std::string> missing) {
  std::set<std::string> listed;
  std::erase_if(missing, [&](const std::string& one) {
    return one.size() > kMaxOfferBytes || !listed.insert(one).second;
  });
  std::ranges::stable_partition(missing, [](const std::string& one) {
    return !one.starts_with(need::kDisk) && !one.starts_with(need::kState);
  });
  missing.resize(std::min(missing.size(), kMaxMissing));
  std::ranges::sort(missing);
  return missing;
}

std::optional<std::string> start_refusal(const Site& site, const GuestEntry& guest, HostId self) {
  if (need::suspended_on(guest.needs, self))
    return "its recovery is suspended: its definition is unsafe on other hosts";
  // Its host has died between a change of the definition and the check of that change.
  auto checked = guest;
  if (need::has_kind(guest.needs, need::kChecked) && !is_checked(guest.needs, guest.xml) &&
      !need::has_kind(guest.needs, need::kSuspended)) {
    const auto report = inspect(site, {guest.xml, guest.waived, guest.needs});
    if (!report) return report.error().message;
    if (const auto& refusals = report.value().refusals; !refusals.empty())
      return "its last change is unsafe: " + refusals.front().id + ": " + refusals.front().why;
    checked.needs = report.value().needs;
  }
  for (const auto& one : checked.needs)
    if (has_wrong_device(site, one)) return "this host " + need::lack_text(one, guest.name);
  HostLook host(site);
  for (const auto& one : needs_before_start(checked))
    if (host.lacks(one)) return "this host " + need::lack_text(one, guest.name);
  return std::nullopt;
}

std::optional<std::string> lacking_state(const Site& site, const GuestEntry& guest) {
  if (!is_checked(guest.needs, guest.xml)) return std::nullopt;
  const auto hurried = for_hook(site);
  HostLook host(hurried);
  for (const auto& one : guest.needs)
    if (is_missed_in_silence(one) && host.lacks(one))
      return "this host " + need::lack_text(one, guest.name) +
             (one.starts_with(need::kSameDevice)
                  ? ""
                  : "; restore that, or run `wardomctl guest protect " + guest.name +
                        "` to do without it");
  return std::nullopt;
}

std::optional<std::string> arrival_refusal(const Site& site, const GuestEntry& guest) {
  const auto hurried = for_hook(site);
  HostLook host(hurried);
  for (const auto& one : guest.needs)
    if ((is_missed_in_silence(one) || one.starts_with(need::kInterface)) && host.lacks(one))
      return "this host " + need::lack_text(one, guest.name);
  return std::nullopt;
}

}  // namespace wardom::needs
