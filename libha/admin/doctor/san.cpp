// Shared volume groups, and how long dm-multipath holds a write while it has no path.
#include <sstream>

#include "libha/admin/doctor/checks.hpp"
#include "libha/base/proc/logical_volumes.hpp"

namespace wardom::doctor {
namespace {

// From a path's failure until multipath knows of it, with the defaults of open-iscsi and
// multipathd.
constexpr std::chrono::seconds kPathFailureTime{15};

void judge_logical_volumes(const SanFacts& facts, CheckResult& result) {
  if (facts.volumes.code != 0)
    return result.fail(listed(facts.groups), "LVM cannot list it",
                       "run `lvs`, and check this host's paths to the storage");
  std::vector<std::string> unshareable, moving, partial;
  auto stale = facts.mappings;
  std::istringstream lines(facts.volumes.said);
  for (std::string name, letters, mapping; lines >> name >> letters >> mapping;) {
    const proc::VolumeAttributes volume(letters);
    if (!volume.is_plain()) unshareable.push_back(name);
    if (volume.is_being_moved()) moving.push_back(name);
    if (volume.lacks_a_disk()) partial.push_back(name);
    if (volume.is_active() || !volume.is_plain()) std::erase(stale, mapping);
  }
  if (!unshareable.empty())
    result.fail(listed(unshareable),
                "is thin, cached, mirrored, a snapshot or has one, so two hosts cannot share it",
                "keep only linear and striped volumes in a shared group");
  if (!moving.empty())
    result.warn(listed(moving), "is being moved, and its guest can neither start nor migrate",
                "let `pvmove` finish");
  if (!partial.empty())
    result.fail(listed(partial), "lies on a disk that this host lacks", "attach that LUN here");
  if (!stale.empty())
    result.fail(listed(stale), "is left of a volume that another host has removed or renamed",
                "run `dmsetup remove " + stale.front() + "`");
}

void judge_disk_sizes(const std::string& disks, CheckResult& result) {
  std::istringstream lines(disks);
  std::string disk;
  for (std::uint64_t in_group = 0, here = 0; lines >> disk >> in_group >> here;)
    if (here > 0 && here < in_group)
      result.fail(disk, "has grown, and this host still has its old size",
                  "run `iscsiadm --mode session --rescan` or rescan its paths otherwise, then "
                  "`multipathd resize map " +
                      disk.substr(disk.rfind('/') + 1) + "`");
}

// 0: it does not say.
std::chrono::seconds polling_interval_in(const std::string& config) {
  std::istringstream words(config);
  int interval = 0;
  for (std::string word; interval == 0 && words >> word;)
    if (word == "polling_interval") words >> interval;
  return std::chrono::seconds{interval};
}

struct Queueing {
  bool has_path{true};
  bool for_ever{false};
  int retries{0};
};

// After the map's name: the number of working paths; "on", "off", "-" for not configured, or
// "12 chk"; then its features.
Queueing queueing_in(const std::string& line) {
  std::istringstream words(line);
  std::string paths, setting;
  words >> paths >> setting;
  Queueing queueing{paths != "0",
                    setting == "on" || (setting == "-" && line.contains("queue_if_no_path"))};
  std::istringstream(setting) >> queueing.retries;
  return queueing;
}

void judge_map(const std::string& map, const Queueing& queueing, std::chrono::seconds polling,
               const VolumeFacts& volume, CheckResult& result) {
  const Duration late = std::chrono::milliseconds{volume.late_writes_ms};
  const Duration harmless = std::chrono::milliseconds{volume.feed_window_ms / 2};
  const auto least = std::to_string((harmless + polling - Duration{1}) / polling);
  const auto set_retries = "set `no_path_retry " + least +
                           "` or more under `overrides` in /etc/multipath.conf, and run " +
                           "`multipathd reconfigure`";
  const auto where = "multipath map " + map;
  if (queueing.for_ever)
    return result.fail(where,
                       "queues for ever while it has no path, so an old write can land at any time",
                       set_retries);
  if (!queueing.has_path) return result.fail(where, "has no working path", "see `multipath -ll`");
  const Duration queues = queueing.retries * polling;
  if (queues > Duration::zero() && queues + kPathFailureTime > late)
    result.fail(where,
                "holds a write for " + wardom::to_text(queues) + " after its paths have failed, " +
                    "and Wardom waits only " + wardom::to_text(late) + " for late writes",
                "run `wardomctl volume profile --l-late " +
                    std::to_string((queues + kPathFailureTime) / std::chrono::seconds{1}) +
                    "s`, or lower no_path_retry");
  if (queues < harmless)
    result.warn(where,
                "fails I/O after " + wardom::to_text(queues) + " without a path, and guests " +
                    "pause or get errors; Wardom itself bears " + wardom::to_text(harmless),
                set_retries);
}

void judge_multipath(const SanFacts& facts, const VolumeFacts& volume, CheckResult& result) {
  const auto polling = polling_interval_in(facts.multipath_config.said);
  if (facts.queueing.code != 0 || polling <= Duration::zero())
    return result.fail("", "multipathd does not answer, so a failed path is not used again",
                       "run `systemctl enable --now multipathd`");
  if (volume.feed_window_ms == 0) return;  // the check of the volume has failed
  std::istringstream lines(facts.queueing.said);
  for (std::string map, rest; lines >> map && std::getline(lines, rest);)
    if (facts.maps.contains(map)) judge_map(map, queueing_in(rest), polling, volume, result);
}

}  // namespace

CheckResult judge_san(const SanFacts& facts, const VolumeFacts& volume) {
  if (facts.groups.empty() && facts.maps.empty())
    return skipped("no shared volume group and no multipath device");
  CheckResult result{counted(facts.groups.size(), "shared volume group") + " and " +
                     counted(facts.maps.size(), "multipath map")};
  if (!facts.groups.empty()) judge_logical_volumes(facts, result);
  judge_disk_sizes(facts.disks, result);
  if (!facts.maps.empty()) judge_multipath(facts, volume, result);
  return result;
}

}  // namespace wardom::doctor
