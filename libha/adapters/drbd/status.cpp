#include "libha/adapters/drbd/status.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <charconv>
#include <filesystem>
#include <sstream>

#include "libha/adapters/drbd/tools.hpp"

namespace wardom::drbd {
namespace {

using core::ReplicaDisk;
using Fields = std::map<std::string, std::string>;

// drbdsetup would load the module, or fail.
bool is_loaded() {
  std::error_code absent;
  return std::filesystem::exists("/proc/drbd", absent);
}

ReplicaDisk disk_of(const std::string& word) {
  if (word == "UpToDate") return ReplicaDisk::up_to_date;
  if (word == "Consistent") return ReplicaDisk::consistent;
  return word == "Outdated" ? ReplicaDisk::outdated : ReplicaDisk::unusable;
}

// One resource while its lines are read.
struct Listed {
  Running running{{.up = true, .stands_alone = true}};
  std::vector<std::string> disks;
  std::vector<std::string> peer_disks;
  std::vector<std::string> replications;

  void take(const std::string& kind, Fields& fields) {
    auto& status = running.status;
    if (kind == "resource") {
      status.primary = fields["role"] == "Primary";
      status.frozen = !fields["suspended"].empty() && fields["suspended"] != "no";
      running.awaits_fencing = fields["suspended"].find("fencing") != std::string::npos;
    } else if (kind == "connection") {
      status.connected = fields["connection"] == "Connected";
      status.stands_alone = fields["connection"] == "StandAlone";
      status.peer_primary = fields["role"] == "Primary";
    } else if (kind == "device") {
      disks.push_back(fields["disk"]);
    } else if (kind == "peer-device") {
      peer_disks.push_back(fields["peer-disk"]);
      replications.push_back(fields["replication"]);
      const auto& amount = fields["out-of-sync"];
      std::uint64_t kib = 0;
      std::from_chars(amount.data(), amount.data() + amount.size(), kib);
      running.out_of_sync_kib += kib;
    }
  }

  [[nodiscard]] Running result() const {
    const auto worst = [](const std::vector<std::string>& words) {
      return disk_of(std::ranges::min(words, {}, disk_of));
    };
    const auto is_unknown = [](const auto& one) {
      return one == "DUnknown" || one == "Negotiating";
    };
    auto done = running;
    auto& status = done.status;
    if (disks.empty()) return done;
    status.disk = worst(disks);
    status.detached = std::ranges::any_of(
        disks, [](const auto& one) { return one == "Diskless" || one == "Failed"; });
    if (peer_disks.size() != disks.size()) return done;
    if (std::ranges::none_of(peer_disks, is_unknown)) status.peer_disk = worst(peer_disks);
    status.replicates = std::ranges::all_of(replications, [](const auto& one) {
      return one == "Established" || one.starts_with("Verify");
    });
    status.resyncs =
        std::ranges::any_of(replications, [](const auto& one) { return one.contains("Sync"); });
    return done;
  }
};

}  // namespace

Result<RunningResources> parse_status(const std::string& events) {
  std::map<std::string, Listed> listed;
  std::istringstream lines(events);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string verb;
    std::string kind;
    if (!(words >> verb >> kind) || verb != "exists") continue;
    if (kind == "-") {
      RunningResources resources;
      for (const auto& [name, one] : listed) resources[name] = one.result();
      return resources;
    }
    Fields fields;
    for (std::string word; words >> word;)
      if (const auto colon = word.find(':'); colon != std::string::npos)
        fields[word.substr(0, colon)] = word.substr(colon + 1);
    listed[fields["name"]].take(kind, fields);
  }
  return failure("`drbdsetup events2 --now` prints no complete listing");
}

Result<RunningResources> read_status(const std::string& resource) {
  if (!is_loaded()) return RunningResources{};
  BOOST_OUTCOME_TRY(const auto events,
                    run({kDrbdsetup, "events2", "--now", "--statistics", resource}));
  return parse_status(events);
}

ResourceOptions parse_options(const std::string& shown) {
  ResourceOptions resources;
  Options unnamed;
  Options* options = &unnamed;
  std::istringstream lines(shown);
  for (std::string line; std::getline(lines, line);) {
    std::erase_if(line, [](char one) { return one == '"' || one == ';'; });
    std::string key;
    std::string value;
    std::istringstream(line) >> key >> value;
    if (key == "resource") options = &resources[value];
    if (key == "protocol") options->synchronous = value == "C";
    if (key == "fencing") options->fences = value == "resource-and-stonith";
    if (key == "allow-two-primaries") options->two_primaries = value != "no";
  }
  return resources;
}

Result<ResourceOptions> read_options() {
  if (!is_loaded()) return ResourceOptions{};
  BOOST_OUTCOME_TRY(const auto shown, run({kDrbdsetup, "show", "all"}));
  return parse_options(shown);
}

void add_faults(const Options& options, api::DrbdConfig& config) {
  if (!config.faults.empty() || (options.synchronous && options.fences)) return;
  config.faults.push_back({std::string("runs without ") +
                               (options.synchronous ? "resource-and-stonith" : "protocol C") +
                               ", which its file has",
                           "run `drbdadm adjust " + config.name + "` on both hosts"});
}

}  // namespace wardom::drbd
