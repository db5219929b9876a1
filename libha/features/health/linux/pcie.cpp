// The counters of PCIe's Advanced Error Reporting.
#include <map>
#include <string>

#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_source.hpp"
#include "libha/features/health/linux/kernel_tables.hpp"

namespace wardom::health_linux {
namespace {

class Pcie final : public KernelSource {
 public:
  explicit Pcie(const Tree& files) : KernelSource("pcie", files) {}

 private:
  void discover() override {
    const std::string bus = "sys/bus/pci/devices/";
    devices_.clear();
    for (const auto& address : tree().names(bus)) consider(address, bus + address + "/");
    if (devices_.empty() && !tree().live()) descend("sys/devices/");  // a copy may lack the links
  }

  void descend(const std::string& directory) {
    for (const auto& name : tree().names(directory)) {
      const auto below = directory + name;
      if (!contains(name, ":") || !tree().link(below).empty()) continue;
      consider(name, below + "/");
      descend(below + "/");
    }
  }

  void consider(const std::string& address, const std::string& directory) {
    // A virtual function's errors are also its physical function's.
    if (tree().has(directory + "aer_dev_correctable") && !tree().has(directory + "physfn"))
      devices_.emplace(clean(address), directory);
  }

  void fill(core::Sample& sample) override {
    for (const auto& device : devices_) {
      core::Part part{.component = core::Component::pcie, .name = device.first};
      const auto add = [&](const core::Metric& metric, const char* name) {
        const auto text = tree().text(device.second + name);
        if (!text) return;
        const auto count = parse_aer(*text);
        if (!count) reject(sample, tree().path(device.second + name) + " is no table of counts");
        add_count(part, metric, count);
      };
      add(core::metric::kCorrectedErrors, "aer_dev_correctable");
      add(core::metric::kUncorrectedErrors, "aer_dev_nonfatal");
      add(core::metric::kFatalErrors, "aer_dev_fatal");
      if (part.measures.size() == 3) part.condition = core::Condition::ok;
      sample.parts.push_back(std::move(part));
    }
    absent_if_empty(sample, "no PCIe device reports its errors to the kernel");
  }

  std::map<std::string, std::string> devices_;  // directories by address
};

}  // namespace

Source pcie_source(const Tree& tree) { return std::make_unique<Pcie>(tree); }

}  // namespace wardom::health_linux
