// The requests of the host's own drives and of the devices under the shared storage, and the state
// of its drives and md arrays as the kernel sees it.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/features/health/linux/block_devices.hpp"
#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_source.hpp"
#include "libha/features/health/linux/kernel_tables.hpp"

namespace wardom::health_linux {
namespace {

class Diskstats final : public KernelSource {
 public:
  Diskstats(const Tree& files, std::vector<std::string> shared_paths)
      : KernelSource("diskstats", files), shared_paths_(std::move(shared_paths)) {}

 private:
  void discover() override {
    const BlockDevices devices(tree());
    std::set<std::string> shared;
    for (const auto& path : shared_paths_) shared.merge(devices.under(tree(), path));
    auto before = std::exchange(parts_, {});
    for (const auto& name : tree().names("sys/block")) {
      const auto attachment = attachment_of(tree(), name);
      core::Part part{.component = core::Component::disk,
                      .name = clean(name),
                      .condition = core::Condition::ok};
      if (tree().line("sys/block/" + name + "/hidden") == "1") continue;  // a path of NVMe's
      if (attachment == Attachment::local || name.starts_with("md"))
        part.need = devices.need(name);
      else if (shared.contains(name))
        part.component = core::Component::storage;
      else
        continue;
      parts_.emplace(name, std::move(part));
    }
    // A drive may also be taken out after its data has been moved.
    vanished_.merge(before);
    std::erase_if(vanished_, [&](const auto& named) {
      return !is_missed(named.first, named.second) || !devices.lacks_essential_drive(tree());
    });
  }

  bool is_missed(const std::string& name, const core::Part& part) const {
    return part.need == core::Need::essential && !tree().has("sys/block/" + name);
  }

  // The kernel has given up on it. A reset that is under way is no fault yet.
  void check_drive(const std::string& name, core::Part& part) const {
    if (part.component != core::Component::disk || part.need == core::Need::none) return;
    const bool nvme = name.starts_with("nvme");
    const auto state = tree().line(nvme ? "sys/class/nvme/" + drive_name(tree(), name) + "/state"
                                        : "sys/block/" + name + "/device/state");
    if (state != "dead" && state != "offline" && state != "transport-offline") return;
    part.condition =
        part.need == core::Need::unknown ? core::Condition::warning : core::Condition::failed;
    part.says = (nvme ? "the kernel calls its controller " : "the kernel calls it ") + state;
  }

  void check_array(const std::string& name, core::Part& part, core::Sample& sample) const {
    const auto missing = tree().count("sys/block/" + name + "/md/degraded", sample).value_or(0);
    if (missing == 0) return;
    part.condition = core::Condition::warning;
    part.says = "the array lacks " + std::to_string(missing) + " of its members";
  }

  void fill(core::Sample& sample) override {
    if (std::ranges::any_of(parts_, [this](auto& one) { return is_missed(one.first, one.second); }))
      discover();
    const auto table = parse_diskstats(tree().text("proc/diskstats").value_or(""));
    for (const auto& line : table.bad_lines)
      reject(sample, tree().path("proc/diskstats") + " has the malformed line \"" + line + "\"");
    for (const auto& counts : table.rows) {
      const auto found = parts_.find(counts.name);
      if (found == parts_.end()) continue;
      auto part = found->second;
      if (counts.name.starts_with("md")) {
        check_array(counts.name, part, sample);
      } else {
        check_drive(counts.name, part);
        add_count(part, core::metric::kRequests, counts.requests);
        add_count(part, core::metric::kRequestTime, counts.request_ms);
      }
      sample.parts.push_back(std::move(part));
    }
    for (auto [name, part] : vanished_) {
      part.condition = core::Condition::failed;
      part.says = "it has vanished from under a mounted file system";
      sample.parts.push_back(std::move(part));
    }
    absent_if_empty(sample, tree().path("proc/diskstats") + " lists no drive of this host");
  }

  std::vector<std::string> shared_paths_;
  std::map<std::string, core::Part> parts_;
  std::map<std::string, core::Part> vanished_;
};

}  // namespace

Source diskstats_source(const Tree& tree, std::vector<std::string> shared_paths) {
  return std::make_unique<Diskstats>(tree, std::move(shared_paths));
}

}  // namespace wardom::health_linux
