// Asks LVM and multipathd about the devices under the state volume and guests.shared_paths.
#include <algorithm>
#include <sstream>

#include "libha/adapters/volume/disk/device_stack.hpp"
#include "libha/admin/doctor/probes.hpp"
#include "libha/base/proc/logical_volumes.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::doctor {
namespace {

constexpr proc::ChildStreams kLongListing{.max_output = std::size_t{4} * 1024 * 1024,
                                          .separate_errors = true};

proc::Ran list_with_lvm(const std::string& command, const std::string& fields,
                        const std::vector<std::string>& groups, Timeout timeout) {
  std::vector<std::string> words{proc::kLvmProgram, command,     proc::kLvmWithoutHints,
                                 "--noheadings",    "--units=b", "--nosuffix",
                                 "--options",       fields};
  words.insert(words.end(), groups.begin(), groups.end());
  return proc::run_child(words, timeout, {}, kLongListing);
}

// The path itself, and the devices in it if it is a folder of /dev.
std::vector<std::string> devices_at(const std::filesystem::path& path) {
  std::vector<std::string> devices{path};
  std::error_code error;
  if (path.native().starts_with("/dev/"))
    for (std::filesystem::directory_iterator one(path, error), end; !error && one != end;
         one.increment(error))
      devices.push_back(one->path());
  return devices;
}

}  // namespace

std::string volume_group_of(const std::filesystem::path& shared_path) {
  auto volume = proc::logical_volume_at(shared_path / "any");
  if (!volume) volume = proc::logical_volume_at(shared_path);
  return volume ? volume->group : "";
}

SanFacts probe_san(const Config& config, Timeout timeout) {
  SanFacts facts;
  std::vector<std::string> devices{config.volume.path};
  for (const auto& path : config.guests.shared_paths) {
    if (auto group = volume_group_of(path); group.empty())
      std::ranges::move(devices_at(path), std::back_inserter(devices));
    else if (!std::ranges::contains(facts.groups, group))
      facts.groups.push_back(std::move(group));
  }
  if (!facts.groups.empty()) {
    facts.volumes = list_with_lvm("lvs", "lv_full_name,lv_attr,lv_dm_path", facts.groups, timeout);
    facts.disks = list_with_lvm("vgs", "pv_name,pv_size,dev_size", facts.groups, timeout).said;
    std::istringstream disks(facts.disks);
    for (std::string disk, sizes; disks >> disk && std::getline(disks, sizes);)
      devices.push_back(disk);
    for (const auto& mapping : devices_at("/dev/mapper"))
      if (const auto volume = proc::logical_volume_at(mapping);
          volume && std::ranges::contains(facts.groups, volume->group))
        facts.mappings.push_back(mapping);
  }
  // A look at a network file system could hang, and it has no device.
  const proc::Mounts mounts(proc::read_file("/proc/self/mountinfo").value_or(""));
  std::erase_if(devices, [&](const std::string& path) { return mounts.of(path).is_network(); });
  for (const auto& device : devices)
    for (auto& map : disk::multipath_maps_under(device)) facts.maps.insert(std::move(map));
  if (facts.maps.empty()) return facts;
  facts.queueing = proc::run_child({"multipathd", "show", "maps", "raw", "format", "%n %N %Q %f"},
                                   timeout, {}, kLongListing);
  facts.multipath_config =
      proc::run_child({"multipathd", "show", "config", "local"}, timeout, {}, kLongListing);
  return facts;
}

}  // namespace wardom::doctor
