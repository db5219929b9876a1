// How often each processor package, or a core of it, has slowed down because it was hot.
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_source.hpp"

namespace wardom::health_linux {
namespace {

class Throttle final : public KernelSource {
 public:
  explicit Throttle(const Tree& files) : KernelSource("throttle", files) {}

 private:
  // Each thread repeats the counts of its core and its package, so one of them is read.
  void discover() override {
    const std::string top = "sys/devices/system/cpu/";
    packages_.clear();
    for (const auto& cpu : tree().names(top)) {
      const auto directory = top + cpu;
      if (!is_numbered(cpu, "cpu") || !tree().has(directory + "/thermal_throttle")) continue;
      const auto package = to_count(tree().line(directory + "/topology/physical_package_id"));
      const auto threads = tree().line(directory + "/topology/thread_siblings_list");
      auto& files = packages_[package.value_or(0)];
      const auto add = [&](const std::string& counted, const char* file) {
        const auto path = directory + "/thermal_throttle/" + file;
        if (!files.contains(counted) && tree().has(path)) files.emplace(counted, path);
      };
      add("package", "package_throttle_count");
      add(threads.empty() ? cpu : threads, "core_throttle_count");
    }
  }

  void fill(core::Sample& sample) override {
    for (const auto& [package, files] : packages_) {
      core::Part part{.component = core::Component::cpu,
                      .name = "package " + std::to_string(package),
                      .need = core::Need::essential};
      std::optional<std::uint64_t> sum = 0;
      for (const auto& [counted, file] : files) {
        const auto count = tree().count(file, sample);
        sum = sum && count ? std::optional(*sum + *count) : std::nullopt;
      }
      if (sum) part.condition = core::Condition::ok;
      add_count(part, core::metric::kThrottles, sum);
      sample.parts.push_back(std::move(part));
    }
    absent_if_empty(sample, "this host's processors do not count thermal throttling");
  }

  std::map<std::uint64_t, std::map<std::string, std::string>>
      packages_;  // files by what they count
};

}  // namespace

Source throttle_source(const Tree& tree) { return std::make_unique<Throttle>(tree); }

}  // namespace wardom::health_linux
