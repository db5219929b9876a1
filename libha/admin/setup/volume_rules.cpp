#include "libha/admin/setup/volume_rules.hpp"

#include <algorithm>
#include <string_view>

#include "libha/admin/setup/used_slots.hpp"
#include "libha/base/input/text.hpp"
#include "libha/wire/layout.hpp"

namespace wardom::setup {
namespace {

constexpr std::uint32_t kRoomForHosts = 16;
constexpr std::uint32_t kRoomForDomains = 4;

std::string content_text(const VolumeView& view) {
  if (!view.uuid.empty()) return "the Wardom volume " + view.uuid;
  return view.foreign_data.empty() ? "nothing" : input::printable(view.foreign_data);
}

// Empty: nothing tells the two apart.
std::string difference(const VolumeView& one, const VolumeView& other) {
  if (one.is_device != other.is_device) return "a device on one, and a file on the other";
  if (one.identity_kind == other.identity_kind && one.identity != other.identity)
    return "its ids are " + input::printable(one.identity) + " and " +
           input::printable(other.identity);
  if (one.bytes != other.bytes)
    return "it has " + std::to_string(one.bytes) + " and " + std::to_string(other.bytes) + " bytes";
  if (content_text(one) != content_text(other))
    return "it holds " + content_text(one) + " and " + content_text(other);
  return {};
}

Result<void> check_shared(const Cluster& cluster, const std::vector<VolumeView>& views) {
  std::vector<std::string> blind;
  for (std::size_t at = 0; at < views.size(); ++at) {
    const auto& name = cluster.members[at].name();
    if (!views[at].local_file_system.empty())
      return failure("on " + name +
                     (views[at].exists ? " it is" : " it does not exist, and a new file would be") +
                     " on a local file system (" + views[at].local_file_system +
                     "), which no other host sees; give a shared " +
                     "disk, or a file on NFS or a cluster file system");
    if (!views[at].user.empty())
      return failure("on " + name + " it is in use by " + input::printable(views[at].user) +
                     "; give a volume that nothing else uses");
    if (!views[at].exists) blind.push_back(name);
  }
  if (!blind.empty() && blind.size() < views.size())
    return failure("it does not exist on " + joined(blind) +
                   "; attach it there, or give a path that is the same on all hosts");
  for (std::size_t at = 1; at < views.size(); ++at)
    if (const auto how = difference(views.front(), views[at]); !how.empty())
      return failure("it is not the same storage on " + cluster.members.front().name() + " and " +
                     cluster.members[at].name() + ": " + how +
                     "; give a stable path, as in /dev/disk/by-id");
  return success();
}

// Some host's wardom.toml says that this is its volume.
bool is_named_by_a_host(const Cluster& cluster, const Config& config, const VolumeView& view) {
  return cluster.any([&](const HostFacts& host) {
    const auto theirs = check_config(host.config);
    if (!theirs.problems.empty() || theirs.config.find_host(host.name) == nullptr) return false;
    const auto& volume = theirs.config.volume;
    return volume.uuid ? to_uuid(*volume.uuid) == view.uuid : volume.path == config.volume.path;
  });
}

}  // namespace

Result<VolumeView> judge_volume(const Cluster& cluster, const Config& config,
                                const std::vector<VolumeView>& views) {
  if (auto shared = check_shared(cluster, views); !shared) return shared.error();
  const auto& view = views.front();
  const std::string never = "; setup formats only what is empty, so give another path";
  if (!view.foreign_data.empty()) return failure("it holds " + content_text(view) + never);
  if (config.volume.uuid && to_uuid(*config.volume.uuid) != view.uuid)
    return failure("it holds " + content_text(view) + ", and wardom.toml names the volume " +
                   to_uuid(*config.volume.uuid) + "; attach that volume");
  if (view.uuid.empty()) {
    if (auto order = volume_order(config, view, "", 0); !order) return order.error();
    return view;
  }
  if (view.cluster != config.cluster.name)
    return failure("it is the state volume of cluster " + input::printable(view.cluster) + never);
  if (!view.moved_to.empty())
    return failure("the state volume has been moved from there to " +
                   input::printable(view.moved_to) +
                   "; make that volume.path with `wardomctl config push`");
  if (view.used_slots > 0 && !is_named_by_a_host(cluster, config, view))
    return failure("it is a state volume that hosts have used, and no wardom.toml here names it" +
                   never);
  if (view.max_host_id < config.hosts.back().id.value)
    return failure("it is formatted for host ids up to " + std::to_string(view.max_host_id) +
                   ", and " + config.hosts.back().name + " has a higher one" + never);
  return view;
}

Result<void> check_keeps_hosts(const Config& config, const VolumeView& view) {
  for (const auto& slot : view.slots) {
    const auto* host = config.find_host(HostId{slot.id});
    std::string why;
    if (host == nullptr)
      why = slot.is_dead || why_id_is_needed(slot).empty()
                ? ""
                : (slot.has_left ? why_id_is_needed(slot) : "has not left it") +
                      ", and corosync.conf lacks that id";
    else if (!slot.name.empty() && slot.name != host->name)
      why = "has used it, and corosync.conf gives that id to " + host->name;
    else if (slot.domain != 0 && slot.domain != host->domain.value)
      why = "has used it in domain " + std::to_string(slot.domain) + ", and setup makes domain " +
            std::to_string(host->domain.value);
    if (!why.empty())
      return failure("host " + std::to_string(slot.id) +
                     (slot.name.empty() ? "" : " (" + input::printable(slot.name) + ")") + " " +
                     why + "; change hosts by editing wardom.toml and `wardomctl config push`");
  }
  return success();
}

Result<void> check_leaves_no_host(const Cluster& cluster, const Config& config,
                                  const std::vector<VolumeView>& views) {
  for (std::size_t at = 0; at < views.size(); ++at) {
    const auto* self = config.find_host(cluster.members[at].name());
    if (self == nullptr) continue;
    if (const auto refusals = hosts_left_behind(config, *self, views[at].slots); !refusals.empty())
      return failure(refusals.front());
  }
  return success();
}

bool is_unstable_name(const std::string& path) {
  const auto prefixes = {"/dev/sd", "/dev/vd", "/dev/xvd", "/dev/nvme", "/dev/dm-"};
  return path.rfind('/') == std::string_view("/dev").size() &&
         std::ranges::any_of(prefixes, [&](const char* one) { return path.starts_with(one); });
}

Geometry geometry_of(const VolumeOrder& order) {
  Geometry geometry;
  geometry.volume_uuid = parse_bits(order.uuid).value_or(Bits128{});
  geometry.cluster = order.cluster;
  geometry.hosts = order.hosts;
  geometry.domains = order.domains;
  geometry.decision_blocks = wire::kDefaultDecisionBlocks;
  geometry.table_blocks = wire::kDefaultTableBlocks;
  geometry.t_f_ms = order.t_f_ms;
  geometry.w_ms = order.w_ms;
  geometry.l_late_ms = order.l_late_ms;
  return geometry;
}

Result<VolumeOrder> volume_order(const Config& config, const VolumeView& view,
                                 const std::string& uuid, std::uint32_t l_late_ms) {
  const std::uint32_t highest_id = config.hosts.back().id.value;
  const auto most = std::clamp(2 * highest_id, kRoomForHosts, wire::kMaxHosts);
  VolumeOrder order{
      .path = config.volume.path.string(),
      .uuid = uuid,
      .cluster = config.cluster.name,
      .hosts = most,
      .domains = std::max<std::uint32_t>(kRoomForDomains, config.domains.back().id.value),
      .t_f_ms = static_cast<std::uint32_t>(whole_ms(config.timing.feed_window)),
      .w_ms = static_cast<std::uint32_t>(whole_ms(config.timing.watchdog)),
      .l_late_ms = l_late_ms};
  const auto size_for = [&](std::uint32_t hosts) {
    auto geometry = geometry_of(order);
    geometry.volume_uuid.bytes.front() = 1;  // a layout wants some UUID
    geometry.hosts = hosts;
    return wire::Layout(geometry).size();
  };
  const auto least = std::max(highest_id, 2U);
  if (size_for(least) <= view.bytes) {
    while (size_for(order.hosts) > view.bytes) --order.hosts;
  } else if (view.is_device) {
    return failure("it has " + mebibytes_text(view.bytes) + ", and these hosts need " +
                   mebibytes_text(size_for(least)) + "; give a larger one");
  }
  return order;
}

Disks common_disks(const std::vector<Disks>& of_hosts) {
  auto common = of_hosts.front();
  for (const auto& disks : of_hosts)
    std::erase_if(common, [&](const auto& disk) {
      return !disks.contains(disk.first) || disks.at(disk.first) != disk.second;
    });
  return common;
}

std::string mebibytes_text(std::uint64_t bytes) {
  constexpr std::uint64_t kMebibyte = 1024 * 1024;
  return std::to_string((bytes + kMebibyte - 1) / kMebibyte) + " MiB";
}

}  // namespace wardom::setup
