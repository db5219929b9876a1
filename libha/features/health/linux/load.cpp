// How busy the processors and the memory are, and how long tasks wait for them and for I/O.
#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_source.hpp"
#include "libha/features/health/linux/kernel_tables.hpp"

namespace wardom::health_linux {
namespace {

class Load final : public KernelSource {
 public:
  explicit Load(const Tree& files) : KernelSource("load", files) {}

 private:
  template <class Value>
  std::optional<Value> parsed(const std::string& file,
                              std::optional<Value> (*parse)(std::string_view),
                              core::Sample& sample) const {
    const auto text = tree().text(file);
    if (!text) return std::nullopt;
    const auto value = parse(*text);
    if (!value) reject(sample, tree().path(file) + " is cut short or has an unknown form");
    return value;
  }

  std::optional<double> cpu_used(core::Sample& sample) {
    const auto now = parsed("proc/stat", parse_cpu_ticks, sample);
    const auto before = std::exchange(ticks_, now);
    if (!now || !before || now->all <= before->all || now->busy < before->busy) return std::nullopt;
    return std::min(100.0, 100 * static_cast<double>(now->busy - before->busy) /
                               static_cast<double>(now->all - before->all));
  }

  void add(core::Sample& sample, const std::string& name, std::optional<double> used) const {
    core::Part part{
        .component = core::Component::load, .name = name, .condition = core::Condition::ok};
    if (used) part.measures.push_back({core::metric::kUsed, *used});
    if (const auto pressure = parsed("proc/pressure/" + name, parse_pressure, sample))
      part.measures.push_back({core::metric::kPressure, *pressure});
    if (!part.measures.empty() || (name == "cpu" && ticks_))
      sample.parts.push_back(std::move(part));
  }

  void fill(core::Sample& sample) override {
    add(sample, "cpu", cpu_used(sample));
    add(sample, "memory", parsed("proc/meminfo", parse_memory_used, sample));
    add(sample, "io", std::nullopt);
    absent_if_empty(sample, "there is no " + tree().path("proc/stat"));
  }

  std::optional<CpuTicks> ticks_;
};

}  // namespace

Source load_source(const Tree& tree) { return std::make_unique<Load>(tree); }

}  // namespace wardom::health_linux
