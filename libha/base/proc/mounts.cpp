#include "libha/base/proc/mounts.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <sstream>

namespace wardom::proc {
namespace {

constexpr auto kNetworkTypes = std::to_array<std::string_view>(
    {"nfs",          "nfs4",           "ceph",          "fuse.ceph",    "fuse.ceph-fuse",
     "glusterfs",    "fuse.glusterfs", "lustre",        "gpfs",         "beegfs",
     "cifs",         "smb3",           "fuse.mfs",      "fuse.moosefs", "fuse.lizardfs",
     "fuse.juicefs", "fuse.quobyte",   "fuse.vstorage", "pvfs2",        "panfs",
     "wekafs"});

bool holds(const Mount& mount, std::string_view path) {
  return mount.point == "/" || path == mount.point ||
         (path.starts_with(mount.point) && path[mount.point.size()] == '/');
}

}  // namespace

bool Mount::has_option(std::string_view option) const {
  return options.contains("," + std::string(option) + ",");
}

std::string Mount::option(std::string_view name) const {
  const auto key = "," + std::string(name) + "=";
  const auto at = options.find(key);
  if (at == std::string::npos) return {};
  const auto from = at + key.size();
  return options.substr(from, options.find(',', from) - from);
}

bool Mount::is_network() const {
  return std::ranges::contains(kNetworkTypes, type) ||
         (type == "fuse" && source.starts_with("mfs#"));
}

bool Mount::is_shared() const {
  if (point == "/") return false;
  if (type == "gfs2") return !has_option("lockproto=lock_nolock");
  if (type == "ocfs2") return !has_option("heartbeat=none") || options.contains(",cluster_stack=");
  return is_network();
}

std::string Mount::lock_keeper() const {
  if (type != "nfs" && type != "nfs4") return {};
  if (has_option("nolock") || has_option("local_lock=all") || has_option("local_lock=posix"))
    return {};
  return type == "nfs4" || options.contains(",vers=4") ? "nfs4" : "nfs3";
}

bool Mount::is_private() const {
  return (point == "/dev" && type == "tmpfs" && has_option("ro")) ||
         root.contains("/systemd-private-");
}

std::string unescaped(std::string_view field) {
  const auto octal = [&](std::size_t at) { return field[at] >= '0' && field[at] <= '7'; };
  std::string text;
  for (std::size_t i = 0; i < field.size(); ++i) {
    if (field[i] != '\\' || i + 3 >= field.size() || !octal(i + 1) || !octal(i + 2) ||
        !octal(i + 3)) {
      text += field[i];
      continue;
    }
    text += static_cast<char>(std::stoi(std::string(field.substr(i + 1, 3)), nullptr, 8));
    i += 3;
  }
  return text;
}

Mounts::Mounts(std::string_view mountinfo) {
  std::istringstream lines{std::string(mountinfo)};
  std::set<int> ids;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    Mount mount;
    std::string device, own_options, word, shared_options;
    fields >> mount.id >> mount.parent >> device >> mount.root >> mount.point >> own_options;
    while (word != "-" && fields >> word) continue;
    if (!(fields >> mount.type)) continue;
    fields >> mount.source >> shared_options;
    mount.point = unescaped(mount.point);
    mount.options.append(",").append(own_options).append(",").append(shared_options).append(",");
    ids.insert(mount.id);
    mounts_.push_back(std::move(mount));
  }
  for (auto& mount : mounts_)
    if (mount.parent == mount.id || !ids.contains(mount.parent)) mount.parent = -1;
}

// From the root down. Of two mounts on one parent, that nearer to the root hides the other.
Mount Mounts::of(std::string_view path) const {
  const Mount* found = nullptr;
  for (std::size_t depth = 0; depth < mounts_.size(); ++depth) {
    const Mount* next = nullptr;
    for (const auto& mount : mounts_)
      if (mount.parent == (found == nullptr ? -1 : found->id) && holds(mount, path) &&
          (next == nullptr || mount.point.size() <= next->point.size()))
        next = &mount;
    if (next == nullptr) break;
    found = next;
  }
  return found == nullptr ? Mount{} : *found;
}

}  // namespace wardom::proc
